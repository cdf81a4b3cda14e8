/**
 * Recognises a file that was renamed while it is being written or hashed. A version does not list it under its
 * new name yet, so its former path must not look deleted.
 */
import type { Clock } from '../../../base/ports.ts'
import type { UnavailableReason } from './published-paths.ts'
import type { ShareFiles } from './share-files.ts'
import type { FileMetadata } from './share-ports.ts'

/** How long the watcher may take to report the new name of a deferred file, in ms. */
const GRACE_MS = 1_000

export class FormerPaths {
  readonly #files: ShareFiles
  readonly #clock: Clock
  readonly #onChange: () => void
  readonly #removed = new Map<string, { inode: bigint; isAwaited: boolean }>()

  constructor(files: ShareFiles, clock: Clock, onChange: () => void) {
    this.#files = files
    this.#clock = clock
    this.#onChange = onChange
  }

  /** Call it before the share forgets the file. */
  onRemoved(path: string, { inode }: FileMetadata): void {
    const removed = { inode, isAwaited: this.#files.deferredFiles.has(path) }
    this.#removed.set(path, removed)
    if (!removed.isAwaited) return

    this.#clock.timers.after(GRACE_MS, () => {
      removed.isAwaited = false
      this.#onChange()
    })
  }

  /** Returns the former paths of the deferred files, and forgets all others. No other file may be pending. */
  take(): Map<string, UnavailableReason> {
    const files = this.#files
    const deferred = new Map(
      files.deferredFiles.entries().map(([path, why]) => [files.get(path)?.file.inode, why])
    )
    const awaited = new Set(
      this.#removed.values().flatMap(({ inode, isAwaited }) => (isAwaited ? [inode] : []))
    )

    const former = new Map<string, UnavailableReason>()
    for (const [path, { inode }] of this.#removed) {
      const why = deferred.get(inode) ?? (awaited.has(inode) ? 'busy' : undefined)
      if (why === undefined) this.#removed.delete(path)
      else former.set(path, why)
    }
    return former
  }
}
