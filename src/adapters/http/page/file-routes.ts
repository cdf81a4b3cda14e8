/**
 * What only a browser needs of files: to give some to the node, and to choose one of the node's machine.
 */

import { IncomingMessage } from 'node:http'
import { homedir } from 'node:os'
import { basename, dirname, join, resolve } from 'node:path'
import { PassThrough, pipeline, Readable } from 'node:stream'
import type { FastifyReply, FastifyRequest } from 'fastify'
import * as z from 'zod'
import { isHiddenName } from '../../../base/hidden-name.ts'
import { free } from '../../../base/read-buffers.ts'
import type { FileToAdd, NodeApi, PutRequest, Replica } from '../../../node/api/api.ts'
import { badInput } from '../../../node/api/errors.ts'
import type { Folder } from '../../../node/api/file-shapes.ts'
import { ResumableUploads } from '../../../node/receive/resumable-uploads.ts'
import { systemClock } from '../../../node/timing/system-clock.ts'
import { readdir, stat } from '../../os/user-fs.ts'
import { checkRole } from '../accounts/rights.ts'
import { HttpError } from '../errors.ts'
import { handlers } from '../operations.ts'
import { containsHome } from '../publishing.ts'
import type { Responses } from '../responses.ts'
import type { Callers } from './session-routes.ts'

/** Of one folder. */
const MAX_ENTRIES = 1_000
/** A body of which nothing came for so long has ended, ms. */
const STILL_MS = 60_000
/** How long a paused upload waits, ms. */
const MAX_PAUSE_MS = 60 * 60_000

const count = z.coerce.number().int().min(0)
const resumeSchema = z.object({
  'upload-id': z.string().min(1).max(64),
  'upload-length': count,
  'upload-offset': count.optional()
})

type Body = Omit<FileToAdd, 'path'>

/** @param owner - stores the copies of an upload, also for a caller that may not put paths of this machine */
export function fileHandlers(
  owner: NodeApi,
  answers: Responses,
  { roleOf, accountOf }: Callers,
  onError: (error: unknown) => void
) {
  const uploads = new ResumableUploads<object>({ clock: systemClock, signal: answers.closing, onError })
  const prune = (): void => uploads.abandonOverdue(since => since + MAX_PAUSE_MS)
  const timer = setInterval(prune, STILL_MS).unref()
  answers.closing.addEventListener('abort', () => clearInterval(timer))

  /** With an `Upload-Id`, saving outlasts the request. */
  async function upload<Saved extends object>(
    request: FastifyRequest,
    reply: FastifyReply,
    save: (body: Body, signal: AbortSignal) => Promise<Saved>
  ): Promise<Saved> {
    const { headers, url, raw } = request
    if (headers['upload-id'] === undefined) return await save(bodyOf(request), answers.signal(reply))
    const { data, error } = resumeSchema.safeParse(headers)
    if (data === undefined) throw badInput('headers', `${error.issues[0]?.path}: ${error.issues[0]?.message}`)
    const { 'upload-length': size, 'upload-offset': offset } = data
    const id = JSON.stringify([accountOf(request), url, size, data['upload-id']])
    if ('upload-cancel' in headers) uploads.cancel(id)
    prune()
    const piece = { ...bodyOf(request), id, file: id, size, cut: () => destroyIfIncomplete(raw) }
    // A browser may repeat a request whose response was lost.
    const state = await (offset === undefined || uploads.hasEnded(id)
      ? uploads.get(id)
      : uploads.put({ ...piece, offset }, bytes => save({ bytes, size }, answers.closing)))
    if (state !== undefined && !('offset' in state)) return state as Saved
    reply.header('upload-offset', state?.offset ?? 0)
    throw new HttpError(
      'incomplete',
      `${state?.offset ?? 0} of ${size} bytes have arrived; send the rest with the offset parameter`
    )
  }

  return handlers({
    'GET /folders': ({ query }) => listing(query.path ?? homedir()),
    'POST /drops/:id/share': (request, reply, node) => {
      const { to } = request.body
      if (to !== 'all') checkRole(roleOf(request), 'admin')
      return node.drops.share(request.params.id, {
        to,
        account: accountOf(request),
        signal: answers.signal(reply)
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
          throw badInput('replicas', 'the replicas and groupFolder parameters cannot be combined')
      }
      return await upload(request, reply, async (body, signal) => {
        const added = await node.addFile({ ...file, ...body }, { signal })
        if (replicas === undefined) return added
        return { ...added, replica: await ordered(owner, { path: added.path, replicas }, signal) }
      })
    }
  })
}

export function destroyIfIncomplete(request: IncomingMessage): void {
  if (!request.complete) request.destroy()
}

function bodyOf({ headers, body }: FastifyRequest): Body {
  const length = headers['content-length']
  const bytes = transientChunks((body as Readable | undefined) ?? Readable.from([]))
  return { bytes, size: length === undefined ? undefined : Number(length) }
}

/** The node goes on with the copies by itself. */
async function ordered(
  node: NodeApi,
  request: PutRequest,
  signal: AbortSignal
): Promise<Replica | undefined> {
  for await (const { type: _, leftOut: _none, ...replica } of node.replicas.put(request, { signal }))
    return replica
  return undefined
}

/** @param chunks - a stream that `body` is piped into @throws HttpError when the sender has gone silent */
export async function* withIdleTimeout(body: Readable, chunks = body): AsyncGenerator<Uint8Array> {
  const still = new HttpError('bad-input', `no data arrived for ${STILL_MS / 1_000} s`)
  using timer = setTimeout(() => body.destroy(still), STILL_MS)
  for await (const chunk of chunks) {
    timer.refresh()
    yield chunk as Buffer
    // The disk may have been slow.
    timer.refresh()
  }
}

/**
 * As `withIdleTimeout`, but each chunk is freed when the next one is requested. Left to V8, about 64 MB of them accumulate between
 * garbage collections.
 */
export async function* transientChunks(body: Readable): AsyncGenerator<Uint8Array> {
  // Iterating over the body itself would concatenate its chunks, and leave the originals to V8. Errors arrive through `chunks`.
  const chunks = pipeline(body, new PassThrough({ objectMode: true, highWaterMark: 2 }), () => undefined)
  for await (const chunk of withIdleTimeout(body, chunks)) {
    yield chunk
    // The HTTP parser gives each chunk its own memory. Other streams may still use theirs.
    const isOwn = body instanceof IncomingMessage && chunk.byteLength === chunk.buffer.byteLength
    if (isOwn) free(chunk.buffer as ArrayBuffer)
  }
}

/** Folders first, without what is hidden. @throws NodeError `bad-input` when it cannot be read */
async function listing(given: string): Promise<Folder> {
  const path = resolve(given)
  const found = await readdir(path, { withFileTypes: true }).catch(cause => {
    throw badInput('path', `${path} cannot be read: ${(cause as Error).message}`, cause as Error)
  })
  const shown = found.filter(({ name }) => !isHiddenName(name))
  const entries = await Promise.all(
    shown.slice(0, MAX_ENTRIES).map(async ({ name }) => {
      const facts = await stat(join(path, name)).catch(() => undefined)
      if (!facts?.isDirectory() && !facts?.isFile()) return []
      return [{ name, path: join(path, name), isFolder: facts.isDirectory(), size: facts.size }]
    })
  )
  const parent = dirname(path)
  return {
    path,
    name: basename(path) || path,
    parent: parent === path ? null : parent,
    holdsHome: await containsHome(path),
    entries: entries
      .flat()
      .sort((a, b) => Number(b.isFolder) - Number(a.isFolder) || a.name.localeCompare(b.name)),
    more: Math.max(0, shown.length - MAX_ENTRIES)
  }
}
