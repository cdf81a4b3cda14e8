/**
 * Adds the hits from restricted shares to a search. They come after the public rows: no decoy has tested their senders, so they
 * must not crowd out other hits.
 */
import type { PeerKey } from '../../base/ports.ts'
import { type Offer, rank } from '../../catalog/index.ts'
import { MAX_ROW_PROVIDERS, type RowProvider } from '../../search/index.ts'
import type { SearchEvent } from '../api/api.ts'
import type { RestrictedListings } from '../restricted/restricted-listings.ts'
import type { CheckedSearch } from './search-request.ts'

export interface RestrictedHitsPorts {
  restricted: RestrictedListings
  nicknameOf(peer: PeerKey): string | undefined
}

export async function* withRestrictedHits(
  events: AsyncIterable<SearchEvent>,
  { query, options: { limit, timeoutMs } }: CheckedSearch,
  { restricted, nicknameOf }: RestrictedHitsPorts,
  signal: AbortSignal
): AsyncGenerator<SearchEvent> {
  // One more than fits shows whether the result is truncated.
  const collect = restricted.search(query, { limit: limit + 1, timeoutMs, signal })
  const shown = new Set<string>()
  for await (const event of events) {
    if (event.type !== 'done') {
      shown.add(event.cid)
      yield event
      continue
    }
    const start = performance.now()
    const { offers, isComplete } = await collect()
    signal.throwIfAborted()
    const fresh = rank(query, offers).filter(({ entry }) => !shown.has(entry.cid))
    const byCid = Map.groupBy(fresh, ({ entry }) => entry.cid)
    const rows = [...byCid.values()].slice(0, limit - event.hits).map(same => ({
      entry: (same[0] as Offer).entry,
      peers: [...new Set(same.map(({ provider }) => provider))].slice(0, MAX_ROW_PROVIDERS)
    }))
    await Promise.all(rows.map(({ entry, peers }) => restricted.cids.add(peers, [entry])))
    const elapsedMs = event.elapsedMs + Math.floor(performance.now() - start)
    let row = event.hits
    for (const { entry, peers } of rows) {
      const { modified: _, ...file } = entry
      const providers = peers.map(
        (peerId): RowProvider => ({
          peerId,
          nickname: nicknameOf(peerId) ?? '',
          how: 'known',
          confirmed: true
        })
      )
      yield { type: 'hit', row: ++row, ...file, providers, stage: 'neighbours', elapsedMs, restricted: true }
    }
    yield {
      ...event,
      hits: row,
      elapsedMs,
      truncated: event.truncated || !isComplete || rows.length < byCid.size
    }
  }
}
