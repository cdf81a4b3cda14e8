/**
 * The heads that this node signs about its pages. Others learn of a change with the next one: `publish` when something has
 * changed or so that it does not expire, `goodbye` before leaving.
 */
import type { PeerKey } from '../base/ports.ts'
import { encodeAnnouncement } from '../wire/announcement.ts'
import type { Entry, EntryKey } from '../wire/entry.ts'
import { WireError } from '../wire/errors.ts'
import type { Head, SignedHead } from '../wire/head.ts'
import {
  MAX_CID_BYTES,
  MAX_DELTA_ENTRIES,
  MAX_PAGE_BYTES,
  MAX_PAGE_ENTRIES,
  MAX_PAGES
} from '../wire/limits.ts'
import type { ListingState } from '../wire/listing.ts'
import { decodePage, pagesRoot } from '../wire/page.ts'
import { MAX_DELTA_PAGES } from './foreign-delta.ts'
import type { HeadSeal, OwnPages, PageSet } from './ports.ts'
import { sealHead } from './signed-head.ts'

/** A million files, and their shares' folders. With keys evenly spread they take about 6,200 of the MAX_PAGES pages of a head. */
export const MAX_OWN_ENTRIES = 1_010_000
/** How long the pages of a head can still be pulled after the next one, so that a slow peer is not cut off, ms. */
export const RETIRED_PAGE_MS = 60_000
/** An encoded entry without its cid, path and media type: two numbers, tags and lengths. */
const ENTRY_FRAME_BYTES = 32

/** Whether a page has room for 256 entries like this one. Only a path of about 900 bytes is too long. */
export function fitsPage({ path, mime }: Pick<Entry, 'path' | 'mime'>): boolean {
  const bytes = Buffer.byteLength(path) + mime.length + MAX_CID_BYTES + ENTRY_FRAME_BYTES
  return bytes <= MAX_PAGE_BYTES / MAX_PAGE_ENTRIES
}

export interface OwnCatalogInit {
  self: PeerKey
  nickname: string
  pages: OwnPages
  seal: HeadSeal
  /** Life of a head, s. */
  ttlS: number
  /** `seq` of the last head that was ever published with this key, 0 for none. */
  lastSeq: number
  /** The node is in a group, whose members may keep its list. */
  isKept?: boolean | undefined
}

export interface PublishedHead {
  signed: SignedHead
  /** Encoded announcement, at most MAX_ANNOUNCEMENT_BYTES. */
  announcement: Uint8Array
}

export interface PageList {
  envelope: Uint8Array
  hashes: string[]
}

interface Delta {
  added: Entry[]
  removed: EntryKey[]
}

type Content = Pick<Head, 'listing' | 'hasTags' | 'isKept' | 'keepsSeq'>

export class OwnCatalog {
  readonly #init: OwnCatalogInit
  /** As of the last `settle`. */
  #pages: PageSet | undefined
  #isCut = false
  #waiting = 0
  /** A withdrawal waits for `settle`, or is in the pages and waits for a head. */
  readonly #withdrawal = { isWaiting: false, isSettled: false }
  /** The pages that peers may pull, and until when, ms since the epoch. */
  readonly #offered = new Map<string, number>()
  #published: { signed: SignedHead; hashes: string[] } | undefined
  /** Peers have the last head, so the next one can say what has changed since. */
  #hasBase = false
  #dirty = false
  #seq: number
  /** Pages and heads are made one after the other. */
  #last: Promise<unknown> = Promise.resolve()

  constructor(init: OwnCatalogInit) {
    this.#init = init
    this.#seq = init.lastSeq
  }

  /** Something changed since the last head. */
  get dirty(): boolean {
    return this.#dirty || this.#waiting > 0
  }

  /** The last head that was published. */
  get current(): SignedHead | undefined {
    return this.#published?.signed
  }

  /** `seq` of the last head. */
  get seq(): number {
    return this.#seq
  }

  /** Entries in the pages. */
  get files(): number {
    return sumOf(this.#pages ?? [], 'files')
  }

  /** Entries in the pages that are folders. */
  get folders(): number {
    return sumOf(this.#pages ?? [], 'folders')
  }

  /** There are more entries than a head can list. */
  get isCut(): boolean {
    return this.#isCut
  }

  /** Changes that are not in pages yet: others do not hear of them. */
  get waiting(): number {
    return this.#waiting
  }

  /** The last head lists something that is no longer public. */
  get isWithdrawing(): boolean {
    return this.#withdrawal.isWaiting || this.#withdrawal.isSettled
  }

  /** There is something to say, or something that was said in an earlier run to take back. */
  get needsHead(): boolean {
    return this.dirty || this.files > 0 || (this.#published == null && this.#seq > 0)
  }

  /** So much changed that others will pull pages, not take a delta: better to wait until it is over. */
  get wide(): boolean {
    const touched = Math.min(this.#waiting, this.#pages?.length ?? 0)
    return this.#waiting > MAX_DELTA_ENTRIES || touched > MAX_DELTA_PAGES
  }

  /** @param isWithdrawal - the pages that it replaces cannot be pulled after the next head */
  onChanged(count: number, isWithdrawal = false): void {
    this.#waiting += count
    this.#withdrawal.isWaiting ||= isWithdrawal
  }

  /** Brings the pages up to date. */
  settle(): Promise<void> {
    return this.#next(() => this.#settle())
  }

  /** Signs the pages of the last `settle`. `now`: ms since the epoch. */
  publish(now: number, listing: ListingState = 'whole', hasTags = false): Promise<PublishedHead> {
    return this.#next(async () => {
      if (this.#pages === undefined || this.#withdrawal.isWaiting) await this.#settle()
      const content = {
        listing: this.#isCut && listing === 'whole' ? 'partial' : listing,
        ...(hasTags && { hasTags }),
        ...(this.#init.isKept && { isKept: true as const })
      }
      return await this.#announce(this.#pages ?? [], content, now)
    })
  }

  /**
   * Begins to number heads by the clock again, after it was so far ahead that others refuse what was numbered then. Only when it
   * is sure that the clock is right now: whoever took the later numbers will not take earlier ones.
   */
  renumber(): void {
    this.#seq = 0
    this.invalidate()
  }

  /** Peers may not have the last head, so the next one is due, and is no delta. */
  invalidate(): void {
    this.#hasBase = false
    this.#dirty = true
  }

  /** Makes a head without entries. It does not wait for pages that are being built. @param keepsSeq - see `Head` */
  async goodbye(now: number, keepsSeq?: number): Promise<PublishedHead> {
    this.#hasBase = false
    const published = await this.#announce([], keepsSeq === undefined ? {} : { keepsSeq }, now)
    this.#hasBase = false
    return published
  }

  /** Head and page hashes as last published. */
  pageList(): PageList | undefined {
    if (this.#published == null) return undefined
    return { envelope: this.#published.signed.envelope, hashes: this.#published.hashes }
  }

  /** Bytes of a page of the newest head, or of one that was the newest within RETIRED_PAGE_MS. */
  pageBytes(hash: string): Uint8Array | undefined {
    return this.#offered.has(hash) ? this.#init.pages.page(hash) : undefined
  }

  #next<Result>(make: () => Promise<Result>): Promise<Result> {
    const made = this.#last.then(make)
    // The caller gets the error, and the next one does not depend on it.
    this.#last = Promise.allSettled([made])
    return made
  }

  async #settle(): Promise<void> {
    const waiting = this.#waiting
    const isWithdrawal = this.#withdrawal.isWaiting
    this.#withdrawal.isWaiting = false
    const all = await this.#init.pages.update([...this.#offered.keys()]).catch(error => {
      this.#withdrawal.isWaiting ||= isWithdrawal
      throw error
    })
    let files = 0
    const pages = all.filter((page, i) => {
      files += page.files
      return i < MAX_PAGES && files <= MAX_OWN_ENTRIES
    })
    const before = this.#published?.hashes ?? []
    const differs = pages.length !== before.length || pages.some(({ hash }, i) => hash !== before[i])
    this.#dirty ||= differs
    this.#withdrawal.isSettled ||= isWithdrawal && differs
    this.#pages = pages
    this.#isCut = pages.length < all.length
    this.#waiting -= waiting
  }

  async #announce(pages: PageSet, content: Content, now: number): Promise<PublishedHead> {
    const { self, nickname, seal, ttlS } = this.#init
    const hashes = pages.map(({ hash }) => hash)
    const delta = this.#hasBase ? this.#deltaTo(hashes) : undefined
    const baseSeq = delta === undefined ? 0 : this.#seq
    this.#seq = Math.max(this.#seq + 1, Math.floor(now))
    this.#dirty = false
    this.#hasBase = true
    const head: Head = {
      provider: self,
      nickname,
      seq: this.#seq,
      ttlS,
      files: sumOf(pages, 'files'),
      bytes: Math.min(sumOf(pages, 'bytes'), Number.MAX_SAFE_INTEGER),
      folders: sumOf(pages, 'folders'),
      ...content,
      pledgeFree: 0,
      pageCount: hashes.length,
      pagesRoot: pagesRoot(hashes)
    }
    try {
      const signed = await sealHead(seal, head)
      if (head.seq === this.#seq) this.#onPublished(signed, hashes, now)
      return { signed, announcement: encodeWithDelta(signed.envelope, baseSeq, delta) }
    } catch (error) {
      this.invalidate()
      throw error
    }
  }

  #onPublished(signed: SignedHead, hashes: string[], now: number): void {
    this.#published = { signed, hashes }
    for (const [hash, until] of this.#offered)
      if (until <= now || this.#withdrawal.isSettled) this.#offered.delete(hash)
      else this.#offered.set(hash, Math.min(until, now + RETIRED_PAGE_MS))
    for (const hash of hashes) this.#offered.set(hash, Infinity)
    this.#withdrawal.isSettled = false
  }

  /** The difference between the pages of the last head and these. Undefined if peers would rather pull it. */
  #deltaTo(hashes: readonly string[]): Delta | undefined {
    const [before, after] = [new Set(this.#published?.hashes), new Set(hashes)]
    const [gone, fresh] = [before.difference(after), after.difference(before)]
    if (gone.size > MAX_DELTA_PAGES || fresh.size > 2 * MAX_DELTA_PAGES) return undefined
    const [old, now] = [this.#entriesIn(gone), this.#entriesIn(fresh)]
    if (old === undefined || now === undefined) return undefined
    const isKept = ([key, entry]: [string, Entry]): boolean =>
      JSON.stringify(old.get(key)) === JSON.stringify(entry)
    const added = [...now].filter(each => !isKept(each)).map(([, entry]) => entry)
    const removed = [...old].filter(([key]) => !now.has(key)).map(([, { cid, path }]) => ({ cid, path }))
    return added.length + removed.length > MAX_DELTA_ENTRIES ? undefined : { added, removed }
  }

  /** By cid and path. Undefined if a page was lost. */
  #entriesIn(hashes: ReadonlySet<string>): Map<string, Entry> | undefined {
    const entries = new Map<string, Entry>()
    for (const hash of hashes) {
      const bytes = this.#init.pages.page(hash)
      if (bytes === undefined) return undefined
      for (const entry of decodePage(bytes)) entries.set(`${entry.cid} ${entry.path}`, entry)
    }
    return entries
  }
}

function sumOf(pages: PageSet, field: 'files' | 'bytes' | 'folders'): number {
  return pages.reduce((sum, page) => sum + page[field], 0)
}

function encodeWithDelta(head: Uint8Array, baseSeq: number, delta: Delta | undefined): Uint8Array {
  try {
    return encodeAnnouncement({ head, baseSeq, added: [], removed: [], ...delta })
  } catch (error) {
    if (!(error instanceof WireError) || baseSeq === 0) throw error
    // Too long for the topic: the head alone goes out, and others pull the pages.
    return encodeAnnouncement({ head, baseSeq: 0, added: [], removed: [] })
  }
}
