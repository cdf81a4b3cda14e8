/**
 * Selects the providers that a search inside documents queries, and counts what it cannot see. Pure.
 */
import type { PeerKey } from '../../../base/ports.ts'
import type { KnownProvider } from '../../../catalog/index.ts'
import type { ProvidersToSearch, SearchDoneEvent, SearchedProvider } from '../../../search/index.ts'
import type { TextSummary } from '../library/text-ports.ts'

/** What this node knows about the text that a search may reach. */
export interface TextCensus {
  /** Undefined if this node has no share with text for the requester. */
  own: TextSummary | undefined
  providers: readonly KnownProvider[]
  /** The peers that have restricted shares for this node, and whether some of those have text. */
  restricted: ReadonlyMap<PeerKey, boolean>
  /** The peers that are known from saved folders and member catalogs to share text, even if offline. */
  owners: ReadonlySet<PeerKey>
}

export function hasAnyText({ own, providers, restricted, owners }: TextCensus): boolean {
  return (
    own !== undefined ||
    owners.size > 0 ||
    providers.some(({ hasText }) => hasText) ||
    restricted.values().some(Boolean)
  )
}

/** Returns a share's or a provider's documents as a response reports them. */
export function listingOfText(summary: TextSummary | undefined): ProvidersToSearch['own'] {
  return { files: summary?.documents ?? 0, listing: summary?.isScanning ? 'scanning' : 'whole' }
}

/** Text is never cached, so its providers are queried as those with tags are. */
export function providersWithText(providers: readonly KnownProvider[]): KnownProvider[] {
  return providers.flatMap(each => (each.hasText ? { ...each, hasTags: true, cacheStamp: undefined } : []))
}

/**
 * Returns the owners whom a search cannot reach. One that it queries counts only once that has failed, so that
 * the text of an old copy never appears beside the current one.
 *
 * @param searched - the state of each provider, or undefined before the first result page
 */
export function unreachableOwners(
  { owners, providers, restricted }: TextCensus,
  searched: readonly SearchedProvider[] | undefined,
  isResponsive: (peer: PeerKey) => boolean
): PeerKey[] {
  const hasFailed = ({ state, answers }: SearchedProvider): boolean =>
    answers === 0 && (state === 'unreachable' || state === 'timeout')
  const reachable = new Set(
    searched
      ? searched.flatMap(each => (hasFailed(each) ? [] : each.peer))
      : providers.flatMap(({ peer, hasText }) => (hasText ? peer : []))
  )

  const isQueried = (peer: PeerKey): boolean => searched === undefined && restricted.get(peer) === true
  return [...owners].filter(peer => !reachable.has(peer) && !isQueried(peer) && !isResponsive(peer))
}

export function unseenText(
  { own, providers, restricted }: TextCensus,
  offline: ReadonlySet<PeerKey>
): Omit<NonNullable<SearchDoneEvent['documents']>, 'query'> {
  const sharing = providers.filter(({ files }) => files > 0)
  const all = new Set([...sharing.map(({ peer }) => peer), ...restricted.keys()])
  const withText = new Set(providers.flatMap(({ peer, hasText }) => (hasText ? peer : [])))

  return {
    providersWithoutText: [...all.difference(offline)].filter(
      peer => !withText.has(peer) && !restricted.get(peer)
    ).length,
    unread: providers.reduce((sum, { unreadFiles = 0 }) => sum + unreadFiles, own?.unread ?? 0)
  }
}
