/**
 * The free space of the disks that downloads write to: as last measured, less what they have written since.
 */
import { setMostRecent } from '../../../base/set-most-recent.ts'
import { type DiskPausePorts, diskAt } from '../disk-pause.ts'

/** Thousands of small downloads into one directory share a measurement for so long, ms. */
const FRESH_MS = 1_000
const MAX_DIRECTORIES = 64

export class DiskSpace {
  /** By disk, without the reserve. */
  readonly freeBytes = new Map<number, number>()
  readonly #ports: DiskPausePorts
  readonly #recent = new Map<string, { at: number; id: Promise<number | undefined> }>()

  constructor(ports: DiskPausePorts) {
    this.#ports = ports
  }

  /** @returns the id of the directory's disk, or undefined if that does not answer */
  async measure(directory: string, { mayReuse = false } = {}): Promise<number | undefined> {
    const [recent, at] = [this.#recent.get(directory), this.#ports.clock.steadyNow()]
    if (mayReuse && recent !== undefined && at - recent.at < FRESH_MS) return await recent.id
    const id = diskAt(directory, this.#ports).then(disk => {
      if (disk !== undefined) this.freeBytes.set(disk.id, disk.freeBytes)
      return disk?.id
    })
    setMostRecent(this.#recent, directory, { at, id }, MAX_DIRECTORIES)
    return await id
  }

  onWritten(id: number, bytes: number): void {
    this.freeBytes.set(id, (this.freeBytes.get(id) ?? Infinity) - bytes)
  }
}
