/**
 * Notices edits of downloaded files. A follow and the reshare of its folder use the same monitor, and so one watch.
 */
import { nodeStops } from '../api/errors.ts'
import type { Destinations } from '../destinations.ts'
import { type CheckPorts, checkFiles, type SeenFile } from '../download/placing/local-changes.ts'
import type { Copy } from '../placed/placed-index.ts'
import { ShareWatching } from '../share/scan/share-watching.ts'
import type { ShareScanner, ShareWatcher } from '../share/share-ports.ts'
import { TaskLanes } from '../timing/task-lanes.ts'

export interface MonitorPorts extends CheckPorts {
  scanner: Pick<ShareScanner, 'inspect'>
  watcher: ShareWatcher
  destinations: Destinations
}

export interface CopyObserver {
  /** With real roots. */
  copies(): Copy[]
  /** A check begins. @returns whether to check `copies` */
  begin(): Promise<boolean>
  onSeen?(copy: Copy, files: SeenFile[]): Promise<void>
  /** @param paths - inside; the empty path means everything */
  onChecked(paths: ReadonlySet<string>): Promise<void> | void
  /** A check that nobody was waiting for has ended or failed. */
  onNews?(): void
}

export class CopyMonitors {
  readonly #ports: MonitorPorts
  readonly #byPath = new Map<string, CopyMonitor>()

  constructor(ports: MonitorPorts) {
    this.#ports = ports
  }

  join(real: string, observer: CopyObserver): CopyMonitor {
    const monitor = this.#byPath.get(real) ?? new CopyMonitor(real, this.#ports)
    this.#byPath.set(real, monitor)
    monitor.observers.add(observer)
    return monitor
  }

  async leave(monitor: CopyMonitor, observer: CopyObserver): Promise<void> {
    if (!monitor.observers.delete(observer) || monitor.observers.size > 0) return
    this.#byPath.delete(monitor.real)
    await monitor.close()
  }
}

export class CopyMonitor {
  readonly real: string
  readonly observers = new Set<CopyObserver>()
  readonly watching: ShareWatching
  readonly #ports: MonitorPorts
  readonly #turns = new TaskLanes<'all'>(1)
  readonly #closed = new AbortController()
  readonly #changed = new Set<string>()
  /** Of the root, while it is watched. */
  #inode: bigint | undefined

  constructor(real: string, ports: MonitorPorts) {
    this.real = real
    this.#ports = ports
    this.watching = new ShareWatching(ports.watcher, paths => this.changed(paths))
  }

  /** Checks paths in the background. During an update that is put off, because each replaced file would look edited. */
  changed(paths: readonly string[] = ['']): void {
    for (const path of paths) this.#changed.add(path)
    const copies = this.observers.values().flatMap(observer => observer.copies())
    if (copies.some(({ id }) => this.#ports.destinations.isWriting(id))) return
    void this.check([])
      .catch(this.#ports.onError)
      .then(() => {
        for (const observer of paths.length > 0 ? this.observers : []) observer.onNews?.()
      })
  }

  /** Also checks what has changed before. @param trusted - real paths of files that a download has just checked */
  check(paths: readonly string[], trusted?: ReadonlySet<string>): Promise<void> {
    return this.#turns.run('all', async () => {
      const all = new Set([...this.#changed, ...paths])
      this.#changed.clear()
      await this.#check(all, trusted).catch(error => {
        // A watch does not survive its disk, and files may change while that is elsewhere.
        this.#inode = undefined
        throw error
      })
    })
  }

  get isBusy(): boolean {
    return this.#turns.isBusy('all')
  }

  idle(): Promise<void> {
    return this.#turns.idle()
  }

  async close(): Promise<void> {
    this.#closed.abort(nodeStops())
    await this.idle()
    await this.watching.close()
  }

  async #check(paths: Set<string>, trusted: ReadonlySet<string> | undefined): Promise<void> {
    const { signal } = this.#closed
    if (signal.aborted) return
    const begunAt = this.#ports.clock.timers.uptime()
    const root = await this.#ports.scanner.inspect(this.real)
    const inode = typeof root === 'string' ? undefined : root.inode
    if (inode === undefined || inode !== this.#inode || (paths.has('') && !this.watching.isWhole)) {
      await (inode === undefined ? this.watching.close() : this.watching.turnTo(this.real))
      paths.add('')
    }
    this.#inode = inode
    if (paths.size === 0) return
    const observers = [...this.observers]
    const isReady = await Promise.all(observers.map(observer => observer.begin()))
    const ready = observers.filter((_, i) => isReady[i])
    const copies = new Map(ready.flatMap(observer => observer.copies()).map(copy => [copy.id, copy]))
    for (const copy of copies.values()) {
      const onSeen = (files: SeenFile[]) => Promise.all(ready.map(observer => observer.onSeen?.(copy, files)))
      const inside = copy.root === this.real ? [...paths] : ['']
      await checkFiles(copy, inside, this.#ports, signal, { onSeen, trusted })
    }
    for (const observer of ready) await observer.onChecked(paths)
    if (paths.has('')) this.watching.onLooked(begunAt, this.#ports.clock.timers.uptime())
  }
}
