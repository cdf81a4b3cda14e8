/**
 * What this node knows of others, their newest heads and their pages: what is wanted of them, and what neighbours are told.
 */
import { Counters } from '../base/counters.ts'
import type { PeerKey } from '../base/ports.ts'
import type { Announcement } from '../wire/announcement.ts'
import type { HeadNotice } from '../wire/catalog-message.ts'
import type { Entry } from '../wire/entry.ts'
import type { SignedHead } from '../wire/head.ts'
import { MAX_HEAD_HOPS } from '../wire/limits.ts'
import { CACHE_LIMITS, type CacheLimits } from './cache-size.ts'
import { ClockWitnesses } from './clock-witnesses.ts'
import type { PayWork } from './foreign-delta.ts'
import { ForeignPages, type PageListVerdict, type PageVerdict } from './foreign-pages.ts'
import { type HeadRefusal, type KnownHead, KnownHeads, MAX_HEADS, type ToldHead } from './known-heads.ts'
import type { PageList } from './own-catalog.ts'
import type { EntryStore } from './ports.ts'

/** Providers within so many hops are kept even when the cache is more than half full. */
export const NEAR_HOPS = 2

export type HeadVerdict =
  /** News. `changed`: entries came or went at once. `complete`: nothing needs to be pulled. `isNew`: so is the provider. */
  | { kind: 'learned'; provider: PeerKey; changed: boolean; complete: boolean; isNew: boolean }
  /** We had this very head. `changed`: by the delta. `newTeller`: one more peer can be asked for its pages. */
  | { kind: 'known'; provider: PeerKey; changed: boolean; complete: boolean; newTeller: boolean }
  | { kind: 'refused'; reason: HeadRefusal }

/** Something to pull: the list of a provider's pages while `pages` is undefined, then these pages. */
export interface Wanted {
  provider: PeerKey
  seq: number
  pages: string[] | undefined
  /** Peers that told the head, the latest first. */
  tellers: PeerKey[]
}

export interface KnownStats {
  heads: number
  /** Providers of which at least one entry is here. */
  providers: number
  entries: number
  /** Heads whose pages are not all here. */
  incomplete: number
  /** Those of which only a part is kept, since there is no room or nobody near has more. */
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
  readonly clocks = new ClockWitnesses()
  readonly #heads: KnownHeads
  readonly #pages: ForeignPages
  readonly #counts = new Counters()

  constructor({ self, store, now, limits = {}, onEntries }: KnownCatalogInit) {
    this.#heads = new KnownHeads(self, limits.maxHeads ?? MAX_HEADS, now)
    const cache = { ...CACHE_LIMITS, ...limits }
    this.#pages = new ForeignPages(
      self,
      store,
      cache,
      provider => this.#heads.get(provider)?.hops ?? Infinity,
      onEntries
    )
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

  /** A head that a peer pushed. `hops`: between that peer and the provider, as it says. */
  onHead(signed: SignedHead, hops: number, from: PeerKey, now: number): HeadVerdict {
    // Nobody else is at distance 0, so a teller that says so is at least next to it.
    const distance = from === signed.head.provider ? 1 : Math.max(hops, 1) + 1
    if (distance > MAX_HEAD_HOPS) return this.#refuse('too-far')
    this.clocks.onHead(from, signed.head.seq, now, false)
    return this.#learn({ signed, distance, from, teller: { peer: from, hops: distance - 1 } }, now)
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
    pay: PayWork = () => true
  ): HeadVerdict {
    const { provider } = signed.head
    const isAuthor = from === provider
    const distance = isAuthor ? 1 : (this.#heads.get(provider)?.hops ?? MAX_HEAD_HOPS)
    // Who passes changes on has applied them, most likely. Without changes only the author has the pages for sure.
    const hops = isAuthor ? 0 : MAX_HEAD_HOPS
    const teller = isAuthor || announcement.baseSeq > 0 ? { peer: from, hops } : undefined
    // The topic brings heads within seconds; one that is pushed may be hours old.
    this.clocks.onHead(from, signed.head.seq, now, isAuthor)
    const verdict = this.#learn({ signed, distance, from, teller }, now)
    if (verdict.kind === 'refused' || verdict.complete || announcement.baseSeq === 0) return verdict
    const delta = this.#pages.onDelta(provider, announcement, pay)
    this.#counts.add(`delta-${delta}`)
    if (delta !== 'applied') return verdict
    this.#heads.tell(provider)
    return { ...verdict, changed: true, complete: true }
  }

  /** Answer to a request for the pages of a head; `seq` is that of the head that came with it. */
  onPageList(provider: PeerKey, seq: number, hashes: readonly string[]): PageListVerdict {
    const verdict = this.#pages.onPageList(provider, seq, hashes)
    if (verdict.kind === 'reject' || verdict.kind === 'partial')
      this.#counts.add(`page-list-${verdict.reason}`)
    if (verdict.kind === 'partial' || verdict.kind === 'complete') this.#heads.tell(provider)
    return verdict
  }

  /** A page that was asked for. */
  onPage(provider: PeerKey, bytes: Uint8Array): PageVerdict {
    const verdict = this.#pages.onPage(provider, bytes)
    if (verdict.kind !== 'kept') this.#counts.add(`page-${verdict.reason}`)
    if (verdict.kind === 'partial' || (verdict.kind === 'kept' && verdict.complete))
      this.#heads.tell(provider)
    return verdict
  }

  /**
   * Keeps the pages of a provider that are here, after `asked` gave all that they have.
   *
   * @returns `unfinished`: another peer has told the head, too, so the rest stays wanted; `none`: no page is here
   */
  keepPart(provider: PeerKey, asked: readonly PeerKey[]): 'partial' | 'unfinished' | 'none' {
    const isAll = this.#heads.get(provider)?.tellers.every(({ peer }) => asked.includes(peer)) === true
    const wasKept = this.#pages.isPartial(provider)
    if (!this.#pages.keepPart(provider, isAll)) return 'none'
    // Two that keep a part each would tell one another for ever.
    if (!wasKept) this.#heads.tell(provider)
    return isAll ? 'partial' : 'unfinished'
  }

  /**
   * What to pull, near providers first. They are sorted now.
   *
   * @param skip - asked about each one when its turn comes, so it can go by what was done with those before
   */
  wanted(skip: (provider: PeerKey, tellers: readonly PeerKey[]) => boolean = () => false): Generator<Wanted> {
    const byHops = Map.groupBy(this.#pages.wanted, provider => this.#heads.get(provider)?.hops)
    const distances = Array.from({ length: MAX_HEAD_HOPS }, (_, i) => byHops.get(i + 1) ?? [])
    return this.#wantedOf(distances, skip)
  }

  /**
   * Heads to tell a neighbour that changed after `version`, and the version to ask with next time; 0 for all.
   *
   * Left out: what it told us itself, providers that we do not keep, heads whose pages are still coming in or cannot be had here,
   * since whoever is told asks for them, and heads in the second half of their life. A live provider renews long before that, and a dead one
   * would otherwise live on from newcomer to newcomer.
   *
   * @param hasForwarded - the neighbour has what the topic took on from here; but the topic does not say how far away a
   * provider is, so each is told once all the same
   */
  notices(
    neighbour: PeerKey,
    version: number,
    now: number,
    hasForwarded = false
  ): { heads: HeadNotice[]; version: number } {
    const heads: HeadNotice[] = []
    for (const [provider, known] of this.#heads) {
      if (known.version <= version || known.hops >= MAX_HEAD_HOPS || provider === neighbour) continue
      const teller = known.tellers.find(({ peer }) => peer === neighbour)
      const hasHead = teller !== undefined || (hasForwarded && known.forwarded)
      const isNearer = known.located > version && known.hops + 1 < (teller?.hops ?? MAX_HEAD_HOPS)
      if (hasHead && !isNearer) continue
      if (known.tellUntil <= now || !this.#isKept(provider, known) || this.#pages.listOf(provider) == null) {
        known.owed = true
        continue
      }
      heads.push({ envelope: known.signed.envelope, hops: known.hops })
    }
    return { heads, version: this.#heads.version }
  }

  /** It may come back from a restart, without the heads that it once told us. */
  onNeighbourLeft(neighbour: PeerKey): void {
    for (const [provider, known] of this.#heads)
      if (this.#pages.isComplete(provider))
        known.tellers = known.tellers.filter(({ peer }) => peer !== neighbour)
  }

  /** An announcement of a provider goes on by the topic, with all that is needed to be complete. */
  onForwarded(provider: PeerKey): void {
    const known = this.#heads.get(provider)
    if (known != null) known.forwarded = true
  }

  /** Grows with every change that `notices` would tell. */
  get version(): number {
    return this.#heads.version
  }

  /** Newest head and all page hashes of a provider, when its pages can be had from here, or a part of them. */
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
      entries: this.#pages.entries,
      incomplete: this.#pages.incomplete.size,
      partial: [...this.#pages.incomplete].filter(provider => this.#pages.isPartial(provider)).length,
      counts: this.#counts.toJSON()
    }
  }

  #learn(told: ToldHead, now: number): HeadVerdict {
    const { head } = told.signed
    const heard = this.#heads.hear(told, now)
    const { provider } = head
    if (heard.kind === 'refused') return this.#refuse(heard.reason)
    if (heard.kind === 'known') {
      if (told.teller !== undefined) this.#pages.onToldAgain(provider)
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
  ): Generator<Wanted> {
    for (const provider of distances.flat()) {
      const known = this.#heads.get(provider)
      if (known == null || !this.#isKept(provider, known)) continue
      const tellers = known.tellers.map(({ peer }) => peer)
      if (skip(provider, tellers)) continue
      const pages = this.#pages.missingOf(provider)
      yield { provider, seq: known.signed.head.seq, pages, tellers }
    }
  }

  /** Near ones, all while there is plenty of room, and those of which we have something: it must not grow old. */
  #isKept(provider: PeerKey, { hops }: KnownHead): boolean {
    return hops <= NEAR_HOPS || !this.#pages.isHalfFull || this.#pages.countOf(provider) > 0
  }

  #refuse(reason: HeadRefusal): HeadVerdict {
    this.#counts.add(`head-${reason}`)
    return { kind: 'refused', reason }
  }
}
