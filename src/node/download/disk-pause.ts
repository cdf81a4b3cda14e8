/**
 * How long a download waits that its disk ended: full, read-only, away, or broken. Each try hashes once more what is there, so
 * tries become rare, unless something has changed that may help.
 */
import { BLOCK_BYTES } from '../../wire/limits.ts'
import type { Disk, DownloadsOptions } from './download-ports.ts'
import type { DownloadRecord } from './download-record.ts'

/** How often disks are looked at, ms. */
export const DISK_CHECK_MS = 60_000
/** Pauses until the first tries where nothing changes, as multiples of it; the last one repeats. */
const PAUSES = [1, 5, 15]

export class DiskPause {
  readonly #disk: Disk | undefined
  readonly #bytes: number
  readonly #until: number

  /**
   * @param ended.disk - as it was then; undefined: it did not answer
   * @param ended.bytes - what is still to be written
   * @param ended.faults - runs that the disk ended one after the other
   */
  constructor(
    { disk, bytes, faults }: { disk: Disk | undefined; bytes: number; faults: number },
    now: number
  ) {
    this.#disk = disk
    this.#bytes = bytes
    this.#until = now + DISK_CHECK_MS * (PAUSES[Math.min(faults, PAUSES.length) - 1] as number)
  }

  /** @param faults - as above */
  static async begin(
    { target, size, bytesDone }: DownloadRecord,
    faults: number,
    { files, clock }: Pick<DownloadsOptions, 'files' | 'clock'>
  ): Promise<DiskPause> {
    const disk = await files.diskOf(target).catch(() => undefined)
    const bytes = size === null ? BLOCK_BYTES : size - bytesDone
    return new DiskPause({ disk, bytes, faults }, clock.steadyNow())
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
}
