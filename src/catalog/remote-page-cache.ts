/**
 * The cached pages of other providers. A provider is cached completely or not at all; when the cache is full,
 * nearer providers replace farther ones.
 *
 *   uncached ──page list that fits──▶ pulling ──last page──▶ complete ──new head──▶ outdated ──page list──▶ pulling
 *      ▲                                                        ▲                      │
 *      └── too large, evicted or malformed, from any state      └── delta that fits ───┘
 *
 * The old pages stay until the new set is complete, so entries do not disappear during an update.
 */

import type { PeerKey } from '../base/ports.ts'
import { tryOrUndefined } from '../base/try-or-undefined.ts'
import { EMPTY_BASE_SEQ } from '../wire/announcement.ts'
import type { Entry } from '../wire/entry.ts'
import { WireError } from '../wire/errors.ts'
import type { Head } from '../wire/head.ts'
import { decodePage, encodePage, pageHash, pagesRoot } from '../wire/page.ts'
import { CacheAllocator, type CacheUsage, NO_USAGE } from './cache-allocator.ts'
import { type CacheLimits, estimateEntryBytes, PAGE_OVERHEAD_BYTES } from './cache-size.ts'
import { applyDeltaToPages, type ChargeWorkBudget, type Delta } from './foreign-delta.ts'
import type { EntryStore } from './ports.ts'

export type DeltaVerdict = 'applied' | 'no-base' | 'too-wide' | 'misfit' | 'over-rate' | 'no-room'

/** The result when a provider's catalog is not cached. */
interface Uncached {
  kind: 'uncached'
  reason: 'no-room' | 'malformed'
}

export type PageListVerdict =
  | { kind: 'complete' }
  /** `missing` holds the hashes of the catalog pages to pull, in page order. */
  | { kind: 'pull'; missing: string[] }
  | Uncached
  | { kind: 'reject'; reason: 'unknown-provider' | 'other-head' | 'wrong-root' }

export type PageVerdict =
  { kind: 'kept'; entries: number; complete: boolean } | Uncached | { kind: 'reject'; reason: 'unasked' }

/** The cache state of one provider. Each hash list covers all pages of a catalog head, in page order. */
interface ProviderCache {
  head: Head
  /** The last completely cached set of catalog pages. `stamp` is a serial number that identifies the set. */
  base: { seq: number; root: Uint8Array; hashes: string[]; stamp: number } | undefined
  /** The catalog page hashes of `head`, while its pages are being pulled. */
  list: string[] | undefined
  missing: Set<string>
  /** The catalog pages that are in the store. */
  pages: Map<string, CacheUsage>
  /**
   * The cache space reserved for earlier versions of the provider's catalog, whose pages may still be in the
   * store.
   */
  earlier: CacheUsage
  /**
   * The provider's mean entry size, once a page has been seen. It is retained after the pages are removed, so
   * that a catalog that does not fit is not pulled again.
   */
  entryBytes: number
  /** Whether the provider's catalog pages contradict `head`. */
  isMalformed: boolean
}

export interface RemotePageCacheInit {
  store: EntryStore
  limits: CacheLimits
  /** Returns the number of hops to a provider. */
  distanceOf(provider: PeerKey): number
  onEntries?: ((provider: PeerKey, entries: readonly Entry[]) => void) | undefined
  /** Called when a provider's pages are removed but its catalog head remains. */
  onUncached(provider: PeerKey): void
}

export class RemotePageCache {
  readonly #init: RemotePageCacheInit
  readonly #store: EntryStore
  readonly #allocator: CacheAllocator
  readonly #contents = new Map<PeerKey, ProviderCache>()
  readonly #incomplete = new Set<PeerKey>()
  #stamps = 0

  constructor(init: RemotePageCacheInit) {
    this.#init = init
    this.#store = init.store
    this.#allocator = new CacheAllocator(init.limits, init.distanceOf)
  }

  /** The providers whose newest catalog head is not completely cached. */
  get incompleteProviders(): ReadonlySet<PeerKey> {
    return this.#incomplete
  }

  /**
   * Returns the providers whose catalogs should be pulled: those that are incompletely cached, fit in the
   * cache and are not malformed.
   */
  providersToPull(): PeerKey[] {
    const fits = this.#allocator.fitPredicate()
    return [...this.#incomplete].filter(provider => {
      const content = this.#contents.get(provider) as ProviderCache
      return !content.isMalformed && fits(provider, sizeOf(content))
    })
  }

  /** The number of providers with at least one cached entry. */
  get providerCount(): number {
    return this.#contents.values().reduce((count, { pages }) => count + Number(pages.size > 0), 0)
  }

  /**
   * Handles a provider's newest catalog head. `changed` is true if cached entries were removed, because the
   * head has no entries, too many, or a wrong count.
   */
  onHead(head: Head): { changed: boolean } {
    const content = this.#contents.get(head.provider) ?? this.#createProviderCache(head)
    const before = content.pages.size
    const earlier = before > 0 ? sizeOf(content) : NO_USAGE
    Object.assign(content, { head, list: undefined, earlier, isMalformed: false })
    content.missing.clear()
    this.#incomplete.add(head.provider)
    if (head.pageCount === 0) {
      this.#clear(content)
      this.#markComplete(content, [])
    } else if (content.base != null && equal(content.base.root, head.pagesRoot)) {
      const { hashes } = content.base
      if (this.#checkPages(content, hashes, new Map()) === undefined) this.#markComplete(content, hashes)
    } else if (before === 0) this.#allocator.release(head.provider)
    else if (!this.#reserveCapacity(content)) this.#uncache(content, 'no-room')
    return { changed: content.pages.size !== before }
  }

  isComplete(provider: PeerKey): boolean {
    return this.#contents.has(provider) && !this.#incomplete.has(provider)
  }

  /**
   * Returns a serial number that changes whenever the provider's entries are replaced. Undefined if its
   * newest catalog head is not completely cached.
   */
  cacheVersionOf(provider: PeerKey): number | undefined {
    return this.#incomplete.has(provider) ? undefined : this.#contents.get(provider)?.base?.stamp
  }

  /** Applies a delta to the pages of its base, if the result matches the newest catalog head. */
  onDelta(provider: PeerKey, delta: Delta, charge: ChargeWorkBudget): DeltaVerdict {
    const content = this.#contents.get(provider)
    const base = content && basePagesOf(content, delta.baseSeq)
    if (content === undefined || base === undefined) return 'no-base'

    const changed = applyDeltaToPages(this.#store, content.head, base, delta, charge)
    if (changed.kind !== 'fits') return changed.kind
    const fresh = new Map(changed.put.map(({ hash, entries }) => [hash, entries]))
    if (this.#checkPages(content, changed.hashes, fresh) !== undefined) return 'no-room'
    this.#store.batch(() => {
      for (const [hash, entries] of fresh) this.#storePage(content, hash, entries)
      this.#markComplete(content, changed.hashes)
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
    // A provider's catalog pages are disjoint and non-empty, so their hashes must be distinct.
    if (new Set(hashes).size < hashes.length) return this.#uncache(content, 'malformed')
    const refusal = this.#checkPages(content, hashes, new Map())
    if (refusal !== undefined) return refusal
    const missing = hashes.filter(hash => !content.pages.has(hash))
    if (missing.length === 0) {
      this.#markComplete(content, [...hashes])
      return { kind: 'complete' }
    }
    this.#dropAllBut(content, [...hashes, ...(content.base?.hashes ?? [])])
    content.list = [...hashes]
    content.missing = new Set(missing)
    return { kind: 'pull', missing }
  }

  /** Handles a pulled catalog page, in its provider's encoding. */
  onPage(provider: PeerKey, bytes: Uint8Array): PageVerdict {
    const content = this.#contents.get(provider)
    const hash = pageHash(bytes)
    if (content?.list == null || !content.missing.has(hash)) return { kind: 'reject', reason: 'unasked' }
    const entries = tryOrUndefined(WireError, () => decodePage(bytes))
    // The hash is in the signed catalog page list, so the provider itself created the undecodable page.
    if (entries == null) return this.#uncache(content, 'malformed')
    const refusal = this.#checkPages(content, content.list, new Map([[hash, entries]]))
    if (refusal !== undefined) return refusal
    this.#storePage(content, hash, entries)
    content.missing.delete(hash)
    const complete = content.missing.size === 0
    if (complete) this.#markComplete(content, content.list)
    return { kind: 'kept', entries: entries.length, complete }
  }

  /** Returns all page hashes of the newest catalog head, if it is completely cached. */
  pageHashesOf(provider: PeerKey): string[] | undefined {
    return this.isComplete(provider) ? this.#contents.get(provider)?.base?.hashes : undefined
  }

  /** Returns a cached catalog page in its provider's encoding. */
  pageBytes(provider: PeerKey, hash: string): Uint8Array | undefined {
    const entries = this.#contents.has(provider) ? this.#store.page(provider, hash) : undefined
    return entries == null ? undefined : encodePage(entries)
  }

  /** Removes a provider and returns the number of entries removed. */
  drop(provider: PeerKey): number {
    const content = this.#contents.get(provider)
    if (content == null) return 0
    const entries = this.#store.count(provider)
    this.#clear(content)
    this.#contents.delete(provider)
    this.#incomplete.delete(provider)
    return entries
  }

  /** Marks all catalog pages as missing, after the store has lost its contents. */
  reset(): void {
    for (const content of this.#contents.values()) {
      this.#clear(content)
      this.onHead(content.head)
    }
  }

  #createProviderCache(head: Head): ProviderCache {
    const content: ProviderCache = {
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

  /**
   * Checks the pages of `hashes` that are cached or in `fresh` against the catalog head and the limits.
   * Returns undefined if they are accepted.
   */
  #checkPages(
    content: ProviderCache,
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
    // Pages are never empty, so each unseen catalog page has at least one entry.
    const unseen = hashes.length - seen.pages
    const { files, pageCount } = content.head
    if (hashes.length !== pageCount || (unseen > 0 ? seen.entries + unseen > files : seen.entries !== files))
      return this.#uncache(content, 'malformed')
    if (seen.entries > 0) content.entryBytes = seen.bytes / seen.entries
    return this.#reserveCapacity(content) ? undefined : this.#uncache(content, 'no-room')
  }

  /** Reserves capacity for all entries of the catalog head, evicting more distant providers if necessary. */
  #reserveCapacity(content: ProviderCache): boolean {
    const evicted = this.#allocator.reserve(content.head.provider, sizeOf(content))
    for (const provider of evicted ?? [])
      this.#uncache(this.#contents.get(provider) as ProviderCache, 'no-room')
    return evicted !== undefined
  }

  #uncache(content: ProviderCache, reason: Uncached['reason']): Uncached {
    this.#clear(content)
    content.isMalformed = reason === 'malformed'
    this.#incomplete.add(content.head.provider)
    this.#init.onUncached(content.head.provider)
    return { kind: 'uncached', reason }
  }

  #markComplete(content: ProviderCache, hashes: string[]): void {
    const { provider, seq, pagesRoot: root } = content.head
    this.#dropAllBut(content, hashes)
    const stamp = content.base?.hashes === hashes ? content.base.stamp : ++this.#stamps
    content.base = { seq, root, hashes, stamp }
    content.list = undefined
    content.missing.clear()
    content.earlier = NO_USAGE
    // Reserving cache space cannot fail here, because the complete catalog needs no more than was already
    // reserved for it.
    if (hashes.length > 0) this.#reserveCapacity(content)
    this.#incomplete.delete(provider)
  }

  #storePage(content: ProviderCache, hash: string, entries: readonly Entry[]): void {
    const { provider } = content.head
    // A delta can produce a catalog page that has just been pulled.
    if (content.pages.has(hash)) return
    this.#store.putPage(provider, hash, entries)
    this.#init.onEntries?.(provider, entries)
    content.pages.set(hash, pageSize(entries))
  }

  #clear(content: ProviderCache): void {
    if (content.pages.size > 0) this.#store.dropProvider(content.head.provider)
    this.#allocator.release(content.head.provider)
    content.pages.clear()
    content.missing.clear()
    content.list = undefined
    content.base = undefined
    content.earlier = NO_USAGE
  }

  #dropAllBut(content: ProviderCache, hashes: readonly string[]): void {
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

function sizeOf({ head, entryBytes, earlier }: ProviderCache): CacheUsage {
  const bytes = Math.round(head.files * entryBytes) + head.pageCount * PAGE_OVERHEAD_BYTES
  return { entries: Math.max(head.files, earlier.entries), bytes: Math.max(bytes, earlier.bytes) }
}

function pageSize(entries: readonly Entry[]): CacheUsage {
  return { entries: entries.length, bytes: estimateEntryBytes(entries) }
}

function equal(a: Uint8Array, b: Uint8Array): boolean {
  return Buffer.compare(a, b) === 0
}

/** Returns the hashes of the pages that a delta starts from, if the cache is in that state. */
function basePagesOf({ base, pages }: ProviderCache, baseSeq: number): readonly string[] | undefined {
  if (baseSeq === EMPTY_BASE_SEQ && pages.size === 0) return []
  return baseSeq !== 0 && base?.seq === baseSeq ? base.hashes : undefined
}
