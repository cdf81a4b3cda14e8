/**
 * Tracks the free space of the disks that downloads write to: the last measurement, minus the bytes written
 * since.
 */
import { setMostRecent } from '../../../../base/set-most-recent.ts'
import { type DiskPausePorts, diskAt } from '../disk-pause.ts'

/**
 * How long a measurement may be reused, in ms, so that thousands of small downloads into one directory can
 * share it.
 */
const MEASUREMENT_TTL_MS = 1_000
const MAX_DIRECTORIES = 64

export class DiskSpace {
  /** The free bytes by disk id, excluding the safety reserve. */
  readonly freeBytes = new Map<number, number>()
  readonly #ports: DiskPausePorts
  readonly #recent = new Map<string, { at: number; id: Promise<number | undefined> }>()

  constructor(ports: DiskPausePorts) {
    this.#ports = ports
  }

  /**
   * Measures the free space of a directory's disk.
   * @returns the disk id, or undefined if the disk does not respond
   */
  async measure(directory: string, { mayReuse = false } = {}): Promise<number | undefined> {
    const [recent, at] = [this.#recent.get(directory), this.#ports.clock.steadyNow()]
    const isFresh = recent !== undefined && at - recent.at < MEASUREMENT_TTL_MS
    if (mayReuse && isFresh) return await recent.id

    const id = diskAt(directory, this.#ports).then(disk => {
      if (disk !== undefined) this.freeBytes.set(disk.id, disk.freeBytes)
      // The user may free space and resume immediately, so a full disk is always measured again.
      if (disk !== undefined && disk.freeBytes <= 0) this.#recent.delete(directory)
      return disk?.id
    })
    setMostRecent(this.#recent, directory, { at, id }, MAX_DIRECTORIES)

    return await id
  }

  onWritten(id: number, bytes: number): void {
    this.freeBytes.set(id, (this.freeBytes.get(id) ?? Infinity) - bytes)
  }
}
