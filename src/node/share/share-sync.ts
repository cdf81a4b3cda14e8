/**
 * One share and its state. Files go one way: scan -> hashing -> entries, and from there to the catalog.
 *
 *   scanning ──all hashed──▶ ready ──change──▶ scanning
 *       └────────root missing──┴──▶ paused ──root back──▶ scanning
 */
import type { Share } from '../api/api.ts'
import { type EntriesPorts, ShareEntries } from './entries/share-entries.ts'
import type { FinishedFiles } from './finished-files.ts'
import { type HashingPorts, ShareHashing } from './hashing/share-hashing.ts'
import { RECEIVED_PRIVATELY } from './private-files.ts'
import { type ScanPorts, ShareScan } from './scan/share-scan.ts'
import { isUnderAny, ShareFiles } from './share-files.ts'
import type { SavedShare } from './share-ports.ts'
import { ALSO_PUBLIC } from './share-summary.ts'

export interface ShareSyncPorts extends ScanPorts, HashingPorts, EntriesPorts {
  mimeOf(name: string): string
}

export class ShareSync {
  readonly saved: SavedShare
  /** What of it is announced. */
  readonly entries: ShareEntries
  readonly #ports: ShareSyncPorts
  readonly #abort = new AbortController()
  readonly #files: ShareFiles
  readonly #hashing: ShareHashing
  readonly #scan: ShareScan
  #onIdle: Array<() => void> = []

  constructor(saved: SavedShare, ports: ShareSyncPorts) {
    this.saved = saved
    this.#ports = ports
    this.#files = new ShareFiles(saved, ports.mimeOf)
    const share = {
      saved,
      files: this.#files,
      signal: this.#abort.signal,
      onProgress: () => this.#onProgress(),
      onChange: () => this.#onChange()
    }
    this.entries = new ShareEntries(share, ports)
    this.#hashing = new ShareHashing(share, ports, this.entries)
    this.#scan = new ShareScan(share, ports, this.#hashing, this.entries)
  }

  /** Real path, once the root was found. */
  get real(): string {
    return this.#scan.root.real
  }

  /** Of a download: what it may offer. */
  get finished(): FinishedFiles | undefined {
    return this.#files.finished
  }

  /** A private download is about to write at a path inside, or has written the files in `written`. */
  withhold(id: string, inside: string, written?: ReadonlyArray<{ path: string; cid: string }>): void {
    if (written === undefined) this.#files.private.begin(id, inside, this.#files.values())
    else {
      // A file that was shared before the download found it there stays shared.
      this.#files.private.finish(
        id,
        written.flatMap(({ path, cid }) => (this.entries.has(path, cid) ? [] : path))
      )
      this.changed()
    }
  }

  /** Whether a path inside is left out entirely because it was received privately. */
  isWithheld(inside: string): boolean {
    return this.#isIdle() && this.#files.isWithheld(inside) && this.entries.at(inside) === undefined
  }

  view(): Share {
    const view = { ...this.#files.view(this.#state()), ...this.#scan.notes }
    view.cid ??= this.entries.root?.cid ?? this.entries.folder.cid ?? null
    const { privateFiles, holdings } = this.#ports
    const single = this.saved.kind === 'share' ? this.#files.get('') : undefined
    if (single !== undefined && privateFiles.has(single.file, single.entry?.cid))
      view.remarks = [...view.remarks, RECEIVED_PRIVATELY]
    if (view.to !== 'all' && view.bytes > 0 && view.cid !== null && holdings.isPublic(view.cid))
      view.remarks = [...view.remarks, ALSO_PUBLIC]
    const done = { files: view.hashed, bytes: this.#files.hashedBytes }
    if (view.pending > 0) view.progress = this.#hashing.progress(view, done)
    return view
  }

  /** A folder inside as its followers get it. It has no `root` while that could be missing files that still exist. */
  folderAt(path: string): { root: string | undefined; unreadable: string[] } {
    const { tree } = this.entries.folder
    const all = this.#files.unreadable()
    const isWhole = this.#state() === 'ready' && this.#files.size > 0 && !isUnderAny(path, new Set(all))
    const prefix = path === '' ? '' : `${path}/`
    const unreadable = all.flatMap(each => (each.startsWith(prefix) ? each.slice(prefix.length) : []))
    return { root: isWhole ? tree.cidAt(path) : undefined, unreadable }
  }

  /** Something changed: at these paths inside, or anywhere. */
  changed(inside?: readonly string[]): void {
    this.#scan.changed(inside)
  }

  /** A look now and then: at the root, and everywhere when the last look was long ago. */
  async check(rescanMs: number): Promise<void> {
    await this.#scan.check(rescanMs)
  }

  /** Hashing was paused, or goes on. */
  onPause(): void {
    if (this.#files.pending > 0) this.#onChange()
  }

  /** Resolves when all that is known to have changed is scanned and hashed, or when the share ends. */
  async idle(): Promise<void> {
    while (!this.#isIdle()) await new Promise<void>(resolve => this.#onIdle.push(resolve))
  }

  /** Ends the work; what was announced stays so. */
  async close(): Promise<void> {
    this.#abort.abort(new Error('the share is closed'))
    this.entries.folder.close()
    this.#wakeIdle()
    await this.#scan.close()
  }

  /** Ends the work and takes everything back. */
  async remove(): Promise<void> {
    await this.withdraw()
    this.entries.fetched.forgetAll()
  }

  /** Like `remove`, but keeps what is stored, for a successor. */
  async withdraw(): Promise<void> {
    await this.close()
    this.entries.removeAll()
    this.#ports.batches.drop(this.saved.id)
  }

  /** What it has is what there is: all was looked at and hashed, or has been away for too long. */
  get isKnown(): boolean {
    if (this.#scan.root.isMissing) return this.#scan.root.isGraceOver
    return this.#scan.hasRun && this.#files.pending === 0 && this.#isIdle()
  }

  #state(): Share['state'] {
    if (this.#scan.root.isMissing) return 'paused'
    if (this.#ports.queue.isPaused && this.#files.pending > 0) return 'paused'
    return this.#isIdle() && this.#scan.hasRun ? 'ready' : 'scanning'
  }

  #isIdle(): boolean {
    const { isRunning, root } = this.#scan
    if (this.#abort.signal.aborted) return true
    if (isRunning) return false
    if (root.isMissing) return true
    if (this.#files.pending > 0) return this.#ports.queue.isPaused
    return root.kind !== 'folder' || this.entries.folder.isCurrent
  }

  #wakeIdle(): void {
    for (const wake of this.#onIdle.splice(0)) wake()
  }

  #onProgress(): void {
    this.#ports.batches.update(this.saved.id, () => this.view())
  }

  #onChange(): void {
    const { isRunning, root } = this.#scan
    this.#onProgress()
    if (this.#files.pending > 0) this.entries.folder.unsettle()
    else {
      this.#hashing.rest()
      if (root.kind === 'folder' && !root.isMissing && !isRunning) this.entries.folder.settle()
    }
    if (this.#isIdle()) this.#wakeIdle()
  }
}
