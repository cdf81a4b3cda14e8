/**
 * The routes of `receive`: the upload page, `PUT uploads/ID?name=NAME`, and `GET uploads/ID` for the result of an upload.
 */
import type { IncomingMessage } from 'node:http'
import type { FastifyInstance } from 'fastify'
import { badInput, NodeError } from '../../../node/api/errors.ts'
import type { InboxListener, WebInbox } from '../../../node/receive/receive-ports.ts'
import { REQUEST_TIMEOUT_MS } from '../constants.ts'
import { HttpError } from '../errors.ts'
import { transientChunks } from '../page/file-routes.ts'
import { languageOf } from './phone-page.ts'
import { listenSecretly } from './secret-listener.ts'
import { UPLOAD_POLICY, type UploadFailure, uploadPage } from './upload-page.ts'

/** Characters. Longer than any file system allows; the saved name is shortened to 255 bytes. */
const MAX_NAME_LENGTH = 1_024
const MAX_CONNECTIONS = 128
/** Results that can be requested again. */
const MAX_RESULTS = 256

type Result = { name: string } | { failure: UploadFailure }

const STATUS: Record<UploadFailure, number> = {
  name: 400,
  broken: 400,
  limit: 403,
  expired: 410,
  busy: 429,
  disk: 500,
  stopped: 503,
  unmounted: 503,
  full: 507
}

/** @param address - of this machine, in the LAN */
export function inboxListener(address: () => string): InboxListener {
  return { open: async inbox => await listenSecretly(address(), app => addRoutes(app, inbox)) }
}

function addRoutes(app: FastifyInstance, inbox: WebInbox): void {
  const results = new Map<string, Promise<Result>>()
  app.server.maxConnections = MAX_CONNECTIONS
  app.server.headersTimeout = REQUEST_TIMEOUT_MS
  app.removeAllContentTypeParsers()
  app.addContentTypeParser('*', (_request, _body, done) => done(null))
  app.addHook('onRequest', async (_, reply) => void reply.header('cache-control', 'no-store'))
  app.get('/:path', (request, reply) => {
    reply.header('content-security-policy', UPLOAD_POLICY).type('text/html; charset=utf-8')
    return uploadPage(
      inbox.nickname,
      languageOf(request.headers['accept-language'] ?? ''),
      inbox.remainingMs()
    )
  })
  app.route<{ Params: { id: string }; Querystring: { name?: unknown } }>({
    method: ['PUT', 'GET'],
    url: '/:path/uploads/:id',
    handler: async ({ method, params: { id }, query, raw }, reply) => {
      if (method === 'PUT') results.set(id, save(inbox, query.name, raw))
      const result = results.get(id)
      if (results.size > MAX_RESULTS) results.delete(results.keys().next().value as string)
      const known: Result = (await result) ?? { failure: 'broken' }
      return await reply.code('name' in known ? 200 : STATUS[known.failure]).send(known)
    }
  })
}

async function save(inbox: WebInbox, name: unknown, request: IncomingMessage): Promise<Result> {
  if (typeof name !== 'string' || name === '' || name.length > MAX_NAME_LENGTH) return { failure: 'name' }
  if (inbox.remainingMs() === 0) return { failure: 'expired' }
  const length = request.headers['content-length']
  const size = length === undefined ? undefined : Number(length)
  try {
    return { name: await inbox.save({ path: name, size, bytes: bodyOf(request, inbox.signal) }) }
  } catch (error) {
    return { failure: inbox.signal.aborted ? 'stopped' : failureOf(error) }
  }
}

/** @throws NodeError `bad-input` when the body stalls or breaks off */
async function* bodyOf(request: IncomingMessage, signal: AbortSignal): AsyncGenerator<Uint8Array> {
  const cut = (): void => void request.destroy()
  signal.throwIfAborted()
  signal.addEventListener('abort', cut)
  try {
    yield* transientChunks(request)
  } catch (error) {
    const message = error instanceof HttpError ? error.message : 'the connection was lost during the upload'
    throw badInput('body', message, error as Error)
  } finally {
    signal.removeEventListener('abort', cut)
  }
}

function failureOf(error: unknown): UploadFailure {
  const fault = error instanceof NodeError ? error.fault : undefined
  if (fault?.code === 'busy') return 'busy'
  if (fault?.code === 'forbidden') return 'limit'
  if (fault?.code === 'bad-input') return 'broken'
  if (fault?.code !== 'disk') return 'disk'
  if (fault.isAway) return 'unmounted'
  return fault.reason === 'disk-full' ? 'full' : 'disk'
}
