/**
 * Wires a node's numeric values and the network-wide aggregate queries over them.
 */

import { JsonValueStore } from '../../adapters/files/index.ts'
import { Ed25519Signer } from '../../adapters/libp2p/announce/statement-signer.ts'
import { Libp2pAggregateLinks } from '../../adapters/libp2p/values/aggregate-links.ts'
import { Aggregates, builtInSummary } from '../../node/features/values/aggregates.ts'
import { NamedValues } from '../../node/features/values/named-values.ts'
import { refuseSecrets } from '../../node/secrets.ts'
import type { Feature } from '../core/feature.ts'
import type { FeatureBase } from './downloads.ts'

export function createValueAggregationFeature({ context, network, shares }: FeatureBase): Feature {
  const { self, options, privateKey, dataPath, clock, random, log, onCorrupt } = context

  const values = new NamedValues({
    store: new JsonValueStore(dataPath('values.json'), { onCorrupt }),
    onChanged: () => aggregates.invalidateCache()
  })

  const { host, protocols, links: neighbours } = network
  const links =
    options.aggregate === false
      ? undefined
      : new Libp2pAggregateLinks({ host, protocols, neighbours, log: log.step })

  const aggregates = new Aggregates({
    self,
    neighbours,
    links,
    signer: new Ed25519Signer(privateKey),
    summaryOf: name => builtInSummary(name, () => shares.content.totals()) ?? values.summaryOf(name),
    clock,
    random
  })

  return {
    api: {
      values: name => values.list(name),
      addValues: (name, added) => values.add(name, added),
      removeValues: (name, removed) => values.remove(name, removed),
      aggregate(request, options) {
        refuseSecrets('name', String(request.name ?? ''))
        return aggregates.aggregate(request, options)
      }
    },
    services: { protocols: [values, links], work: [aggregates] },
    stats: () => ({ 'aggregate-streams': links?.counts.toJSON() ?? {}, aggregate: aggregates.stats() })
  }
}
