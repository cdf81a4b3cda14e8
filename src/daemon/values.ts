/**
 * Numbers that a node holds, and questions to the whole network about them.
 */

import { JsonValueStore } from '../adapters/files/index.ts'
import { Ed25519Seal } from '../adapters/libp2p/announce/statement-seal.ts'
import { AggregateLinks } from '../adapters/libp2p/values/aggregate-links.ts'
import { Aggregates, factFigure } from '../node/values/aggregates.ts'
import { Values } from '../node/values/values.ts'
import type { Feature } from './feature.ts'
import type { Network } from './network.ts'
import type { NodeContext } from './node-context.ts'
import type { Transfer } from './transfer.ts'

export function createValues(
  context: NodeContext,
  network: Network,
  { api: { shares } }: Transfer
): Feature<'values' | 'aggregates'> {
  const { self, options, privateKey, inData, clock, random, log, onCorrupt } = context
  const values = new Values({
    store: new JsonValueStore(inData('values.json'), { onCorrupt }),
    onChanged: () => aggregates.forget()
  })
  const { host, protocols, links: neighbours } = network
  const links =
    options.aggregate === false
      ? undefined
      : new AggregateLinks({ host, protocols, neighbours, log: message => log.debug(message) })
  const aggregates = new Aggregates({
    self,
    neighbours,
    links,
    seal: new Ed25519Seal(privateKey),
    figure: name => factFigure(name, () => shares.totals()) ?? values.figure(name),
    clock,
    random
  })
  return {
    api: { values, aggregates },
    services: { protocols: [values, links], work: [aggregates] },
    stats: () => ({ 'aggregate-streams': links?.counts.toJSON() ?? {}, aggregate: aggregates.stats() })
  }
}
