/**
 * The routes of `receive`: the upload page, `PUT uploads/ID?name=NAME`, `GET uploads/ID` for the state of an
 * upload, and `GET paused`. See docs/reference/sending.md.
 */

import { addAbortListener } from 'node:events'
import type { IncomingMessage } from 'node:http'
import type { FastifyInstance } from 'fastify'
import * as z from 'zod'
import { badInputError, NodeError } from '../../../node/api/errors.ts'
import type { UploadFailure } from '../../../node/api/upload-strings.ts'
import type { InboxListener, UploadResult, WebInbox } from '../../../node/features/receive/receive-ports.ts'
import type { UploadBytes, UploadState } from '../../../node/features/receive/resumable-uploads.ts'
import { REQUEST_TIMEOUT_MS } from '../constants.ts'
import { HttpError } from '../errors.ts'
import { destroyIfIncomplete, eagerlyFreedChunks } from '../page/file-routes.ts'
import { languageOf } from './mobile-page.ts'
import { listenOnSecretPath, type PhoneNetwork } from './secret-listener.ts'
import { uploadPage } from './upload-page.ts'

const MAX_CONNECTIONS = 128
/** The HTTP status for an incomplete upload, which resumes at the offset in the response. */
const PAUSED = 409
/**
 * The maximum length of an upload's name or folder path, in characters. Any valid file name fits; a saved
 * name is shortened to 255 bytes.
 */
const MAX_NAME_LENGTH = 1_024
const MAX_DEPTH = 32

const count = z.coerce.number().int().min(0)
const querySchema = z.object({
  name: z.string().min(1).max(MAX_NAME_LENGTH),
  folder: z
    .string()
    .max(MAX_NAME_LENGTH)
    .transform(path => path.split('/').filter(Boolean))
    .pipe(z.array(z.string()).max(MAX_DEPTH))
    .default([]),
  /** The modification time. An invalid value is ignored instead of failing the upload. */
  modified: count.optional().catch(undefined),
  /** The size of the complete uploaded file, in bytes. Required for a resumable upload. */
  size: count.optional(),
  offset: count.default(0),
  /** The id of a paused upload that this one takes over. */
  from: z.string().optional()
})
type Query = z.infer<typeof querySchema>

const BROKEN = { failure: 'broken' } as const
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

export function inboxListener(network: PhoneNetwork): InboxListener {
  return { open: async inbox => await listenOnSecretPath(network, app => addRoutes(app, inbox)) }
}

function addRoutes(app: FastifyInstance, inbox: WebInbox): void {
  const { uploads } = inbox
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
  // After a reload, the upload page resumes a paused upload of the same path and size if the checksum matches
  // its file.
  app.get('/:path/paused', ({ query }) => {
    const { data } = querySchema.safeParse(query)
    const found = data && uploads.pausedUploads().find(({ chunk }) => chunk.file === fileKey(data))
    return found ? { id: found.chunk.id, offset: found.offset, checksum: found.checksum } : {}
  })
  app.route<{ Params: { id: string } }>({
    method: ['PUT', 'GET'],
    url: '/:path/uploads/:id',
    handler: async ({ method, params: { id }, query, raw }, reply) => {
      const state = (await (method === 'PUT' ? put(inbox, id, query, raw) : uploads.get(id))) ?? BROKEN
      const status = 'failure' in state ? STATUS[state.failure] : 'offset' in state ? PAUSED : 200
      return await reply.code(status).send(state)
    }
  })
}

function put(
  inbox: WebInbox,
  id: string,
  rawQuery: unknown,
  body: IncomingMessage
): Promise<UploadState<UploadResult>> {
  const { uploads, signal } = inbox
  const { data: query, error } = querySchema.safeParse(rawQuery)
  if (query === undefined) {
    const isPath = error.issues.some(({ path: [field] }) => field === 'name' || field === 'folder')
    return uploads.storeResult(id, Promise.resolve({ failure: isPath ? 'name' : 'broken' }))
  }
  const length = body.headers['content-length']
  const file = { ...query, size: query.size ?? (length === undefined ? undefined : Number(length)) }
  const save = async (bytes: UploadBytes): Promise<UploadResult> =>
    inbox.remainingMs() === 0
      ? { failure: 'expired' }
      : await inbox
          .save(file, bytes)
          .catch(error => ({ failure: signal.aborted ? 'stopped' : failureOf(error) }))
  const { size } = query
  const bytes = chunksOf(body, signal)
  if (size === undefined)
    return query.offset > 0 ? Promise.resolve(BROKEN) : uploads.storeResult(id, save(bytes))
  return uploads.put(
    { ...query, id, size, file: fileKey(query), bytes, abort: () => destroyIfIncomplete(body) },
    save
  )
}

/** @throws NodeError `bad-input` if the body stalls or is interrupted */
async function* chunksOf(body: IncomingMessage, signal: AbortSignal): AsyncGenerator<Uint8Array> {
  signal.throwIfAborted()
  using _listener = addAbortListener(signal, () => body.destroy())
  try {
    yield* eagerlyFreedChunks(body)
  } catch (error) {
    const message = error instanceof HttpError ? error.message : 'the connection was lost during the upload'
    throw badInputError('body', message, error as Error)
  }
}

function fileKey({ folder, name, size }: Query): string {
  return JSON.stringify([folder, name, size])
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
