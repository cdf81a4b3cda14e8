/**
 * The DHT as this node sees it.
 */
import * as z from 'zod'
import type { NodeApi } from '../../../node/api/api.ts'
import { cidQuerySchema, keyQuerySchema } from '../../../node/api/requests.ts'
import { dhtPeerSchema, dhtTableSchema, ringSchema } from '../../../node/api/shapes.ts'
import type { Answers } from '../answers.ts'
import { gives } from '../route-docs.ts'
import type { Api } from '../routes.ts'

const peerList = z.object({ peers: z.array(dhtPeerSchema) })

export function addDhtRoutes(app: Api, { dht }: NodeApi, answers: Answers): void {
  app.get('/dht/table', { schema: gives('the routing table of this node', dhtTableSchema) }, () =>
    dht.table()
  )
  app.get('/dht/ring', { schema: gives('known peers in the order of their ids', ringSchema) }, () =>
    dht.ring()
  )
  app.get(
    '/dht/closest',
    { schema: { querystring: keyQuerySchema, ...gives('asks who is nearest to a key', peerList) } },
    async (request, reply) => ({
      peers: await dht.closest(request.query.key, { signal: answers.signal(reply) })
    })
  )
  app.get(
    '/dht/providers',
    { schema: { querystring: cidQuerySchema, ...gives('asks who is said to have a cid', peerList) } },
    async (request, reply) => ({
      peers: await dht.providers(request.query.cid, { signal: answers.signal(reply) })
    })
  )
}
