/**
 * File routes that only the web interface needs: uploading files, and browsing the folders on the node's
 * machine.
 */

import { IncomingMessage } from 'node:http'
import { homedir } from 'node:os'
import { basename, dirname, join, resolve } from 'node:path'
import { PassThrough, pipeline, Readable } from 'node:stream'
import { debuglog } from 'node:util'
import type { FastifyReply, FastifyRequest } from 'fastify'
import * as z from 'zod'
import { isHiddenName } from '../../../base/hidden-name.ts'
import { freeBuffer } from '../../../base/read-buffers.ts'
import type { FileToAdd, NodeApi, PutRequest, Replica } from '../../../node/api/api.ts'
import { badInputError } from '../../../node/api/errors.ts'
import type { Folder } from '../../../node/api/file-shapes.ts'
import { ResumableUploads } from '../../../node/features/receive/resumable-uploads.ts'
import { systemClock } from '../../../node/timing/system-clock.ts'
import { readdir, realpath, stat } from '../../os/user-fs.ts'
import { checkRole } from '../accounts/rights.ts'
import { HttpError } from '../errors.ts'
import { defineHandlers } from '../operations.ts'
import { containsUserHomeFolder } from '../publishing.ts'
import type { StreamedResponses } from '../responses.ts'
import type { RequestAuth } from './session-routes.ts'

const debug = debuglog('p2pnode')

/** The maximum number of entries in one page of a folder listing. */
const MAX_ENTRIES = 1_000
/** A request body is aborted when no data has arrived for this long, in ms. */
const IDLE_TIMEOUT_MS = 60_000
/** How long a paused upload is retained, in ms. */
const MAX_PAUSE_MS = 60 * 60_000

const count = z.coerce.number().int().min(0)
const resumeSchema = z.object({
  'upload-id': z.string().min(1).max(64),
  'upload-length': count,
  'upload-offset': count.optional()
})

type Body = Omit<FileToAdd, 'path'>

/**
 * @param owner - the unrestricted node API. It requests replicas of an upload, even for a caller that may not
 * run `put` on local paths
 */
export function fileHandlers(
  owner: NodeApi,
  responses: StreamedResponses,
  { roleOf, accountOf }: RequestAuth,
  onError: (error: unknown) => void
) {
  const uploads = new ResumableUploads<object>({ clock: systemClock, signal: responses.closing, onError })
  const prune = (): void => uploads.abandonOverdue(since => since + MAX_PAUSE_MS)
  const timer = setInterval(prune, IDLE_TIMEOUT_MS).unref()
  responses.closing.addEventListener('abort', () => clearInterval(timer))

  /**
   * Saves the request body. With an `Upload-Id` header the upload is resumable, and saving outlives the
   * request.
   */
  async function upload<Saved extends object>(
    request: FastifyRequest,
    reply: FastifyReply,
    save: (body: Body, signal: AbortSignal) => Promise<Saved>
  ): Promise<Saved> {
    const { headers, url, raw } = request
    if (headers['upload-id'] === undefined)
      return await save(bodyOf(request), responses.abortSignalFor(reply))

    const { data, error } = resumeSchema.safeParse(headers)
    if (data === undefined)
      throw badInputError('headers', `${error.issues[0]?.path}: ${error.issues[0]?.message}`)

    const { 'upload-length': size, 'upload-offset': offset } = data
    const id = JSON.stringify([accountOf(request), url, size, data['upload-id']])
    if ('upload-cancel' in headers) uploads.cancel(id)
    prune()

    const chunk = { ...bodyOf(request), id, file: id, size, abort: () => destroyIfIncomplete(raw) }
    // A browser may repeat a request whose response was lost.
    const state = await (offset === undefined || uploads.hasEnded(id)
      ? uploads.get(id)
      : uploads.put({ ...chunk, offset }, bytes => save({ bytes, size }, responses.closing)))
    if (state !== undefined && !('offset' in state)) return state as Saved

    reply.header('upload-offset', state?.offset ?? 0)
    throw new HttpError(
      'incomplete',
      `${state?.offset ?? 0} of ${size} bytes have arrived; send the rest with the offset parameter`
    )
  }

  return defineHandlers({
    'GET /folders': ({ query }) => listFolder(query.path ?? homedir(), query.offset),
    'POST /drops/:id/share': (request, reply, node) => {
      const { to, ifNoWarnings } = request.body
      if (to !== 'all') checkRole(roleOf(request), 'admin')

      return node.drops.share(request.params.id, {
        to,
        ifNoWarnings,
        account: accountOf(request),
        signal: responses.abortSignalFor(reply)
      })
    },
    'PUT /drops/:id/files': (request, reply, node) =>
      upload(request, reply, (body, signal) =>
        node.drops.add(request.params.id, { ...request.query, ...body }, { signal })
      ),
    'PUT /files': async (request, reply, node) => {
      const { replicas, ...file } = request.query
      if (file.groupFolder !== undefined) {
        checkRole(roleOf(request), 'admin')
        if (replicas !== undefined)
          throw badInputError('replicas', 'the replicas and groupFolder parameters cannot be combined')
      }

      return await upload(request, reply, async (body, signal) => {
        const added = await node.addFile({ ...file, ...body }, { signal })
        if (replicas === undefined) return added
        return { ...added, replica: await requestReplicas(owner, { path: added.path, replicas }, signal) }
      })
    }
  })
}

export function destroyIfIncomplete(request: IncomingMessage): void {
  if (!request.complete) request.destroy()
}

function bodyOf({ headers, body }: FastifyRequest): Body {
  const length = headers['content-length']
  const bytes = eagerlyFreedChunks((body as Readable | undefined) ?? Readable.from([]))
  return { bytes, size: length === undefined ? undefined : Number(length) }
}

/**
 * Requests replicas of a file, and returns the first progress report. The node continues to replicate in the
 * background.
 */
async function requestReplicas(
  node: NodeApi,
  request: PutRequest,
  signal: AbortSignal
): Promise<Replica | undefined> {
  for await (const { type: _, leftOut: _none, ...replica } of node.replicas.put(request, { signal }))
    return replica
  return undefined
}

/**
 * Yields the chunks of a request body.
 *
 * @param chunks - a stream that `body` is piped into
 * @throws HttpError if no data arrives for `IDLE_TIMEOUT_MS`
 */
export async function* withIdleTimeout(body: Readable, chunks = body): AsyncGenerator<Uint8Array> {
  const idleError = new HttpError('bad-input', `no data arrived for ${IDLE_TIMEOUT_MS / 1_000} s`)
  using timer = setTimeout(() => body.destroy(idleError), IDLE_TIMEOUT_MS)
  for await (const chunk of chunks) {
    timer.refresh()
    yield chunk as Buffer
    // Restarts the timer, so that a slow disk write does not count against the sender.
    timer.refresh()
  }
}

/**
 * Like `withIdleTimeout`, but frees each chunk when the next one is requested. Left to V8, about 64 MB of
 * chunks accumulate between garbage collections.
 */
export async function* eagerlyFreedChunks(body: Readable): AsyncGenerator<Uint8Array> {
  // Reads through an object-mode stream, because iterating over `body` would concatenate its chunks and leave
  // the originals to the garbage collector. Errors of `body` are thrown by `chunks`.
  const chunks = pipeline(body, new PassThrough({ objectMode: true, highWaterMark: 2 }), () => undefined)
  for await (const chunk of withIdleTimeout(body, chunks)) {
    yield chunk
    // Only chunks from the HTTP parser have their own memory. Another kind of stream may still be using a
    // chunk's buffer.
    const isOwn = body instanceof IncomingMessage && chunk.byteLength === chunk.buffer.byteLength
    if (isOwn) freeBuffer(chunk.buffer as ArrayBuffer)
  }
}

/**
 * Lists one page of a local folder, with subfolders first and without hidden entries.
 *
 * @throws NodeError `bad-input` if the folder cannot be read
 */
async function listFolder(requestedPath: string, offset = 0): Promise<Folder> {
  const path = resolve(requestedPath)
  const found = await readdir(path, { withFileTypes: true }).catch(cause => {
    throw badInputError('path', `${path} cannot be read: ${(cause as Error).message}`, cause as Error)
  })
  const statOf = (name: string) => stat(join(path, name)).catch(error => void debug('no status: %O', error))

  const classified = await Promise.all(
    found
      .filter(({ name }) => !isHiddenName(name))
      .map(async entry => {
        const type = entry.isDirectory() || entry.isFile() ? entry : await statOf(entry.name)
        return type?.isDirectory() || type?.isFile() ? { name: entry.name, isFolder: type.isDirectory() } : []
      })
  )
  const all = classified
    .flat()
    .sort((a, b) => Number(b.isFolder) - Number(a.isFolder) || a.name.localeCompare(b.name))
  const entries = await Promise.all(
    all.slice(offset, offset + MAX_ENTRIES).map(async ({ name, isFolder }) => ({
      name,
      path: join(path, name),
      isFolder,
      size: (await statOf(name))?.size ?? 0
    }))
  )

  const parent = dirname(path)
  return {
    path,
    name: basename(path) || path,
    parent: parent === path ? null : parent,
    realPath: await realpath(path),
    holdsHome: await containsUserHomeFolder(path),
    entries,
    more: Math.max(0, all.length - offset - MAX_ENTRIES)
  }
}
