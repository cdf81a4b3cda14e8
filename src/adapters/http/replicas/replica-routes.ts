/**
 * Replicas, and the hand-over before a node leaves.
 */
import type { FastifyRequest } from 'fastify'
import type { Role } from '../../../node/api/account-shapes.ts'
import type { NodeApi } from '../../../node/api/api.ts'
import type { Answers } from '../answers.ts'
import { handlers } from '../operations.ts'
import { checkHome } from '../publishing.ts'

export function replicaHandlers(node: NodeApi, answers: Answers, roleOf: (request: FastifyRequest) => Role) {
  return handlers({
    'GET /replicas': request =>
      node.replicas.list(request.query.cid, { isOwner: roleOf(request) === 'admin' }),
    'POST /replicas': ({ body: { yes, ...put } }, reply) =>
      answers.stream(reply, async function* (signal) {
        await checkHome({ path: put.path, yes })
        yield* node.replicas.put(put, { signal })
      }),
    'POST /replicas/restore': ({ body }, reply) =>
      answers.stream(reply, signal => node.replicas.restore(body, { signal })),
    'DELETE /replicas/:target': async ({ params }) => ({ replicas: await node.replicas.drop(params.target) }),
    'POST /hand-over': ({ body }, reply) =>
      answers.stream(reply, signal => node.replicas.handOver(body ?? {}, { signal }))
  })
}
