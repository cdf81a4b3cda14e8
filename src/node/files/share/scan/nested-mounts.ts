/**
 * Tracks the disks that are mounted inside a share. An unmounted disk leaves an empty folder or no folder,
 * which is not a deletion.
 */
import { foldersAbove } from '../published-paths.ts'
import type { SavedShare, ShareScanner } from '../share-ports.ts'

export interface NestedMountsPorts {
  scanner: Pick<ShareScanner, 'mountPoints'>
  /** Called when `saved` has changed. */
  onSavedShareChanged(): void
}

export class NestedMounts {
  readonly #saved: SavedShare
  readonly #ports: NestedMountsPorts
  #missing = new Set<string>()
  /** Folders in which files were found since the last `update`. */
  #folders = new Set<string>()

  constructor(saved: SavedShare, ports: NestedMountsPorts) {
    this.#saved = saved
    this.#ports = ports
  }

  /** The mount points of the missing disks, as paths inside the share. */
  get missingMountPoints(): ReadonlySet<string> {
    return this.#missing
  }

  onFileFound(path: string): void {
    for (const folder of foldersAbove(path)) this.#folders.add(folder)
  }

  /** Whether `update` would find that a known disk was mounted or unmounted. */
  async hasChanged(root: string): Promise<boolean> {
    const { disks = [] } = this.#saved
    if (disks.length === 0) return false
    const mounted = new Set(await this.#ports.scanner.mountPoints(root, new Set(disks)))
    return disks.some(disk => mounted.has(disk) === this.#missing.has(disk))
  }

  /** Records the disks that hold newly found files. @returns whether a known disk was mounted or unmounted */
  async update(root: string): Promise<boolean> {
    const candidates = this.#folders.union(new Set(this.#saved.disks))
    if (candidates.size === 0) return false
    const mounted = new Set(await this.#ports.scanner.mountPoints(root, candidates))
    this.#folders = new Set()
    const known = new Set(this.#saved.disks)
    const before = this.#missing
    this.#missing = known.difference(mounted)
    if (!mounted.isSubsetOf(known)) this.#save(known.union(mounted))
    return before.symmetricDifference(this.#missing).size > 0
  }

  /** Forgets a disk, so that its files count as deleted. */
  forget(disk: string): void {
    this.#missing.delete(disk)
    this.#save((this.#saved.disks ?? []).filter(each => each !== disk))
  }

  #save(disks: Iterable<string>): void {
    const all = [...disks]
    this.#saved.disks = all.length > 0 ? all : undefined
    this.#ports.onSavedShareChanged()
  }
}
