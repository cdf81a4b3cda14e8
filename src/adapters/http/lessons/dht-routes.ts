/**
 * The DHT as this node sees it.
 */
import type { NodeApi } from '../../../node/api/api.ts'
import type { Answers } from '../answers.ts'
import { handlers } from '../operations.ts'

export function dhtHandlers(node: NodeApi, answers: Answers) {
  return handlers({
    'GET /dht/table': () => node.dht.table(),
    'GET /dht/ring': () => node.dht.ring(),
    'GET /dht/closest': async ({ query }, reply) => ({
      peers: await node.dht.closest(query.key, { signal: answers.signal(reply) })
    }),
    'GET /dht/providers': async ({ query }, reply) => ({
      peers: await node.dht.providers(query.cid, { signal: answers.signal(reply) })
    })
  })
}
