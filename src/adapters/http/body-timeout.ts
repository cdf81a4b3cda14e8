/**
 * Bodies have a time to arrive whole, all but files: the limit of Node would hold for both.
 */
import type { FastifyRequest } from 'fastify'
import { REQUEST_TIMEOUT_MS } from './constants.ts'
import { rejectUnparsableRequest } from './error-responses.ts'
import type { Api } from './operations.ts'

/** @param isFree - routes that may take as long as they like */
export function limitBodies(app: Api, isFree: (request: FastifyRequest) => boolean): void {
  const timers = new WeakMap<FastifyRequest, NodeJS.Timeout>()
  const end = (request: FastifyRequest): void => clearTimeout(timers.get(request))
  app.server.headersTimeout = REQUEST_TIMEOUT_MS
  app.addHook('preParsing', (request, reply, _payload, done) => {
    if (request.method === 'GET' || isFree(request)) return done()
    const late = Object.assign(new Error('late'), { code: 'ERR_HTTP_REQUEST_TIMEOUT' })
    timers.set(
      request,
      setTimeout(() => rejectUnparsableRequest(late, request.raw.socket), REQUEST_TIMEOUT_MS).unref()
    )
    reply.raw.once('close', () => end(request))
    done()
  })
  app.addHook('preValidation', (request, _reply, done) => {
    end(request)
    done()
  })
}
