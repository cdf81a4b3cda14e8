/**
 * Validates hits received from other peers, keeping those that match the query and name a provider other than
 * this node.
 */
import type { PeerKey } from '../../base/ports.ts'
import { matches, type ParsedQuery } from '../../catalog/index.ts'
import type { Entry } from '../../wire/entry.ts'
import type { IndexHit } from '../../wire/index-message.ts'
import type { WireHit } from '../../wire/search-message.ts'
import type { Hit, RowProvider } from './results.ts'

export interface HitContext {
  self: PeerKey
  query: ParsedQuery
  /** The peer that sent the hits. It may be a provider itself. */
  from: PeerKey
  /** Whether the hits arrived through a flood. */
  isRelayed?: boolean
  /** Returns a peer's nickname if a more reliable source than the hit knows it. */
  nicknameOf(peer: PeerKey): string | undefined
}

/** A provider as received from a neighbour or, without `how`, from a word index server. */
type Provider = IndexHit['providers'][number] & Partial<WireHit['providers'][number]>

export interface CheckedHits {
  hits: Hit[]
  /** The number of hits that do not match the query. */
  misfits: number
  /**
   * The number of hits whose only provider is this node. They are dropped, because local state is
   * authoritative.
   */
  own: number
}

export function checkHits(
  sent: ReadonlyArray<{ entry: Entry; providers: readonly Provider[] }>,
  { self, query, from, nicknameOf, isRelayed = false }: HitContext
): CheckedHits {
  const matching = sent.filter(({ entry }) => matches(query, entry))
  const hits = matching.flatMap(({ entry, providers }) => {
    const others = providers
      .filter(({ peer }) => peer !== self)
      .map(provider => ({
        ...toRowProvider(provider, from, nicknameOf),
        // If a hit has several providers, only the sender is known to have the file at this path.
        ...((providers.length === 1 || provider.how === 'own') && { path: entry.path })
      }))
    // A relay only forwards a provider's own hit, so the hit is attributed to the provider.
    const [author] = isRelayed && providers.length === 1 && providers[0]?.how === 'own' ? others : []
    return others.length === 0 ? [] : [{ entry, providers: others, from: author?.peerId ?? from }]
  })
  return { hits, misfits: sent.length - matching.length, own: matching.length - hits.length }
}

function toRowProvider(
  { peer, nickname, how }: Provider,
  from: PeerKey,
  nicknameOf: HitContext['nicknameOf']
): RowProvider {
  return {
    peerId: peer,
    nickname: nicknameOf(peer) ?? nickname,
    how: how === undefined ? 'index' : 'known',
    confirmed: peer === from && how !== 'known'
  }
}
