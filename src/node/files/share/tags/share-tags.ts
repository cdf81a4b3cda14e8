/**
 * Adds music tags to the index rows of one share. Until its tags are read, a file is shared by name only.
 */

import { setImmediate as yieldToOthers } from 'node:timers/promises'
import type { Clock } from '../../../../base/ports.ts'
import type { ListingState } from '../../../../wire/listing.ts'
import type { MusicMetadata } from '../../../../wire/tags.ts'
import type { Share } from '../../../api/api.ts'
import type { FileIndex, FileRow } from '../../../network/library/ports.ts'
import { DelayedTask } from '../../../timing/delayed-task.ts'
import type { ShareState } from '../share-files.ts'
import type { FileMetadata } from '../share-ports.ts'
import type { TagPorts } from './ports.ts'

/** Files per request to the tag reader, and per transaction. */
const BATCH = 200
const RETRY_MS = 60_000
const UNREAD_WARNING = 'some tags could not be read or saved; retrying every minute'
/** The minimum number of music files for which enabling tags is suggested. */
const MIN_SUGGESTED = 5
/** Matches audio media types, except playlists and MIDI. */
const MUSIC = /^audio\/(?!.*(?:mpegurl|scpls|midi))/

export interface ShareTagsPorts {
  tags: TagPorts
  index: FileIndex
  queue: { readonly isPaused: boolean }
  clock: Clock
}

export class ShareTags {
  readonly #share: ShareState
  readonly #ports: ShareTagsPorts
  readonly #retry: DelayedTask
  /** The id of the last index row for which reading tags was attempted. */
  #lastRowId = 0
  #hasFailed = false
  #running: Promise<void> | undefined

  constructor(share: ShareState, ports: ShareTagsPorts) {
    this.#share = share
    this.#ports = ports
    this.#retry = new DelayedTask(ports.clock, () => this.restart(), ports.tags.onError)
  }

  get listing(): ListingState {
    if (!this.#share.saved.tags) return 'whole'
    if (this.#running !== undefined || this.#nextUntaggedRows(1).length > 0) return 'scanning'
    return this.#hasFailed && this.#nextUntaggedRows(1, 0).length > 0 ? 'partial' : 'whole'
  }

  withTagStatus(share: Share): Share {
    const { tags } = this.#share.saved
    const { music = 0, files = 0 } = this.#ports.index.section(share.id) ?? {}
    const view: Share = music > 0 ? { ...share, hasMusic: true } : share
    if (tags === undefined && music > files / 2 && music >= MIN_SUGGESTED)
      return { ...view, suggestsTags: true }
    if (!tags) return view
    if (this.listing === 'partial') return { ...view, tags, warning: view.warning ?? UNREAD_WARNING }
    if (view.state !== 'ready' || this.listing !== 'scanning') return { ...view, tags }
    return { ...view, tags, state: this.#ports.queue.isPaused ? 'paused' : 'scanning' }
  }

  /**
   * Restarts reading tags from the share's first index row. Called when the tags option is toggled, the index
   * is lost, or failed files are due for a retry.
   */
  restart(): void {
    this.#lastRowId = 0
    this.#hasFailed = false
    this.resume()
  }

  /**
   * Starts reading tags if there is work. Call it when the share has new index rows, or hashing is no longer
   * paused.
   */
  resume(): void {
    if (this.#running === undefined && this.#hasWork()) this.#running = this.#run()
  }

  /** Resolves when the tags of all hashed files have been read, or hashing is paused. */
  async whenIdle(): Promise<void> {
    await this.#running
  }

  /**
   * Waits for the tag reading in progress and cancels the retry. Call it after the share's signal has
   * aborted.
   */
  async close(): Promise<void> {
    await this.#running
    await this.#retry.cancel()
  }

  #hasWork(): boolean {
    return !this.#ports.queue.isPaused && !this.#share.signal.aborted && this.#nextUntaggedRows(1).length > 0
  }

  #nextUntaggedRows(limit: number, after = this.#lastRowId): FileRow[] {
    const { id, tags } = this.#share.saved
    return tags ? this.#ports.index.untaggedRows(id, after, limit) : []
  }

  async #run(): Promise<void> {
    const { signal, onProgress } = this.#share
    try {
      for (await yieldToOthers(); this.#hasWork(); await yieldToOthers())
        await this.#read(this.#nextUntaggedRows(BATCH))
    } catch (error) {
      if (!signal.aborted) this.#ports.tags.onError(error)
      this.#hasFailed = true
    }
    this.#running = undefined
    if (signal.aborted) return
    if (this.#hasFailed) this.#retry.scheduleWithin(RETRY_MS)
    onProgress()
    this.resume()
  }

  async #read(rows: readonly FileRow[]): Promise<void> {
    const { saved, signal } = this.#share
    this.#lastRowId = rows.at(-1)?.id ?? this.#lastRowId
    const files = rows.map(({ file, entry }) => ({ file: file as FileMetadata, mime: entry.mime }))
    const read = await this.#ports.tags.reader.read(files, signal)
    this.#hasFailed ||= read.includes(undefined)
    const tags = rows.flatMap(({ id }, i): Array<[number, MusicMetadata]> => (read[i] ? [[id, read[i]]] : []))
    await this.#ports.index.setTags(saved.id, tags)
  }
}

export function isMusic(mime: string): boolean {
  return MUSIC.test(mime)
}
