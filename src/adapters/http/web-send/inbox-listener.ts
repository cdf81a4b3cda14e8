/**
 * The routes of `receive`: the upload page, `PUT uploads/ID?name=NAME`, `GET uploads/ID` for the state of an upload, and
 * `GET paused`. See docs/reference/sending.md.
 */
import type { FastifyInstance } from 'fastify'
import type { UploadFailure } from '../../../node/api/upload-words.ts'
import type { InboxListener, WebInbox } from '../../../node/receive/receive-ports.ts'
import { REQUEST_TIMEOUT_MS } from '../constants.ts'
import { InboxUploads } from './inbox-uploads.ts'
import { languageOf } from './phone-page.ts'
import { listenSecretly } from './secret-listener.ts'
import { uploadPage } from './upload-page.ts'

const MAX_CONNECTIONS = 128
/** The upload is incomplete, and continues at the offset in the response. */
const PAUSED = 409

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
  const uploads = new InboxUploads(inbox)
  app.server.maxConnections = MAX_CONNECTIONS
  app.server.headersTimeout = REQUEST_TIMEOUT_MS
  app.removeAllContentTypeParsers()
  app.addContentTypeParser('*', (_request, _body, done) => done(null))
  app.addHook('onRequest', async (_, reply) => void reply.header('cache-control', 'no-store'))
  app.get('/:path', async (request, reply) => {
    const { html, policy } = await uploadPage(
      inbox.nickname,
      await inbox.audience(),
      languageOf(request.headers['accept-language'] ?? ''),
      inbox.remainingMs()
    )
    reply.header('content-security-policy', policy).type('text/html; charset=utf-8')
    return html
  })
  app.get('/:path/paused', ({ query }) => uploads.paused(query) ?? {})
  app.route<{ Params: { id: string } }>({
    method: ['PUT', 'GET'],
    url: '/:path/uploads/:id',
    handler: async ({ method, params: { id }, query, raw }, reply) => {
      const state = await (method === 'PUT' ? uploads.put(id, query, raw) : uploads.get(id))
      const status = 'failure' in state ? STATUS[state.failure] : 'offset' in state ? PAUSED : 200
      return await reply.code(status).send(state)
    }
  })
}
