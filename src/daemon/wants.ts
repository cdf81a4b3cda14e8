/**
 * Saved searches, and the downloads that they start.
 */
import { JsonWantStore } from '../adapters/files/index.ts'
import { PeerTasks } from '../node/restricted/peer-tasks.ts'
import { Wants } from '../node/search/wants.ts'
import { temporaryNode } from '../node/temporary-node.ts'
import type { CatalogParts } from './catalog.ts'
import type { Feature } from './feature.ts'
import type { NodeContext } from './node-context.ts'
import type { Restricted } from './restricted.ts'

export function createWants(
  context: NodeContext,
  catalog: CatalogParts,
  { streams, listings }: Restricted,
  fetch: (cid: string, account?: string) => Promise<void>
): Feature<'wants'> {
  const { self, inData, events, clock, random, log, onCorrupt } = context
  const matching: PeerTasks = new PeerTasks(
    async (peer, signal) => {
      if (wants.list().length === 0) return
      for await (const page of listings.pages(peer, signal)) wants.onEntries(peer, page)
    },
    err => log.debug({ err }, 'wants')
  )
  const matchAll = (): void => {
    for (const peer of streams.providers()) matching.request(peer)
  }
  const wants = new Wants({
    store: new JsonWantStore(inData('wants.json'), { onCorrupt }),
    search: (query, limit) => catalog.store.search(query, limit),
    self,
    clock,
    random,
    emit: event => events.emit(event),
    fetch: context.options.temporary ? () => Promise.reject(temporaryNode()) : fetch,
    onAdded: matchAll,
    onRestricted: match => void listings.cids.add([match.peerId], [match]),
    onError: err => log.warn({ err }, 'wants')
  })
  catalog.hooks.onEntries.push((provider, entries) => wants.onEntries(provider, entries))
  streams.onNotice(peer => matching.request(peer))
  return { api: { wants }, services: { work: [wants, matching, { start: matchAll }] } }
}
