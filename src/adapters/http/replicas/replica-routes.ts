/**
 * Files that nodes keep for one another, and what a node does before it leaves for good.
 */
import type { FastifyRequest } from 'fastify'
import * as z from 'zod'
import type { NodeApi } from '../../../node/api/api.ts'
import {
  handOverEventSchema,
  putEventSchema,
  replicaSchema,
  replicasSchema,
  restoreBodySchema,
  restoreEventSchema
} from '../../../node/api/replica-shapes.ts'
import {
  dropParamsSchema,
  handOverBodySchema,
  homeConfirmation,
  putBodySchema,
  replicasQuerySchema
} from '../../../node/api/requests.ts'
import type { Role } from '../accounts/rights.ts'
import { type Answers, asEvents } from '../answers.ts'
import { checkHome, refuseAudience } from '../publishing.ts'
import { gives, streams } from '../route-docs.ts'
import type { Api } from '../routes.ts'

const droppedList = z.object({ replicas: z.array(replicaSchema) })

export function addReplicaRoutes(
  app: Api,
  node: NodeApi,
  answers: Answers,
  roleOf: (request: FastifyRequest) => Role
): void {
  app.get(
    '/replicas',
    {
      schema: {
        querystring: replicasQuerySchema,
        ...gives('files that other nodes keep for this one, and it for them', replicasSchema)
      }
    },
    request => node.replicas.list(request.query.cid, { isOwner: roleOf(request) === 'admin' })
  )
  app.post(
    '/replicas',
    {
      preValidation: refuseAudience,
      schema: {
        body: putBodySchema.extend(homeConfirmation),
        ...streams('shares something, and has other nodes keep copies', putEventSchema)
      }
    },
    async (request, reply) => {
      const signal = answers.signal(reply)
      const { yes, ...put } = request.body
      await checkHome({ path: put.path, yes })
      return await answers.events(reply, signal, asEvents(node.replicas.put(put, { signal })))
    }
  )
  app.post(
    '/replicas/restore',
    {
      schema: {
        body: restoreBodySchema,
        ...streams('downloads everything that this node has put from its holders', restoreEventSchema)
      }
    },
    (request, reply) => {
      const signal = answers.signal(reply)
      return answers.events(reply, signal, asEvents(node.replicas.restore(request.body, { signal })))
    }
  )
  app.delete(
    '/replicas/:target',
    {
      schema: {
        params: dropParamsSchema,
        ...gives('ends copies: of a cid, of an author, or all that are kept for others', droppedList)
      }
    },
    async request => ({ replicas: await node.replicas.drop(request.params.target) })
  )
  app.post(
    '/hand-over',
    {
      schema: {
        body: handOverBodySchema.nullish(),
        ...streams('gives others copies of what would go with this node', handOverEventSchema)
      }
    },
    (request, reply) => {
      const signal = answers.signal(reply)
      return answers.events(reply, signal, asEvents(node.replicas.handOver(request.body ?? {}, { signal })))
    }
  )
}
