/**
 * Fetches files for preview only. The files are buffered in a private folder, never listed or served, and
 * deleted after their last reader closes.
 */
import { sep } from 'node:path'
import { isAudio } from '../../base/hit-folders.ts'
import type { Clock } from '../../base/ports.ts'
import type { BlockReader, ReadOptions } from './download/content-reader.ts'
import type { DownloadTarget } from './download/download-record.ts'
import type { Downloads } from './download/downloads.ts'
import { readSparsely, type SparseReadPorts } from './listings/sparse-reads.ts'

/**
 * How long a previewed file stays buffered after its last reader closes, in ms. A media player reconnects
 * when it seeks.
 */
const LINGER_MS = 10_000
/**
 * A browser closes its request while playback is paused, so the buffers of the latest audio tracks (previous,
 * current and next) are retained longer.
 */
const TRACK_LINGER_MS = 60 * 60_000
const LINGERING_TRACKS = 3

export interface PreviewPorts {
  clock: Clock
  peers: SparseReadPorts
  downloads: Pick<Downloads, 'list' | 'isIntact' | 'previews' | 'add' | 'read' | 'cancel'>
  folder: string
  /** Deletes a file or folder that may not exist. */
  remove(path: string): Promise<void>
  mimeOf(name: string): string
  onError(error: unknown): void
}

export class Previews {
  readonly #ports: PreviewPorts
  /** The reader count and expiry timer of each buffer, by cid. */
  readonly #uses = new Map<string, { readers: number; cancelExpiry?: () => void }>()
  /** The cids of the most recently opened tracks, oldest first. */
  readonly #tracks = new Set<string>()

  constructor(ports: PreviewPorts) {
    this.#ports = ports
  }

  /** Deletes any buffers left over from a crash. */
  async start(): Promise<void> {
    await this.#deleteAllBuffers()
  }

  /** Deletes all buffers. Must be called after the downloads have stopped. */
  async stop(): Promise<void> {
    for (const { cancelExpiry } of this.#uses.values()) cancelExpiry?.()
    this.#uses.clear()
    await this.#deleteAllBuffers()
  }

  /**
   * Opens a file for preview, reusing the user's own download of it if one exists.
   * @throws the same errors as `Downloads.read`
   */
  async read(target: DownloadTarget, options: ReadOptions): Promise<BlockReader> {
    const { downloads, folder } = this.#ports
    using opening = new DisposableStack()
    opening.use(this.#addReader(target.cid))
    const id =
      (await this.#readableDownload(target.cid)) ??
      (await downloads.add({ target, owner: 'preview', output: folder + sep }))
    const reader = opening.adopt(await downloads.read(target, { ...options, id }), each => each.close())
    const open = opening.move()
    const { name, manifest } = reader
    if (isAudio({ mime: this.#ports.mimeOf(name) })) this.#onTrack(target.cid)
    return {
      name,
      manifest,
      read: (block, signal) => reader.read(block, signal),
      close: () => open.dispose()
    }
  }

  /**
   * Fetches only the blocks that are read, unless the file is already being fetched.
   * @throws the same errors as `read`
   */
  async readSparsely(target: DownloadTarget, options: ReadOptions): Promise<BlockReader> {
    const download = (): Promise<BlockReader> => this.read(target, options)
    if (this.#uses.has(target.cid) || (await this.#readableDownload(target.cid)) !== undefined)
      return await download()
    return await readSparsely(target, download, this.#ports.peers, options.signal)
  }

  async #readableDownload(wanted: string): Promise<string | undefined> {
    const { downloads } = this.#ports
    for (const { id, decrypted, state, waitReason } of downloads.list(wanted)) {
      if (decrypted || state === 'paused' || state === 'failed' || waitReason === 'same-path') continue
      if (state !== 'done' || (await downloads.isIntact(id))) return id
    }
    return undefined
  }

  #addReader(cid: string): Disposable {
    const use = this.#uses.get(cid) ?? { readers: 0 }
    this.#uses.set(cid, use)
    use.cancelExpiry?.()
    use.readers++
    return {
      [Symbol.dispose]: () => {
        use.readers--
        this.#scheduleExpiry(cid)
      }
    }
  }

  #onTrack(cid: string): void {
    this.#tracks.delete(cid)
    const [oldest = cid] = this.#tracks.add(cid)
    if (this.#tracks.size <= LINGERING_TRACKS) return
    this.#tracks.delete(oldest)
    this.#scheduleExpiry(oldest)
  }

  /** Schedules the deletion of a buffer that has no readers. */
  #scheduleExpiry(cid: string): void {
    const { clock, onError } = this.#ports
    const use = this.#uses.get(cid)
    if (use?.readers !== 0) return
    use.cancelExpiry?.()
    const afterMs = this.#tracks.has(cid) ? TRACK_LINGER_MS : LINGER_MS
    use.cancelExpiry = clock.timers.after(afterMs, () => void this.#deleteBuffer(cid).catch(onError))
  }

  async #deleteAllBuffers(): Promise<void> {
    await this.#ports.remove(this.#ports.folder).catch(this.#ports.onError)
  }

  async #deleteBuffer(cid: string): Promise<void> {
    const { downloads, remove } = this.#ports
    this.#uses.delete(cid)
    for (const { id } of downloads.previews(cid)) {
      const { state, path } = await downloads.cancel(id)
      if (state === 'done') await remove(path)
    }
  }
}
