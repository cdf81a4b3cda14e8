/**
 * Hits as other peers sent them, turned into those that a search works with: they fit the query and name somebody else.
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
  /** They came by a flood. */
  isRelayed?: boolean
  /** Nickname of a peer, when it is known better than from the hit. */
  nicknameOf(peer: PeerKey): string | undefined
}

/** As a neighbour sends it, or without `how` as a holder of the word index does. */
type Provider = IndexHit['providers'][number] & Partial<WireHit['providers'][number]>

export interface CheckedHits {
  hits: Hit[]
  /** How many do not fit the query. */
  misfits: number
  /** How many name nobody but ourselves: we know better what we have. */
  own: number
}

export function checkHits(
  sent: ReadonlyArray<{ entry: Entry; providers: readonly Provider[] }>,
  { self, query, from, nicknameOf, isRelayed = false }: HitContext
): CheckedHits {
  const fitting = sent.filter(({ entry }) => matches(query, entry))
  const hits = fitting.flatMap(({ entry, providers }) => {
    const others = providers
      .filter(({ peer }) => peer !== self)
      .map(provider => ({
        ...toRowProvider(provider, from, nicknameOf),
        // Of several providers, only the sender is known to have it at this path.
        ...((providers.length === 1 || provider.how === 'own') && { path: entry.path })
      }))
    // A relay only carries what a provider says of itself.
    const [author] = isRelayed && providers.length === 1 && providers[0]?.how === 'own' ? others : []
    return others.length === 0 ? [] : [{ entry, providers: others, from: author?.peerId ?? from }]
  })
  return { hits, misfits: sent.length - fitting.length, own: fitting.length - hits.length }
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
