/**
 * Whose files a search has examined, and why not the others. It lasts over all pages of the search. Pure.
 *
 *   cached ──the cache is read to its end, unchanged──▶ covered
 *     │ changed                                            ▲
 *     ▼                                                    │
 *   open ──────────an answer without a cursor──────────────┘      open ──▶ the reason of a gap
 */
import type { PeerKey } from '../../base/ports.ts'
import type { KnownProvider } from '../../catalog/index.ts'
import type { FoundPage } from '../../wire/library-message.ts'
import type { ListingState } from '../../wire/listing.ts'
import { MAX_GAP_PEERS } from '../constants.ts'
import { GAP_REASONS, type GapReason } from '../gap-reasons.ts'

export interface Gap {
  reason: GapReason
  /** Providers that it affects; 0 if only unknown ones may. */
  count: number
  /** The first of them. */
  peers: Array<{ peerId: PeerKey; nickname: string }>
}

/** This node counts as a provider if it shares anything. Restricted files are not counted. */
export interface CoverageTotals {
  providers: number
  covered: number
  files: number
  filesCovered: number
}

/** Everybody whom a search must cover, as far as this node knows. */
export interface Census {
  own: { files: number; listing: ListingState }
  providers: readonly KnownProvider[]
  /** The first exchange of heads is unfinished. */
  isJoining: boolean
  /** There are so many providers that neighbours may have dropped the heads of others. */
  hasHorizon: boolean
}

/** The public files of a provider, or those that it restricts to this node. */
export interface SearchedProvider extends Omit<KnownProvider, 'listing'> {
  readonly isRestricted: boolean
  state: 'cached' | 'open' | 'covered' | GapReason
  /** Where its next answer starts. */
  cursor?: string | undefined
  /** Its answers so far. */
  answers: number
  /** Why its last request brought no answer. Each page tries it again, after the others. */
  setback?: 'busy' | 'timeout' | undefined
  hasMatches: boolean
  /** It has files that it could not search. */
  isUnlisted: boolean
  /** A flood has brought its receipt. */
  answersFloods: boolean
  /** It could not be dialled. */
  isUndialable: boolean
}

/** Searching the cache again, after it has changed, is cheaper than asking; but it may never stop changing. */
const MAX_RESCANS = 2
/** Answers after which a provider that keeps sending cursors is given up: two million files in the smallest steps. */
const MAX_ANSWERS = 40_000

export class CoverageTracker {
  #public = new Map<PeerKey, SearchedProvider>()
  #restricted = new Map<PeerKey, SearchedProvider>()
  #rescans = 0

  all(): SearchedProvider[] {
    return [...this.#public.values(), ...this.#restricted.values()]
  }

  /** Those that are neither covered nor left to the cache. */
  uncovered(): SearchedProvider[] {
    return this.all().filter(({ state }) => state !== 'covered' && state !== 'cached')
  }

  get(peer: PeerKey): SearchedProvider | undefined {
    return this.#public.get(peer)
  }

  /** Public providers, this node included. */
  get size(): number {
    return this.#public.size
  }

  /** Adds the providers that are new. `usesCache`: the cache is about to be read from its start. */
  add(providers: readonly KnownProvider[], usesCache = false): void {
    for (const { listing, ...provider } of providers) {
      const known = this.#public.get(provider.peer)
      if (known?.state === 'covered' || (known !== undefined && !usesCache)) continue
      const source = known ?? sourceOf(provider, false)
      this.#public.set(provider.peer, source)
      // The cache of a provider that is scanning lacks entries that the provider itself can find.
      if (usesCache && provider.cacheStamp !== undefined && listing !== 'scanning')
        Object.assign(source, provider, { state: 'cached', isUnlisted: listing !== 'whole' })
    }
  }

  /** A provider without a known head. */
  addUnknown(peer: PeerKey, nickname: string, isRestricted = false): SearchedProvider {
    const sources = isRestricted ? this.#restricted : this.#public
    const provider = {
      peer,
      nickname,
      seq: 0,
      files: 0,
      isReleased: false,
      hops: 1,
      via: peer,
      cacheStamp: undefined
    }
    const source = sources.get(peer) ?? sourceOf(provider, isRestricted)
    sources.set(peer, source)
    return source
  }

  delete({ peer, isRestricted }: SearchedProvider): void {
    ;(isRestricted ? this.#restricted : this.#public).delete(peer)
  }

  /** The cache was read to its end. A provider whose entries were replaced meanwhile may have been missed. */
  onCacheRead(providers: readonly KnownProvider[]): void {
    const stamps = new Map(providers.map(({ peer, cacheStamp }) => [peer, cacheStamp]))
    for (const source of this.#public.values()) {
      if (source.state !== 'cached') continue
      if (!stamps.has(source.peer)) this.delete(source)
      else source.state = stamps.get(source.peer) === source.cacheStamp ? 'covered' : 'open'
    }
  }

  /** Whether reading the cache again would cover further providers. If so, they are left to it. */
  beginRescan(providers: readonly KnownProvider[]): boolean {
    const cached = providers.filter(
      ({ peer, cacheStamp, listing }) =>
        cacheStamp !== undefined && listing !== 'scanning' && this.#public.get(peer)?.state !== 'covered'
    )
    if (cached.length === 0 || this.#rescans === MAX_RESCANS) return false
    this.#rescans++
    this.add(cached, true)
    return true
  }

  /** Its matches were not shown, so the next page asks it again. */
  reopen(source: SearchedProvider): void {
    Object.assign(source, { state: 'open', answers: 0, cursor: undefined, hasMatches: true })
  }

  /** A provider's own answer has arrived whole. */
  onAnswer(source: SearchedProvider, { cursor, listing, files }: Omit<FoundPage, 'entries'>): void {
    source.answers++
    source.setback = undefined
    source.cursor = cursor
    source.files = files
    source.isUnlisted ||= listing !== 'whole'
    source.state = cursor === undefined ? 'covered' : source.answers < MAX_ANSWERS ? 'open' : 'unlisted'
  }

  /**
   * @param pending - senders of hits that are not shown yet
   * @param unknown - reasons that hold for providers that this node may not know of
   */
  report(
    pending: Iterable<PeerKey>,
    unknown: readonly GapReason[]
  ): { coverage: CoverageTotals; gaps: Gap[] } {
    const byReason = new Map(unknown.map(reason => [reason, new Map<PeerKey, string>()]))
    const note = (reason: GapReason, peer: PeerKey, nickname: string): void =>
      void byReason.set(reason, (byReason.get(reason) ?? new Map()).set(peer, nickname))
    const isCovered = new Map<PeerKey, boolean>()
    const coverage = { providers: 0, covered: 0, files: 0, filesCovered: 0 }
    for (const { peer, nickname, files, state, isUnlisted, isRestricted } of this.all()) {
      const isGone = state === 'timeout' && this.#public.get(peer)?.state === 'unreachable'
      if (state !== 'covered' && !isGone)
        note(state === 'open' || state === 'cached' ? 'more' : state, peer, nickname)
      if (isUnlisted) note('unlisted', peer, nickname)
      if (files > 0 || isRestricted || isUnlisted || state !== 'covered')
        isCovered.set(peer, state === 'covered' && !isUnlisted && isCovered.get(peer) !== false)
      coverage.files += files
      if (state === 'covered') coverage.filesCovered += files
    }
    for (const peer of pending)
      note('more', peer, (this.#public.get(peer) ?? this.#restricted.get(peer))?.nickname ?? '')
    coverage.providers = isCovered.size
    coverage.covered = isCovered.values().reduce((sum, covered) => sum + Number(covered), 0)
    return { coverage, gaps: gapsOf(byReason) }
  }

  copy(): CoverageTracker {
    const copy = new CoverageTracker()
    const copyOf = (sources: Map<PeerKey, SearchedProvider>): Map<PeerKey, SearchedProvider> =>
      new Map(sources.entries().map(([peer, source]) => [peer, { ...source }]))
    copy.#public = copyOf(this.#public)
    copy.#restricted = copyOf(this.#restricted)
    copy.#rescans = this.#rescans
    return copy
  }
}

/** @param byReason - the nickname of each provider that a reason affects */
export function gapsOf(byReason: ReadonlyMap<GapReason, ReadonlyMap<PeerKey, string>>): Gap[] {
  return GAP_REASONS.flatMap(reason => {
    const peers = byReason.get(reason)
    if (peers === undefined) return []
    const named = [...peers.entries().take(MAX_GAP_PEERS)].map(([peerId, nickname]) => ({ peerId, nickname }))
    return { reason, count: peers.size, peers: named }
  })
}

function sourceOf(provider: Omit<KnownProvider, 'listing'>, isRestricted: boolean): SearchedProvider {
  const flags = { hasMatches: false, isUnlisted: false, answersFloods: false, isUndialable: false }
  return { ...provider, isRestricted, state: 'open', answers: 0, ...flags }
}
