/**
 * Pages of other providers. A provider is cached wholly or not at all; when the cache is full, nearer providers replace farther ones.
 *
 *   uncached ──page list, and room──▶ pulling ──last page──▶ complete ──new head──▶ outdated ──page list──▶ pulling
 *      ▲                                                        ▲                      │
 *      └── too large, evicted or malformed, from any state      └── delta that fits ───┘
 *
 * Until a new set of pages is complete the old ones stay, so nothing vanishes while it is only being replaced.
 */
import type { PeerKey } from '../base/ports.ts'
import type { Entry } from '../wire/entry.ts'
import { WireError } from '../wire/errors.ts'
import type { Head } from '../wire/head.ts'
import { decodePage, encodePage, pageHash, pagesRoot } from '../wire/page.ts'
import { CacheAllocator, type CacheUsage, NO_USAGE } from './cache-allocator.ts'
import { bytesOf, type CacheLimits, PAGE_BYTES } from './cache-size.ts'
import { type ChargeWork, changePages, type Delta } from './foreign-delta.ts'
import type { EntryStore } from './ports.ts'

export type DeltaVerdict = 'applied' | 'no-base' | 'too-wide' | 'misfit' | 'over-rate' | 'no-room'

/** Nothing of this provider is kept. */
interface Uncached {
  kind: 'uncached'
  reason: 'no-room' | 'malformed'
}

export type PageListVerdict =
  | { kind: 'complete' }
  /** `missing`: hashes of the pages to pull, in page order. */
  | { kind: 'pull'; missing: string[] }
  | Uncached
  | { kind: 'reject'; reason: 'unknown-provider' | 'other-head' | 'wrong-root' }

export type PageVerdict =
  | { kind: 'kept'; entries: number; complete: boolean }
  | Uncached
  | { kind: 'reject'; reason: 'unasked' }

/** Lists of hashes are those of all pages, in page order. */
interface Content {
  head: Head
  /** The last set of pages that was complete here. `stamp` differs for each such set. */
  base: { seq: number; root: Uint8Array; hashes: string[]; stamp: number } | undefined
  /** Pages of `head`, while they are pulled. */
  list: string[] | undefined
  missing: Set<string>
  /** The pages that are in the store. */
  pages: Map<string, CacheUsage>
  /** Room of earlier heads. It stays reserved while their pages may be in the store. */
  earlier: CacheUsage
  /** The mean size of its entries, once a page was seen. It outlives the pages, so that they are not pulled in vain again. */
  entryBytes: number
  /** Its pages contradict `head`. */
  isMalformed: boolean
}

export interface ForeignPagesInit {
  store: EntryStore
  limits: CacheLimits
  /** Hops to a provider. */
  distanceOf(provider: PeerKey): number
  onEntries?: ((provider: PeerKey, entries: readonly Entry[]) => void) | undefined
  /** Its pages were removed, although its head remains. */
  onUncached(provider: PeerKey): void
}

export class ForeignPages {
  readonly #init: ForeignPagesInit
  readonly #store: EntryStore
  readonly #room: CacheAllocator
  readonly #contents = new Map<PeerKey, Content>()
  readonly #incomplete = new Set<PeerKey>()
  #stamps = 0

  constructor(init: ForeignPagesInit) {
    this.#init = init
    this.#store = init.store
    this.#room = new CacheAllocator(init.limits, init.distanceOf)
  }

  /** Providers whose newest head is not complete here. */
  get incomplete(): ReadonlySet<PeerKey> {
    return this.#incomplete
  }

  /** Those of them for which there is room. */
  wanted(): PeerKey[] {
    const fits = this.#room.fitting()
    return [...this.#incomplete].filter(provider => {
      const content = this.#contents.get(provider) as Content
      return !content.isMalformed && fits(provider, sizeOf(content))
    })
  }

  /** Providers of which at least one entry is here. */
  get providers(): number {
    return this.#contents.values().reduce((count, { pages }) => count + Number(pages.size > 0), 0)
  }

  /** A provider's newest head. `changed`: entries were removed, because it has none, too many, or not as many as it says. */
  onHead(head: Head): { changed: boolean } {
    const content = this.#contents.get(head.provider) ?? this.#begin(head)
    const before = content.pages.size
    const earlier = before > 0 ? sizeOf(content) : NO_USAGE
    Object.assign(content, { head, list: undefined, earlier, isMalformed: false })
    content.missing.clear()
    this.#incomplete.add(head.provider)
    if (head.pageCount === 0) {
      this.#clear(content)
      this.#finish(content, [])
    } else if (content.base != null && equal(content.base.root, head.pagesRoot)) {
      const { hashes } = content.base
      if (this.#admit(content, hashes, new Map()) === undefined) this.#finish(content, hashes)
    } else if (before === 0) this.#room.release(head.provider)
    else if (!this.#reserve(content)) this.#uncache(content, 'no-room')
    return { changed: content.pages.size !== before }
  }

  isComplete(provider: PeerKey): boolean {
    return this.#contents.has(provider) && !this.#incomplete.has(provider)
  }

  /** Changes whenever its entries are replaced in the store. Undefined: its newest head is not complete here. */
  stampOf(provider: PeerKey): number | undefined {
    return this.#incomplete.has(provider) ? undefined : this.#contents.get(provider)?.base?.stamp
  }

  /** Pages of the newest head that are not here, in page order; undefined while nobody has listed them. */
  missingOf(provider: PeerKey): string[] | undefined {
    const content = this.#contents.get(provider)
    return content?.list == null ? undefined : [...content.missing]
  }

  /** Brings the last complete set of pages up to the newest head, when that is what the delta does. */
  onDelta(provider: PeerKey, delta: Delta, pay: ChargeWork): DeltaVerdict {
    const content = this.#contents.get(provider)
    if (content?.base == null || delta.baseSeq === 0 || content.base.seq !== delta.baseSeq) return 'no-base'
    const changed = changePages(this.#store, content.head, content.base.hashes, delta, pay)
    if (changed.kind !== 'fits') return changed.kind
    const fresh = new Map(changed.put.map(({ hash, entries }) => [hash, entries]))
    if (this.#admit(content, changed.hashes, fresh) !== undefined) return 'no-room'
    this.#store.batch(() => {
      for (const [hash, entries] of fresh) this.#put(content, hash, entries)
      this.#finish(content, changed.hashes)
    })
    return 'applied'
  }

  onPageList(provider: PeerKey, seq: number, hashes: readonly string[]): PageListVerdict {
    const content = this.#contents.get(provider)
    if (content == null) return { kind: 'reject', reason: 'unknown-provider' }
    if (content.head.seq !== seq) return { kind: 'reject', reason: 'other-head' }
    if (!this.#incomplete.has(provider)) return { kind: 'complete' }
    if (hashes.length !== content.head.pageCount || !equal(pagesRoot(hashes), content.head.pagesRoot)) {
      return { kind: 'reject', reason: 'wrong-root' }
    }
    // No two pages of a provider have an entry in common, and none is empty, so no two are equal.
    if (new Set(hashes).size < hashes.length) return this.#uncache(content, 'malformed')
    const refusal = this.#admit(content, hashes, new Map())
    if (refusal !== undefined) return refusal
    const missing = hashes.filter(hash => !content.pages.has(hash))
    if (missing.length === 0) {
      this.#finish(content, [...hashes])
      return { kind: 'complete' }
    }
    this.#dropAllBut(content, [...hashes, ...(content.base?.hashes ?? [])])
    content.list = [...hashes]
    content.missing = new Set(missing)
    return { kind: 'pull', missing }
  }

  /** One of the pages that are missing, as its provider encoded it. */
  onPage(provider: PeerKey, bytes: Uint8Array): PageVerdict {
    const content = this.#contents.get(provider)
    const hash = pageHash(bytes)
    if (content?.list == null || !content.missing.has(hash)) return { kind: 'reject', reason: 'unasked' }
    const entries = decodeOrNothing(bytes)
    // The hash is in the signed list, so the provider itself made a page that no one can read.
    if (entries == null) return this.#uncache(content, 'malformed')
    const refusal = this.#admit(content, content.list, new Map([[hash, entries]]))
    if (refusal !== undefined) return refusal
    this.#put(content, hash, entries)
    content.missing.delete(hash)
    const complete = content.missing.size === 0
    if (complete) this.#finish(content, content.list)
    return { kind: 'kept', entries: entries.length, complete }
  }

  /** All page hashes of the newest head, when it is complete here. */
  listOf(provider: PeerKey): string[] | undefined {
    return this.isComplete(provider) ? this.#contents.get(provider)?.base?.hashes : undefined
  }

  /** Bytes of a page, as its provider encoded it. */
  pageBytes(provider: PeerKey, hash: string): Uint8Array | undefined {
    const entries = this.#contents.has(provider) ? this.#store.page(provider, hash) : undefined
    return entries == null ? undefined : encodePage(entries)
  }

  /** Forgets a provider and returns how many entries went. */
  drop(provider: PeerKey): number {
    const content = this.#contents.get(provider)
    if (content == null) return 0
    const entries = this.#store.count(provider)
    this.#clear(content)
    this.#contents.delete(provider)
    this.#incomplete.delete(provider)
    return entries
  }

  /** The store lost everything: all is missing again. */
  reset(): void {
    for (const content of this.#contents.values()) {
      this.#clear(content)
      this.onHead(content.head)
    }
  }

  #begin(head: Head): Content {
    const content: Content = {
      head,
      base: undefined,
      list: undefined,
      missing: new Set(),
      pages: new Map(),
      earlier: NO_USAGE,
      entryBytes: 0,
      isMalformed: false
    }
    this.#contents.set(head.provider, content)
    return content
  }

  /** Checks the pages of `hashes` that are here or in `fresh` against the head and the limits. Undefined: they may be kept. */
  #admit(
    content: Content,
    hashes: readonly string[],
    fresh: ReadonlyMap<string, readonly Entry[]>
  ): Uncached | undefined {
    const seen = { pages: 0, entries: 0, bytes: 0 }
    for (const hash of hashes) {
      const entries = fresh.get(hash)
      const page = entries === undefined ? content.pages.get(hash) : pageSize(entries)
      if (page === undefined) continue
      seen.pages++
      seen.entries += page.entries
      seen.bytes += page.bytes
    }
    // No page is empty.
    const unseen = hashes.length - seen.pages
    const { files, pageCount } = content.head
    if (hashes.length !== pageCount || (unseen > 0 ? seen.entries + unseen > files : seen.entries !== files))
      return this.#uncache(content, 'malformed')
    if (seen.entries > 0) content.entryBytes = seen.bytes / seen.entries
    return this.#reserve(content) ? undefined : this.#uncache(content, 'no-room')
  }

  /** Takes room for all entries of the head, if necessary from providers that are farther away. */
  #reserve(content: Content): boolean {
    const evicted = this.#room.reserve(content.head.provider, sizeOf(content))
    for (const provider of evicted ?? []) this.#uncache(this.#contents.get(provider) as Content, 'no-room')
    return evicted !== undefined
  }

  #uncache(content: Content, reason: Uncached['reason']): Uncached {
    this.#clear(content)
    content.isMalformed = reason === 'malformed'
    this.#incomplete.add(content.head.provider)
    this.#init.onUncached(content.head.provider)
    return { kind: 'uncached', reason }
  }

  #finish(content: Content, hashes: string[]): void {
    const { provider, seq, pagesRoot: root } = content.head
    this.#dropAllBut(content, hashes)
    const stamp = content.base?.hashes === hashes ? content.base.stamp : ++this.#stamps
    content.base = { seq, root, hashes, stamp }
    content.list = undefined
    content.missing.clear()
    content.earlier = NO_USAGE
    // No more than was reserved before.
    if (hashes.length > 0) this.#reserve(content)
    this.#incomplete.delete(provider)
  }

  #put(content: Content, hash: string, entries: readonly Entry[]): void {
    const { provider } = content.head
    // A delta can make a page that was pulled just before.
    if (content.pages.has(hash)) return
    this.#store.putPage(provider, hash, entries)
    this.#init.onEntries?.(provider, entries)
    content.pages.set(hash, pageSize(entries))
  }

  #clear(content: Content): void {
    if (content.pages.size > 0) this.#store.dropProvider(content.head.provider)
    this.#room.release(content.head.provider)
    content.pages.clear()
    content.missing.clear()
    content.list = undefined
    content.base = undefined
    content.earlier = NO_USAGE
  }

  #dropAllBut(content: Content, hashes: readonly string[]): void {
    const kept = new Set(hashes)
    const others = [...content.pages.keys()].filter(hash => !kept.has(hash))
    if (others.length === 0) return
    this.#store.batch(() => {
      for (const hash of others) {
        this.#store.dropPage(content.head.provider, hash)
        content.pages.delete(hash)
      }
    })
  }
}

function sizeOf({ head, entryBytes, earlier }: Content): CacheUsage {
  const bytes = Math.round(head.files * entryBytes) + head.pageCount * PAGE_BYTES
  return { entries: Math.max(head.files, earlier.entries), bytes: Math.max(bytes, earlier.bytes) }
}

function pageSize(entries: readonly Entry[]): CacheUsage {
  return { entries: entries.length, bytes: bytesOf(entries) }
}

function decodeOrNothing(bytes: Uint8Array): Entry[] | undefined {
  try {
    return decodePage(bytes)
  } catch (error) {
    if (error instanceof WireError) return undefined
    throw error
  }
}

function equal(a: Uint8Array, b: Uint8Array): boolean {
  return Buffer.compare(a, b) === 0
}
