/**
 * How long a download waits that its disk ended: full, read-only, away, or broken. Each try hashes once more what is there, so
 * tries become rare, unless something has changed that may help.
 */
import { BLOCK_BYTES } from '../../wire/limits.ts'
import type { Disk, DownloadsOptions } from './download-ports.ts'
import type { DownloadRecord } from './download-record.ts'

/** How often disks are looked at, ms. */
export const DISK_CHECK_MS = 5_000
/** Minutes until the next try if nothing changes. The last one repeats. */
const PAUSES = [1, 5, 15]
/** Space that must be freed on the data folder's disk to justify a try. */
const FREED_BYTES = 1024 * 1024

interface Circumstances {
  /** Of the download. Undefined if it did not answer. */
  disk: Disk | undefined
  /** Of the data folder, which holds the download's records. */
  dataDisk?: Disk | undefined
  /** Still to be written. */
  bytes: number
  /** Consecutive runs that a disk has ended. */
  faults: number
}

export class DiskPause {
  readonly #disk: Disk | undefined
  readonly #dataDisk: Disk | undefined
  readonly #bytes: number
  readonly #until: number

  constructor({ disk, dataDisk, bytes, faults }: Circumstances, now: number) {
    this.#dataDisk = dataDisk
    this.#disk = disk
    this.#bytes = bytes
    this.#until = now + 60_000 * (PAUSES[Math.min(faults, PAUSES.length) - 1] as number)
  }

  static async begin(
    { target, size, bytesDone }: DownloadRecord,
    faults: number,
    ports: DiskPausePorts
  ): Promise<DiskPause> {
    const disk = await diskAt(target, ports)
    const dataDisk = await diskAt(ports.dataFolder, ports)
    const bytes = size === null ? BLOCK_BYTES : size - bytesDone
    return new DiskPause({ disk, dataDisk, bytes, faults }, ports.clock.steadyNow())
  }

  /** @param wasWritten - another download was written to `disk` just now */
  isOver(disk: Disk | undefined, now: number, wasWritten: boolean): boolean {
    const isSame = disk !== undefined && disk.id === this.#disk?.id
    if (wasWritten && !isSame) return false
    if (now >= this.#until) return true
    if (disk === undefined || disk.freeBytes < this.#bytes) return false
    const hadRoom = isSame && (this.#disk as Disk).freeBytes >= this.#bytes
    return wasWritten || !hadRoom
  }

  /** Whether the data folder is on another disk, which was full and has gained space since. */
  isDataDiskFreed(dataDisk: Disk | undefined): boolean {
    const before = this.#dataDisk
    if (before === undefined || before.id === this.#disk?.id || before.freeBytes > 0) return false
    return dataDisk !== undefined && dataDisk.freeBytes >= before.freeBytes + FREED_BYTES
  }
}

export type DiskPausePorts = Pick<DownloadsOptions, 'files' | 'clock' | 'dataFolder' | 'onError'>

/** Undefined if the disk does not answer. */
export async function diskAt(
  path: string | undefined,
  { files, onError }: DiskPausePorts
): Promise<Disk | undefined> {
  return path === undefined ? undefined : await files.diskOf(path).catch(error => void onError?.(error))
}
