/**
 * Alias routes at the root of the API, with the route names that many P2P coursework projects use. Each calls
 * the real node and responds with JSON. All except `login` accept both GET and POST.
 */

import { isUtf8 } from 'node:buffer'
import { basename } from 'node:path'
import { Readable } from 'node:stream'
import type { FastifyReply, FastifyRequest } from 'fastify'
import * as z from 'zod'
import { credentialsSchema } from '../../../node/api/account-shapes.ts'
import type { FileToAdd, GuestApi, NodeApi, Peer } from '../../../node/api/api.ts'
import { badInputError, notFoundError } from '../../../node/api/errors.ts'
import { MAX_BODY_BYTES } from '../../../node/api/limits.ts'
import {
  confirmHomeFolderFields,
  connectBodySchema,
  getBodySchema,
  queryText,
  shareBodySchema
} from '../../../node/api/requests.ts'
import type { NamedFile } from '../../../node/api/search-shapes.ts'
import { findFilesByName } from '../../../node/files/named-files.ts'
import { HIDDEN_LIST_TERMINAL_ID } from '../../../node/network/search/listed-rows.ts'
import { isInside } from '../../../node/paths.ts'
import { parseQueryOrTarget } from '../../../typed/parse-target.ts'
import type { ListedEntry } from '../../../wire/entry.ts'
import { checkRole, hasMinimumRole } from '../accounts/rights.ts'
import { HttpError } from '../errors.ts'
import type { Api } from '../operations.ts'
import { logout, type RequestAuth } from '../page/session-routes.ts'
import { checkHomeFolderConfirmed, rejectRestrictedAudience } from '../publishing.ts'
import { asAsyncIterable, collectSearch, type StreamedResponses, startDownload } from '../responses.ts'
import { routeSchema } from '../route-docs.ts'
import { leaveNetworkAfterReply } from '../routes.ts'
import { resolveFieldAliases } from './alias-fields.ts'
import { FormUpload } from './form-upload.ts'
import { readMultipart } from './multipart.ts'

/** Timeout for finding a source of a file, and for listing a neighbour's files, in ms. */
const TIMEOUT_MS = 10_000
/** The maximum number of files that `update_neighbors` lists per neighbour. */
const MAX_LISTED = 1_000

interface Call {
  signal: AbortSignal
  request: FastifyRequest
  reply: FastifyReply
  /** The node API, restricted to the caller's permissions. */
  caller: GuestApi
  /** The files uploaded in a multipart form. They are private until they are shared. */
  upload: FormUpload | undefined
  /** Fields that were sent and have no effect. */
  ignored: string[]
}

interface AliasOptions {
  status?: 202
  isPostOnly?: true
  takesFiles?: true
}

const noParams = z.object({})
const query = z.object({ query: queryText })
const file = z.object({
  file: getBodySchema.shape.target.meta({ description: 'a cid, a link or a name', examples: ['lake.txt'] })
})
const named = z.object({
  name: z
    .string()
    .min(1)
    .max(255)
    .meta({ examples: ['lake.txt'] }),
  content: z
    .string()
    .max(MAX_BODY_BYTES)
    .meta({ examples: ['cold and clear'] })
})
const uploadFields = shareBodySchema
  .pick({ path: true })
  .extend(named.shape)
  .partial()
  .extend(confirmHomeFolderFields)

export function addAliasRoutes(
  app: Api,
  node: NodeApi,
  responses: StreamedResponses,
  callers: RequestAuth
): void {
  // The content types that curl sends with -d and with -F.
  app.addContentTypeParser(
    'application/x-www-form-urlencoded',
    { parseAs: 'string' },
    async (_: unknown, body: string) => Object.fromEntries(new URLSearchParams(body))
  )
  app.addContentTypeParser('multipart/form-data', async (_: unknown, body: Readable) => body)

  const alias = <S extends z.ZodObject>(
    name: string,
    summary: string,
    params: S,
    run: (input: z.output<S>, call: Call) => object | Promise<object>,
    { status, isPostOnly, takesFiles }: AliasOptions = {}
  ): void => {
    const known = Object.keys(params.shape)
    const extras = new WeakMap<FastifyRequest, { ignored: string[]; upload: FormUpload | undefined }>()

    for (const method of isPostOnly ? ['POST'] : ['GET', 'POST']) {
      const part = method === 'GET' ? 'query' : 'body'
      app.route({
        method,
        url: `/${name}`,
        schema: routeSchema({
          summary,
          status,
          output: z.unknown(),
          ...(known.length > 0 && { [part]: params })
        }),
        preValidation: async (request, reply) => {
          const upload = takesFiles && new FormUpload(node.drops, responses.abortSignalFor(reply))
          const body = await postedFields(request, upload && (file => upload.add(file)))
          await rejectRestrictedAudience({ query: request.query, body })

          // POST-only routes ignore the query string, because a password in a URL would end up in logs and
          // histories.
          const { fields, ignored } = resolveFieldAliases(
            { ...(!isPostOnly && (request.query as object)), ...body },
            upload?.hasFiles ? [] : known
          )

          request[part] = fields
          extras.set(request, { ignored, upload: upload?.hasFiles ? upload : undefined })
        },
        handler: async (request, reply) => {
          const { ignored = [], upload } = extras.get(request) ?? {}
          const input = request[part] as z.output<S>
          const call = {
            signal: responses.abortSignalFor(reply),
            request,
            reply,
            // Evaluated lazily, because a `login` request has no authenticated caller yet.
            get caller() {
              return callers.nodeFor(request)
            },
            upload,
            ignored
          }

          const result = await run(input, call)
          reply.code(status ?? 200)
          return ignored.length === 0 ? result : { ...result, ignored }
        }
      })
    }
  }

  const files = (): object => ({ files: node.entries() })
  const search = ({ query: text }: { query: string }, { caller, signal }: Call): Promise<object> =>
    collectSearch(caller.search({ text }, { signal, terminal: '' }))

  const putOrUpload = async (input: Partial<z.infer<typeof named>>, call: Call): Promise<object> => {
    const { upload, request, caller, signal } = call
    if (upload !== undefined) return { files: await upload.share(node, callers.accountOf(request)) }

    const { name, content } = input
    if (name !== undefined && content !== undefined) return await put(node, caller, { name, content }, signal)

    const field = name === undefined ? 'name' : 'content'
    throw badInputError(
      field,
      `${field} is missing: send the name and content fields, or upload a file (curl -F file=@lake.txt)`
    )
  }

  alias(
    'login',
    'exchange a name and password for a token',
    credentialsSchema,
    (input, { request }) => callers.loginWithPassword(request, input),
    { isPostOnly: true }
  )
  alias('logout', 'end the current session', noParams, (_, { request }) => logout(callers, request))
  alias(
    'shutdown',
    'stop the node',
    noParams,
    (_, { request, reply }) => leaveNetworkAfterReply(node, request, reply),
    {
      status: 202
    }
  )

  alias('index', 'list the files that this node shares', noParams, files)
  alias('show_files', 'list the files that this node shares', noParams, files)
  alias('search', 'search all nodes', query, search)
  alias('search_file', 'search all nodes', query, search)

  alias('register_peer', 'connect to a node', connectBodySchema, ({ address }, { signal }) =>
    node.connect(address, { signal })
  )
  alias('update_neighbors', 'list the current neighbours and their files', noParams, async (_, call) => {
    const neighbors = node.peers().filter(({ neighbour }) => neighbour)
    if (!hasMinimumRole(callers.roleOf(call.request), 'user')) return { neighbors }
    return { neighbors: await Promise.all(neighbors.map(peer => withEntries(peer, call))) }
  })

  alias('put', 'save and share text or an uploaded file', named.partial(), putOrUpload, {
    takesFiles: true
  })
  alias('get', 'return the contents of a text file', file, (input, { caller, signal }) =>
    read(caller, input.file, signal)
  )

  alias(
    'upload_file',
    'share an uploaded file or a local path',
    uploadFields,
    async ({ path, yes, ...text }, call) => {
      const isText = path === undefined && text.content !== undefined
      if (call.upload !== undefined || isText) return await putOrUpload(text, call)

      if (path === undefined)
        throw badInputError(
          'path',
          'upload a file (curl -F file=@lake.txt), or set the path field to an absolute path on this machine'
        )

      checkRole(callers.roleOf(call.request), 'admin')
      await checkHomeFolderConfirmed({ path, yes })

      call.ignored.push(...Object.keys(text))
      return await node.share(path)
    },
    { takesFiles: true }
  )

  alias('download_file', 'download a file in the background', file, async (input, { caller, signal }) => {
    const { target, more } = await targetOf(caller, input.file, signal)
    return {
      ...(await startDownload(caller.get({ target }, { signal: responses.closing, terminal: '' }))),
      ...more
    }
  })

  alias('finger_table', 'return the DHT routing table', noParams, () => node.dht.table())
  alias(
    'get_predecessor',
    'return the known peer that precedes this node in id order',
    noParams,
    async (_, { signal }) => ({
      predecessor: (await node.dht.reachableRing({ signal })).predecessor
    })
  )
  alias(
    'get_successor',
    'return the known peer that follows this node in id order',
    noParams,
    async (_, { signal }) => ({
      successor: (await node.dht.reachableRing({ signal })).successor
    })
  )
}

/**
 * Returns the fields of the request body. A body that is not an object, such as a JSON array, counts as one
 * field named `body`.
 */
async function postedFields(
  request: FastifyRequest,
  onFile?: (file: FileToAdd) => Promise<void>
): Promise<object> {
  const { body } = request
  if (body instanceof Readable) return await readMultipart(request, onFile)
  if (body == null || body === '') return {}
  return typeof body === 'object' && !Array.isArray(body) ? body : { body }
}

/**
 * Adds a neighbour's catalog entries to its record. If the neighbour does not respond, sets `error` instead
 * of failing the request.
 */
async function withEntries(peer: Peer, { caller, signal }: Call): Promise<object> {
  const entries: ListedEntry[] = []
  const options = {
    signal: AbortSignal.any([signal, AbortSignal.timeout(TIMEOUT_MS)]),
    terminal: HIDDEN_LIST_TERMINAL_ID
  }
  try {
    for await (const entry of caller.browse(peer.peerId, options)) {
      if (entries.length === MAX_LISTED) return { ...peer, entries, truncated: true }
      entries.push(entry)
    }
    return { ...peer, entries }
  } catch (error) {
    return { ...peer, entries, error: (error as Error).message }
  }
}

/** Saves and shares a text file. Resolves once peers can find it. */
async function put(
  node: NodeApi,
  caller: GuestApi,
  { name, content }: z.infer<typeof named>,
  signal: AbortSignal
): Promise<object> {
  const bytes = Buffer.from(content)
  const added = await caller.addFile(
    { path: name, bytes: asAsyncIterable([bytes]), size: bytes.length },
    { signal }
  )
  const share = node.shares().find(({ path }) => isInside(path, added.path))
  if (share !== undefined) await node.scan(share.id, { signal })
  const { cid } = await node.link(added.path)
  return { name: basename(added.path), size: added.size, cid }
}

async function read(node: GuestApi, wanted: string, signal: AbortSignal): Promise<object> {
  const { target, first, more } = await targetOf(node, wanted, signal)
  // Checks the size first, because opening the content starts a download.
  if (first !== undefined) checkTextSize(first)
  const content = await node.openContent({ target, timeoutMs: TIMEOUT_MS }, { signal, terminal: '' })
  try {
    const { cid, size } = content
    const { name } = first ?? content
    checkTextSize(content)
    const bytes = Buffer.concat(await Array.fromAsync(content.read()))
    return {
      name,
      size,
      cid,
      content: bytes.toString(),
      ...(!isUtf8(bytes) && { base64: bytes.toString('base64') }),
      ...more
    }
  } finally {
    content.close()
  }
}

function checkTextSize({ cid, name, size }: { cid: string; name: string; size: number }): void {
  if (size > MAX_BODY_BYTES)
    throw new HttpError(
      'too-large',
      `${name} is larger than ${MAX_BODY_BYTES / 1_024} KiB; use GET /api/v1/content/${cid}`
    )
}

/**
 * Resolves `wanted` to a download target. A cid or a link is returned unchanged. A name resolves to the first
 * matching file, and `more` lists the cids of the other matches.
 */
async function targetOf(
  node: GuestApi,
  wanted: string,
  signal: AbortSignal
): Promise<{ target: string; first?: NamedFile; more?: { sameName: string[] } }> {
  if (['link', 'encrypted', 'peer'].includes(parseQueryOrTarget(wanted).kind)) return { target: wanted }
  const [first, ...others] = (await findFilesByName(node, wanted, signal)).files
  if (first === undefined)
    throw notFoundError(`no reachable node has a file named ${wanted}`, 'sources-unreachable')
  return {
    target: first.link,
    first,
    ...(others.length > 0 && { more: { sameName: others.map(({ cid }) => cid) } })
  }
}
