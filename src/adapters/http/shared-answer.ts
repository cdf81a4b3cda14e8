import { setImmediate } from 'node:timers/promises'
import type { FastifyReply } from 'fastify'

/** A handler that computes and serialises its answer once for all requests that arrive in one turn of the event loop. */
export function sharedAnswer(
  compute: () => object
): (request: unknown, reply: FastifyReply) => Promise<never> {
  let next: Promise<string> | undefined
  return (_request, reply) => {
    next ??= setImmediate().then(() => {
      next = undefined
      return JSON.stringify(compute())
    })
    reply.type('application/json; charset=utf-8')
    // Fastify sends a text as it is, whatever the schema of the route says.
    return next as Promise<never>
  }
}
