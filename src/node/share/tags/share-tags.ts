/**
 * Brings the tags of one share's music into the store, after each file is hashed. A file is shared by name meanwhile.
 */
import { setImmediate as yieldToOthers } from 'node:timers/promises'
import type { Clock } from '../../../base/ports.ts'
import type { Entry } from '../../../wire/entry.ts'
import type { ListingState } from '../../../wire/listing.ts'
import type { Share } from '../../api/api.ts'
import { DelayedTask } from '../../timing/delayed-task.ts'
import type { KnownFile, ShareState } from '../share-files.ts'
import type { TagPorts } from './ports.ts'

/** Files per request to the reader, and per transaction. */
const BATCH = 200
const RETRY_MS = 60_000
const UNREAD = 'some tags could not be read or saved; this is retried every minute'
/** With fewer music files, tags are not suggested. */
const MIN_SUGGESTED = 5
/** Audio, except playlists and scores. */
const MUSIC = /^audio\/(?!.*(?:mpegurl|scpls|midi))/
/** Formats without a known media type. */
const OTHER_MUSIC = /\.(?:ape|wv|mpc|dsf|dff)$/i

export interface ShareTagsPorts {
  tags: TagPorts
  queue: { readonly isPaused: boolean }
  clock: Clock
}

export class ShareTags {
  readonly #share: ShareState
  readonly #ports: ShareTagsPorts
  readonly #retry: DelayedTask
  #queued: KnownFile[] = []
  #failed: KnownFile[] = []
  #running: Promise<void> | undefined
  /** Files hashed in this run. */
  readonly #seen = { music: 0, other: 0 }

  constructor(share: ShareState, ports: ShareTagsPorts) {
    this.#share = share
    this.#ports = ports
    this.#retry = new DelayedTask(ports.clock, () => this.#retryFailed(), ports.tags.onError)
  }

  get listing(): ListingState {
    if (!this.#share.saved.tags) return 'whole'
    if (this.#running !== undefined || this.#queued.length > 0) return 'scanning'
    return this.#failed.some(known => this.#share.files.isCurrent(known)) ? 'partial' : 'whole'
  }

  describe(share: Share): Share {
    const { tags } = this.#share.saved
    const { music, other } = this.#seen
    const view: Share = music > 0 ? { ...share, hasMusic: true } : share
    if (tags === undefined && music > other && Math.min(music, view.files) >= MIN_SUGGESTED)
      return { ...view, suggestsTags: true }
    if (!tags) return view
    if (this.listing === 'partial') return { ...view, tags, warning: view.warning ?? UNREAD }
    if (view.state !== 'ready' || this.listing !== 'scanning') return { ...view, tags }
    return { ...view, tags, state: this.#ports.queue.isPaused ? 'paused' : 'scanning' }
  }

  onHashed(known: KnownFile): void {
    const isTrack = isMusic(known)
    this.#seen[isTrack ? 'music' : 'other']++
    if (!isTrack || !this.#share.saved.tags) return
    this.#queued.push(known)
    this.resume()
  }

  /** The option was switched, or the store was lost. */
  startOver(): void {
    const { saved, files } = this.#share
    this.#queued = saved.tags ? [...files.values()] : []
    this.#failed = []
    this.resume()
  }

  resume(): void {
    if (this.#hasWork()) this.#running ??= this.#run()
  }

  /** Resolves when the hashed files are read, or hashing is paused. */
  async idle(): Promise<void> {
    await this.#running
  }

  /** Call it after the share's signal has aborted. */
  async close(): Promise<void> {
    await this.#running
    await this.#retry.cancel()
  }

  #hasWork(): boolean {
    return this.#queued.length > 0 && !this.#ports.queue.isPaused && !this.#share.signal.aborted
  }

  #retryFailed(): void {
    this.#queued = this.#queued.concat(this.#failed.splice(0))
    this.resume()
  }

  async #run(): Promise<void> {
    const { files, signal, onProgress } = this.#share
    await yieldToOthers()
    while (this.#hasWork()) {
      const batch = this.#queued.splice(-BATCH).filter(known => files.isCurrent(known) && isMusic(known))
      try {
        await this.#index(batch)
      } catch (error) {
        if (!signal.aborted) this.#ports.tags.onError(error)
        this.#failed.push(...batch)
      }
      await yieldToOthers()
    }
    this.#running = undefined
    if (signal.aborted) return
    if (this.#failed.length > 0) this.#retry.within(RETRY_MS)
    onProgress()
  }

  async #index(batch: readonly KnownFile[]): Promise<void> {
    const { saved, signal } = this.#share
    const { reader, store } = this.#ports.tags
    const fresh = batch.flatMap(known => {
      const { path, cid, mime } = known.entry as Entry
      const track = { share: saved.id, path, cid, mime }
      return store.has(track) ? [] : { known, track, tags: store.tagsOf(cid) }
    })
    const unread = fresh.filter(({ tags }) => tags === undefined)
    const read = await reader.read(
      unread.map(({ known, track }) => ({ file: known.file, mime: track.mime })),
      signal
    )
    for (const [i, item] of unread.entries()) item.tags = read[i]
    store.put(fresh.flatMap(({ track, tags }) => (tags === undefined ? [] : { ...track, tags })))
    for (const { known, tags } of unread) if (tags === undefined) this.#failed.push(known)
  }
}

function isMusic({ entry }: KnownFile): boolean {
  return entry !== undefined && (MUSIC.test(entry.mime) || OTHER_MUSIC.test(entry.name))
}
