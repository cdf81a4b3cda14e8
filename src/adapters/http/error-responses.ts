/**
 * Sends error responses, including those to requests that reach no route.
 */
import type { Socket } from 'node:net'
import type { FastifyReply, FastifyRequest } from 'fastify'
import type { z } from 'zod'
import { REQUEST_TIMEOUT_MS } from './constants.ts'
import { type ErrorBody, errorBody, type problemSchema, STATUS_BY_CODE } from './errors.ts'

/**
 * Loads `node:http` without `import`, which would also load the `fetch` implementation and slow down every
 * start.
 */
const { STATUS_CODES } = process.getBuiltinModule('node:http')

/**
 * This content type is sent only to clients that accept it explicitly, because other clients expect
 * `application/json`.
 */
const PROBLEM_TYPE = 'application/problem+json'

/** @param onError - called with unexpected errors, which indicate bugs */
export function sendError(
  error: unknown,
  request: FastifyRequest,
  reply: FastifyReply,
  onError?: (error: unknown) => void
): FastifyReply {
  const body = errorBody(error, request)
  const hasClientLeft = reply.raw.destroyed && Error.isError(error) && error.name === 'AbortError'
  if (hasClientLeft) request.log.debug({ err: error }, 'the client cancelled its request')
  else if (body.code === 'unexpected') onError?.(error)
  if (body.code === 'not-authorised') reply.header('www-authenticate', 'Bearer')
  const status = STATUS_BY_CODE[body.code]
  if (request.headers.accept?.includes(PROBLEM_TYPE)) reply.type(PROBLEM_TYPE)
  return reply.code(status).send(asProblem(body, status))
}

/** Sends an error response to a request that Node could not parse, and closes the socket. */
export function rejectUnparsableRequest(error: Error & { code?: string }, socket: Socket): void {
  if (socket.writable && error.code !== 'ECONNRESET') {
    const [status, code, message] = reasonOf(error.code)
    const body = JSON.stringify(asProblem({ type: 'error', code, message }, status))
    const head = [
      `HTTP/1.1 ${status} ${STATUS_CODES[status]}`,
      'content-type: application/json; charset=utf-8',
      `content-length: ${Buffer.byteLength(body)}`,
      'connection: close'
    ]
    socket.write(`${head.join('\r\n')}\r\n\r\n${body}`)
  }
  socket.destroySoon()
}

/**
 * Adds the fields of RFC 9457 to an error body. Its `type` is always `error`; `code` distinguishes the
 * problems.
 */
function asProblem(body: ErrorBody, status: number): ErrorBody & z.infer<typeof problemSchema> {
  return { ...body, title: STATUS_CODES[status] ?? 'Error', status, detail: body.message }
}

function reasonOf(code: string | undefined): [status: number, code: ErrorBody['code'], message: string] {
  if (code === 'ERR_HTTP_REQUEST_TIMEOUT')
    return [408, 'bad-input', `the request timed out after ${REQUEST_TIMEOUT_MS / 1_000} s`]
  if (code === 'HPE_HEADER_OVERFLOW') return [431, 'too-large', 'the request headers are too large']
  return [400, 'bad-input', 'this is not an HTTP/1.1 request']
}
