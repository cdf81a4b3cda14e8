/**
 * What this node knows of others, their newest heads and their pages: what is wanted of them, and what neighbours are told.
 */
import { Counters } from '../base/counters.ts'
import type { PeerKey } from '../base/ports.ts'
import { roundRobin } from '../base/round-robin.ts'
import type { Announcement } from '../wire/announcement.ts'
import type { HeadNotice } from '../wire/catalog-message.ts'
import type { Entry } from '../wire/entry.ts'
import type { Head, SignedHead } from '../wire/head.ts'
import { MAX_HEAD_HOPS } from '../wire/limits.ts'
import type { ListingState } from '../wire/listing.ts'
import { CACHE_LIMITS, type CacheLimits } from './cache-size.ts'
import { ClockSkewEstimate } from './clock-skew-estimate.ts'
import type { ChargeWork } from './foreign-delta.ts'
import { ForeignPages, type PageListVerdict, type PageVerdict } from './foreign-pages.ts'
import { type HeadRefusal, type KnownHead, KnownHeads, MAX_HEADS, type ReceivedHead } from './known-heads.ts'
import type { PageList } from './own-catalog.ts'
import type { EntryStore } from './ports.ts'

/** A provider that offers something, or is about to, according to its newest head. */
export interface KnownProvider {
  peer: PeerKey
  nickname: string
  seq: number
  /** Without folders, if the head counts those. */
  files: number
  listing: ListingState
  /** It neither serves the library protocol nor signs receipts. */
  isReleased: boolean
  hops: number
  /** The neighbour that first told of it. */
  via: PeerKey
  /** Changes whenever its entries are replaced in the cache. Undefined: its newest head is not wholly cached. */
  cacheStamp: number | undefined
  hasTags?: true | undefined
}

/** The provider as a query that depends on tags sees it: they are never cached. */
export function withTaggedUncached(provider: KnownProvider): KnownProvider {
  return provider.hasTags ? { ...provider, cacheStamp: undefined } : provider
}

export type HeadVerdict =
  /** News. `changed`: entries came or went at once. `complete`: nothing needs to be pulled. `isNew`: so is the provider. */
  | { kind: 'learned'; provider: PeerKey; changed: boolean; complete: boolean; isNew: boolean }
  /** We had this very head. `changed`: by the delta. `newTeller`: one more peer can be asked for its pages. */
  | { kind: 'known'; provider: PeerKey; changed: boolean; complete: boolean; newTeller: boolean }
  | { kind: 'refused'; reason: HeadRefusal }

/** Something to pull: the list of a provider's pages while `pages` is undefined, then these pages. */
export interface PendingPull {
  provider: PeerKey
  seq: number
  pages: string[] | undefined
  /** Peers that offered the pages, the latest first. */
  tellers: PeerKey[]
}

export interface KnownStats {
  heads: number
  /** Providers of which at least one entry is here. */
  providers: number
  entries: number
  /** Heads whose pages are not all here. */
  incomplete: number
  /** Those that stay uncached, since there is no room or no neighbour has their pages. */
  partial: number
  /** Why heads, deltas and pages were refused, and how often. */
  counts: Record<string, number>
}

export interface KnownCatalogInit {
  self: PeerKey
  store: EntryStore
  /** ms since the epoch. */
  now: number
  limits?: Partial<CacheLimits & { maxHeads: number }>
  /** Entries of a page that was learned; most of them may have been known with an earlier page. */
  onEntries?: ((provider: PeerKey, entries: readonly Entry[]) => void) | undefined
}

export class KnownCatalog {
  /** What neighbours say about the clock of this machine. */
  readonly clocks = new ClockSkewEstimate()
  readonly #heads: KnownHeads
  readonly #pages: ForeignPages
  readonly #store: EntryStore
  readonly #maxUncachedHeads: number
  readonly #counts = new Counters()
  /** The providers whose heads are forwarded without pages, as of a version of the heads. */
  #pageless = { version: -1, heads: 0, chosen: new Set<PeerKey>(), leftOut: new Set<PeerKey>() }

  constructor({ self, store, now, limits = {}, onEntries }: KnownCatalogInit) {
    this.#heads = new KnownHeads(self, limits.maxHeads ?? MAX_HEADS, now)
    const cache = { ...CACHE_LIMITS, ...limits }
    this.#store = store
    this.#maxUncachedHeads = cache.maxUncachedHeads
    this.#pages = new ForeignPages({
      store,
      limits: cache,
      distanceOf: provider => this.#heads.get(provider)?.hops ?? Infinity,
      onEntries,
      onUncached: provider => this.#heads.tell(provider)
    })
  }

  /** The newest head of a provider. */
  head(provider: PeerKey): SignedHead | undefined {
    return this.#heads.get(provider)?.signed
  }

  providers(): PeerKey[] {
    return Array.from(this.#heads, ([provider]) => provider)
  }

  /** Links to a provider. */
  hops(provider: PeerKey): number | undefined {
    return this.#heads.get(provider)?.hops
  }

  /** Every provider that a search must cover. */
  census(): KnownProvider[] {
    const providers: KnownProvider[] = []
    for (const [peer, { signed, hops, introducedBy }] of this.#heads) {
      const { nickname, seq, files, folders, hasTags, listing = 'whole' } = signed.head
      if (isEmpty(signed.head)) continue
      providers.push({
        peer,
        nickname,
        seq,
        files: Math.max(0, files - (folders ?? 0)),
        listing,
        isReleased: folders === undefined,
        hops,
        via: introducedBy,
        cacheStamp: this.#pages.stampOf(peer),
        ...(hasTags && { hasTags })
      })
    }
    return providers
  }

  /** A head that a peer pushed. `hops`: between that peer and the provider, as it says. */
  onHead(
    signed: SignedHead,
    hops: number,
    from: PeerKey,
    now: number,
    noPages = false,
    ageS = 0
  ): HeadVerdict {
    // Nobody else is at distance 0, so a teller that says so is at least next to it.
    const told = from === signed.head.provider ? 1 : Math.max(hops, 1) + 1
    if (told > MAX_HEAD_HOPS && !noPages) return this.#refuse('too-far')
    // A head without pages travels any distance, and its count of hops stops at the maximum.
    const distance = told > MAX_HEAD_HOPS ? (this.hops(signed.head.provider) ?? MAX_HEAD_HOPS) : told
    this.clocks.onHead(from, signed.head.seq, now, false)
    return this.#learn(
      { signed, distance, from, ageS, teller: { peer: from, hops: told - 1, hasPages: !noPages } },
      now
    )
  }

  /**
   * An announcement on the topic. `from`: the neighbour it came from, not its author.
   *
   * @param pay - for applying its changes; what is not paid for is left to a pull
   */
  onAnnouncement(
    signed: SignedHead,
    announcement: Announcement,
    from: PeerKey,
    now: number,
    pay: ChargeWork = () => true
  ): HeadVerdict {
    const { provider } = signed.head
    const isAuthor = from === provider
    const known = this.#heads.get(provider)
    const distance = isAuthor ? 1 : (known?.hops ?? MAX_HEAD_HOPS)
    // Who passes changes on has applied them, most likely. Without changes only the author has the pages for sure.
    const hops = isAuthor ? 0 : MAX_HEAD_HOPS
    const hasOffered =
      known?.signed.head.seq === signed.head.seq &&
      known.tellers.some(({ peer, hasPages }) => peer === from && hasPages)
    const teller = { peer: from, hops, hasPages: isAuthor || announcement.baseSeq > 0 || hasOffered }
    // The topic brings heads within seconds; one that is pushed may be hours old.
    this.clocks.onHead(from, signed.head.seq, now, isAuthor)
    const verdict = this.#learn({ signed, distance, from, teller }, now)
    if (verdict.kind === 'refused' || verdict.complete || announcement.baseSeq === 0) return verdict
    const delta = this.#pages.onDelta(provider, announcement, pay)
    this.#counts.add(`delta-${delta}`)
    if (delta === 'no-room') return { ...verdict, changed: true }
    if (delta !== 'applied') return verdict
    this.#heads.tell(provider)
    return { ...verdict, changed: true, complete: true }
  }

  /** Answer to a request for the pages of a head; `seq` is that of the head that came with it. */
  onPageList(provider: PeerKey, seq: number, hashes: readonly string[]): PageListVerdict {
    const verdict = this.#pages.onPageList(provider, seq, hashes)
    if (verdict.kind === 'reject' || verdict.kind === 'uncached')
      this.#counts.add(`page-list-${verdict.reason}`)
    if (verdict.kind === 'complete') this.#heads.tell(provider)
    return verdict
  }

  /** A page that was asked for. */
  onPage(provider: PeerKey, bytes: Uint8Array): PageVerdict {
    const verdict = this.#pages.onPage(provider, bytes)
    if (verdict.kind !== 'kept') this.#counts.add(`page-${verdict.reason}`)
    if (verdict.kind === 'kept' && verdict.complete) this.#heads.tell(provider)
    return verdict
  }

  /**
   * What to pull, near providers first. They are sorted now.
   *
   * @param skip - asked about each one when its turn comes, so it can go by what was done with those before
   */
  wanted(
    skip: (provider: PeerKey, tellers: readonly PeerKey[]) => boolean = () => false
  ): Generator<PendingPull> {
    const byHops = Map.groupBy(this.#pages.wanted(), provider => this.#heads.get(provider)?.hops)
    const distances = Array.from({ length: MAX_HEAD_HOPS }, (_, i) => byHops.get(i + 1) ?? [])
    return this.#wantedOf(distances, skip)
  }

  /**
   * Heads to tell a neighbour that changed after `version`, and the version to ask with next time; 0 for all.
   *
   * Left out: what it told us itself, and heads in the second half of their life. A live provider renews long before that, and a
   * dead one would otherwise live on from newcomer to newcomer. A released neighbour would ask for the pages of every head, so it
   * receives only the heads whose pages are cached here.
   *
   * @param about.hasForwarded - the neighbour has what the topic took on from here; but the topic does not say how far away a
   * provider is, so each is told once all the same
   */
  notices(
    neighbour: PeerKey,
    version: number,
    now: number,
    about: { hasForwarded?: boolean; hasLibrary?: boolean } = {}
  ): { heads: HeadNotice[]; version: number } {
    const pageless = about.hasLibrary === true ? this.#choosePageless() : undefined
    const heads: HeadNotice[] = []
    for (const [provider, known] of this.#heads) {
      if (known.version <= version || provider === neighbour) continue
      const hasPages = this.#canServe(provider, known)
      const teller = known.tellers.find(({ peer }) => peer === neighbour)
      const hasHead =
        (teller !== undefined && (teller.hasPages || !hasPages)) ||
        (about.hasForwarded === true && known.forwarded)
      const isNearer = known.located > version && known.hops + 1 < (teller?.hops ?? MAX_HEAD_HOPS)
      if (hasHead && !isNearer) continue
      if (known.tellUntil <= now || !(hasPages || pageless?.has(provider))) known.owed = true
      else
        heads.push({
          envelope: known.signed.envelope,
          hops: known.hops,
          ...(!hasPages && { noPages: true }),
          ...ageOf(known, now)
        })
    }
    return { heads, version: this.#heads.version }
  }

  /** It may come back from a restart, without the heads that it once told us. */
  onNeighbourLeft(neighbour: PeerKey): void {
    for (const [, known] of this.#heads)
      known.tellers = known.tellers.filter(({ peer }) => peer !== neighbour)
  }

  /** A provider's announcement was forwarded on the pubsub topic. */
  onForwarded(provider: PeerKey): void {
    const known = this.#heads.get(provider)
    if (known != null) known.forwarded = true
  }

  /** Grows with every change that `notices` would tell. */
  get version(): number {
    return this.#heads.version
  }

  /** Newest head and all page hashes of a provider, when it is cached. */
  pageList(provider: PeerKey): PageList | undefined {
    const envelope = this.#heads.get(provider)?.signed.envelope
    const hashes = this.#pages.listOf(provider)
    return envelope == null || hashes == null ? undefined : { envelope, hashes }
  }

  pageBytes(provider: PeerKey, hash: string): Uint8Array | undefined {
    return this.#pages.pageBytes(provider, hash)
  }

  /** Forgets providers whose head was not renewed in time; returns those whose entries went. */
  expire(now: number): PeerKey[] {
    return this.#heads.expired(now).filter(provider => this.drop(provider, now) > 0)
  }

  /** The clock was set, or this node slept: what `KnownHeads` does then. */
  onClockStep(stepMs: number): void {
    this.#heads.onClockStep(stepMs)
  }

  /** Somebody's head was made at a time that this clock takes for now: it cannot be far wrong. */
  confirmsClock(now: number): boolean {
    return this.#heads.confirmsClock(now)
  }

  /** The store lost everything: what was known is wanted again. */
  reset(): void {
    this.#pages.reset()
  }

  /**
   * Forgets a provider until it publishes a later head, and returns the number of removed entries.
   *
   * @param mayReturn - also accept the same head if it arrives again
   */
  drop(provider: PeerKey, now: number, mayReturn = false): number {
    this.#heads.drop(provider, now, mayReturn)
    return this.#pages.drop(provider)
  }

  /** No head that we know of has pages that are not here. */
  isComplete(): boolean {
    return this.#pages.incomplete.size === 0
  }

  /** All pages of a provider's newest head are here. */
  hasAllOf(provider: PeerKey): boolean {
    return this.#pages.isComplete(provider)
  }

  stats(): KnownStats {
    return {
      heads: this.#heads.size,
      providers: this.#pages.providers,
      entries: this.#store.count(),
      incomplete: this.#pages.incomplete.size,
      partial: this.#pages.incomplete.size - [...this.wanted()].length,
      counts: this.#counts.toJSON()
    }
  }

  #learn(told: ReceivedHead, now: number): HeadVerdict {
    const { head } = told.signed
    const heard = this.#heads.hear(told, now)
    const { provider } = head
    if (heard.kind === 'refused') return this.#refuse(heard.reason)
    if (heard.kind === 'known') {
      const complete = this.#pages.isComplete(provider)
      return { ...heard, provider, changed: false, complete }
    }
    if (heard.evicted !== undefined) this.#pages.drop(heard.evicted)
    const { changed } = this.#pages.onHead(head)
    const complete = this.#pages.isComplete(provider)
    return { kind: 'learned', provider, changed, complete, isNew: heard.isNew }
  }

  *#wantedOf(
    distances: PeerKey[][],
    skip: (provider: PeerKey, tellers: readonly PeerKey[]) => boolean
  ): Generator<PendingPull> {
    for (const provider of distances.flat()) {
      const known = this.#heads.get(provider)
      if (known == null) continue
      const tellers = known.tellers.flatMap(({ peer, hasPages }) => (hasPages ? peer : []))
      if (tellers.length === 0 || skip(provider, tellers)) continue
      const pages = this.#pages.missingOf(provider)
      yield { provider, seq: known.signed.head.seq, pages, tellers }
    }
  }

  #canServe(provider: PeerKey, { hops }: KnownHead): boolean {
    return hops < MAX_HEAD_HOPS && this.#pages.isComplete(provider)
  }

  /** The largest providers whose pages cannot be served. File counts are claims, so the neighbours that told of them take turns. */
  #choosePageless(): ReadonlySet<PeerKey> {
    const before = this.#pageless
    if (before.version === this.#heads.version && before.heads === this.#heads.size) return before.chosen
    const largestFirst = [...this.#heads]
      .filter(([provider, known]) => !this.#canServe(provider, known))
      .sort(([, a], [, b]) => b.signed.head.files - a.signed.head.files)
    const ranked = Array.from(roundRobin(largestFirst, ([, { introducedBy }]) => introducedBy))
      // Receivers do not count empty heads, so they could not tell that one has displaced a provider.
      .sort(([, a], [, b]) => Number(isEmpty(a.signed.head)) - Number(isEmpty(b.signed.head)))
      .map(([provider]) => provider)
    const chosen = new Set(ranked.slice(0, this.#maxUncachedHeads))
    for (const provider of chosen) if (before.leftOut.has(provider)) this.#heads.tell(provider)
    const leftOut = new Set(ranked.slice(this.#maxUncachedHeads))
    this.#pageless = { version: this.#heads.version, heads: this.#heads.size, chosen, leftOut }
    return chosen
  }

  #refuse(reason: HeadRefusal): HeadVerdict {
    this.#counts.add(`head-${reason}`)
    return { kind: 'refused', reason }
  }
}

/** Its provider offers nothing, and is not about to. */
function isEmpty({ files, listing = 'whole' }: Head): boolean {
  return files === 0 && listing === 'whole'
}

function ageOf({ signed, expiresAt }: KnownHead, now: number): Pick<HeadNotice, 'ageS'> {
  const ageS = signed.head.ttlS - Math.ceil((expiresAt - now) / 1_000)
  return ageS > 0 ? { ageS } : {}
}
