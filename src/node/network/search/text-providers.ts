/**
 * Selects the providers that a search inside documents queries, and counts what it cannot see. Pure.
 */
import type { PeerKey } from '../../../base/ports.ts'
import type { KnownProvider } from '../../../catalog/index.ts'
import type { ProvidersToSearch, SearchDoneEvent } from '../../../search/index.ts'
import type { TextSummary } from '../library/text-ports.ts'

/** What this node knows about the text that a search may reach. */
export interface TextCensus {
  /** Undefined if this node has no share with text for the requester. */
  own: TextSummary | undefined
  providers: readonly KnownProvider[]
  /** The peers that have restricted shares for this node, and whether some of those have text. */
  restricted: ReadonlyMap<PeerKey, boolean>
}

export function hasAnyText({ own, providers, restricted }: TextCensus): boolean {
  return own !== undefined || providers.some(({ hasText }) => hasText) || restricted.values().some(Boolean)
}

/** Returns a share's or a provider's documents as a response reports them. */
export function listingOfText(summary: TextSummary | undefined): ProvidersToSearch['own'] {
  return { files: summary?.documents ?? 0, listing: summary?.isScanning ? 'scanning' : 'whole' }
}

/** Text is never cached, so its providers are queried as those with tags are. */
export function providersWithText(providers: readonly KnownProvider[]): KnownProvider[] {
  return providers.flatMap(each => (each.hasText ? { ...each, hasTags: true, cacheStamp: undefined } : []))
}

export function unseenText({
  own,
  providers,
  restricted
}: TextCensus): Omit<NonNullable<SearchDoneEvent['documents']>, 'query'> {
  const sharing = providers.filter(({ files }) => files > 0)
  const all = new Set([...sharing.map(({ peer }) => peer), ...restricted.keys()])
  const withText = new Set(providers.flatMap(({ peer, hasText }) => (hasText ? peer : [])))

  return {
    providersWithoutText: [...all].filter(peer => !withText.has(peer) && !restricted.get(peer)).length,
    unread: providers.reduce((sum, { unreadFiles = 0 }) => sum + unreadFiles, own?.unread ?? 0)
  }
}
