/**
 * Limits the time in which a request body must arrive completely. Node's own request timeout is not used,
 * because it cannot exempt file uploads.
 */
import type { FastifyRequest } from 'fastify'
import { REQUEST_TIMEOUT_MS } from './constants.ts'
import { rejectUnparsableRequest } from './error-responses.ts'
import type { Api } from './operations.ts'

/** @param isExempt - whether a request's route has no time limit */
export function addBodyTimeout(app: Api, isExempt: (request: FastifyRequest) => boolean): void {
  const timers = new WeakMap<FastifyRequest, NodeJS.Timeout>()
  const end = (request: FastifyRequest): void => clearTimeout(timers.get(request))
  app.server.headersTimeout = REQUEST_TIMEOUT_MS
  app.addHook('preParsing', (request, reply, _payload, done) => {
    if (request.method === 'GET' || isExempt(request)) return done()
    const timeoutError = Object.assign(new Error('late'), { code: 'ERR_HTTP_REQUEST_TIMEOUT' })
    timers.set(
      request,
      setTimeout(() => rejectUnparsableRequest(timeoutError, request.raw.socket), REQUEST_TIMEOUT_MS).unref()
    )
    reply.raw.once('close', () => end(request))
    done()
  })
  app.addHook('preValidation', (request, _reply, done) => {
    end(request)
    done()
  })
}
