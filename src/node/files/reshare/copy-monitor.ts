/**
 * Detects edits to downloaded files. A follow and the reshare of its folder share one monitor, and therefore
 * one file system watch.
 */
import { setImmediate as yieldTurn } from 'node:timers/promises'
import { stoppingError } from '../../api/errors.ts'
import { KeyedTaskQueue } from '../../timing/keyed-task-queue.ts'
import type { LocalCopy } from '../downloaded-files/downloaded-file-index.ts'
import type { Destinations } from '../placement/destinations.ts'
import { type CheckedFile, checkFiles, type FileCheckPorts } from '../saving/local-changes.ts'
import { ShareChangeDetector } from '../share/scan/share-change-detector.ts'
import { isUnderAny } from '../share/share-files.ts'
import type { ShareScanner, ShareWatcher } from '../share/share-ports.ts'

export interface MonitorPorts extends FileCheckPorts {
  scanner: Pick<ShareScanner, 'inspect'>
  watcher: ShareWatcher
  destinations: Destinations
}

export type InspectResult = Awaited<ReturnType<ShareScanner['inspect']>>

export interface CopyObserver {
  /**
   * Whether the monitored folder collects several downloads. The observer's local copies are then paths
   * inside that folder, which may also contain any number of unrelated files.
   */
  readonly isTree?: boolean
  /** Whether the observer needs the next check even if no path has changed. */
  readonly awaitsCheck?: boolean
  /** Returns the observer's local copies, with their roots resolved to real paths. */
  copies(): LocalCopy[]
  /**
   * Called before the monitor checks for edited files. @returns whether to check this observer's local copies
   */
  beginCheck(root: InspectResult): Promise<boolean>
  onFilesChecked?(copy: LocalCopy, files: CheckedFile[]): Promise<void>
  /**
   * Called after a check for edited files.
   * @param paths - relative to the monitored folder; the empty path means all of it
   */
  onPathsChecked(paths: ReadonlySet<string>): Promise<void> | void
  /** Called when a background check has finished or failed. */
  onBackgroundCheck?(): void
}

export class CopyMonitors {
  readonly #ports: MonitorPorts
  readonly #byPath = new Map<string, CopyMonitor>()

  constructor(ports: MonitorPorts) {
    this.#ports = ports
  }

  addObserver(real: string, observer: CopyObserver): CopyMonitor {
    const { isTree = false } = observer
    const monitor =
      (isTree ? undefined : this.#byPath.get(real)) ?? new CopyMonitor(real, this.#ports, isTree)
    if (!isTree) this.#byPath.set(real, monitor)
    monitor.observers.add(observer)
    return monitor
  }

  async removeObserver(monitor: CopyMonitor, observer: CopyObserver): Promise<void> {
    if (!monitor.observers.delete(observer) || monitor.observers.size > 0) return
    if (!observer.isTree) this.#byPath.delete(monitor.real)
    await monitor.close()
  }
}

export class CopyMonitor {
  readonly real: string
  readonly observers = new Set<CopyObserver>()
  readonly watching: ShareChangeDetector
  readonly #ports: MonitorPorts
  readonly #lanes = new KeyedTaskQueue<'all'>(1)
  readonly #closed = new AbortController()
  readonly #changed = new Set<string>()
  readonly #isTree: boolean
  #trusted = new Set<string>()
  /** The next check for edited files, while it is queued. Further `check` calls share it. */
  #next: Promise<void> | undefined
  /** The inode of the monitored file or folder, while it is being watched. */
  #inode: bigint | undefined

  constructor(real: string, ports: MonitorPorts, isTree: boolean) {
    this.real = real
    this.#isTree = isTree
    this.#ports = ports
    this.watching = new ShareChangeDetector(ports.watcher, paths => this.onFilesChanged(paths))
  }

  /**
   * Checks paths in the background. The check is deferred while a download updates the files, because each
   * replaced file would appear edited.
   */
  onFilesChanged(paths: readonly string[] = ['']): void {
    this.enqueue(paths)
    const copies = this.observers.values().flatMap(observer => observer.copies())
    if (
      copies.some(copy => this.#ports.destinations.isWriting(copy.id) && this.#pathsIn(copy, this.#changed))
    )
      return
    void this.check([])
      .catch(this.#ports.onError)
      .then(() => {
        for (const observer of paths.length > 0 ? this.observers : []) observer.onBackgroundCheck?.()
      })
  }

  /**
   * Queues paths for the next check. @param trusted - real paths of files that a download has just checked
   */
  enqueue(paths: readonly string[], trusted: readonly string[] = []): void {
    for (const path of paths) this.#changed.add(path)
    for (const path of trusted) this.#trusted.add(path)
  }

  /** Checks `paths` and all paths queued earlier. */
  check(paths: readonly string[]): Promise<void> {
    this.enqueue(paths)
    this.#next ??= this.#lanes.run('all', () => this.#checkNext())
    return this.#next
  }

  async #checkNext(): Promise<void> {
    await yieldTurn()
    const [paths, trusted] = [new Set(this.#changed), this.#trusted]
    this.#changed.clear()
    this.#trusted = new Set()
    this.#next = undefined
    await this.#check(paths, trusted).catch(error => {
      // A watch does not survive an unmount, and files may change while the disk is detached.
      this.#inode = undefined
      throw error
    })
  }

  /**
   * Returns the paths in a local copy that are affected by changes inside the root. Undefined if the local
   * copy is below the root and no change affects it.
   */
  #pathsIn({ root, isFolder, share }: LocalCopy, paths: ReadonlySet<string>): string[] | undefined {
    if (!this.#isTree) return root === this.real ? [...paths] : ['']
    const branch = share?.branch ?? ''
    if (isUnderAny(branch, paths)) return ['']
    const below = isFolder ? [...paths].filter(path => path.startsWith(`${branch}/`)) : []
    return below.length > 0 ? below.map(path => path.slice(branch.length + 1)) : undefined
  }

  get isBusy(): boolean {
    return this.#lanes.isBusy('all')
  }

  whenIdle(): Promise<void> {
    return this.#lanes.whenIdle()
  }

  async close(): Promise<void> {
    this.#closed.abort(stoppingError())
    await this.whenIdle()
    await this.watching.close()
  }

  async #check(paths: Set<string>, trusted: ReadonlySet<string> | undefined): Promise<void> {
    const { signal } = this.#closed
    if (signal.aborted) return
    const begunAt = this.#ports.clock.timers.uptime()
    const root = await this.#ports.scanner.inspect(this.real)
    const inode = typeof root === 'string' ? undefined : root.inode
    if (inode === undefined || inode !== this.#inode || (paths.has('') && !this.watching.isFullyWatched)) {
      await (inode === undefined ? this.watching.close() : this.watching.switchTo(this.real, this.#isTree))
      paths.add('')
    }
    this.#inode = inode
    const observers = [...this.observers]
    if (paths.size === 0 && !observers.some(({ awaitsCheck }) => awaitsCheck)) return
    const isReady = await Promise.all(observers.map(observer => observer.beginCheck(root)))
    const ready = observers.filter((_, i) => isReady[i])
    const copies = new Map(ready.flatMap(observer => observer.copies()).map(copy => [copy.id, copy]))
    for (const copy of copies.values()) {
      const onFilesChecked = (files: CheckedFile[]) =>
        Promise.all(ready.map(observer => observer.onFilesChecked?.(copy, files)))
      const inside = this.#pathsIn(copy, paths)
      if (inside === undefined) continue
      if (this.#isTree) await this.watching.include(copy.share?.branch?.split('/', 1)[0] ?? '')
      await checkFiles(copy, inside, this.#ports, signal, { onFilesChecked, trusted })
    }
    for (const observer of ready) await observer.onPathsChecked(paths)
    if (paths.has('')) this.watching.onFullScan(begunAt, this.#ports.clock.timers.uptime())
  }
}
