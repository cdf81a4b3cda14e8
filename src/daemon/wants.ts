/**
 * Saved searches, and the downloads that they start.
 */
import { JsonWantStore } from '../adapters/files/index.ts'
import { Wants } from '../node/search/wants.ts'
import { temporaryNode } from '../node/temporary-node.ts'
import type { CatalogParts } from './catalog.ts'
import type { Feature } from './feature.ts'
import type { NodeContext } from './node-context.ts'

export function createWants(
  context: NodeContext,
  catalog: CatalogParts,
  fetch: (cid: string) => Promise<void>
): Feature<'wants'> {
  const { self, inData, events, clock, random, log, onCorrupt } = context
  const wants = new Wants({
    store: new JsonWantStore(inData('wants.json'), { onCorrupt }),
    search: (query, limit) => catalog.store.search(query, limit),
    self,
    clock,
    random,
    emit: event => events.emit(event),
    fetch: context.options.temporary ? () => Promise.reject(temporaryNode()) : fetch,
    onError: err => log.warn({ err }, 'wants')
  })
  catalog.hooks.onEntries.push((provider, entries) => wants.onEntries(provider, entries))
  return { api: { wants }, services: { work: [wants] } }
}
