/**
 * Calls at the root of the address, under the names that they have in many course projects. Each does the real thing, and answers
 * with JSON to GET and POST.
 */
import { basename } from 'node:path'
import type { FastifyReply, FastifyRequest } from 'fastify'
import * as z from 'zod'
import { credentialsSchema } from '../../../node/api/account-shapes.ts'
import type { GuestApi, NodeApi } from '../../../node/api/api.ts'
import { NodeError } from '../../../node/api/errors.ts'
import { MAX_BODY_BYTES } from '../../../node/api/limits.ts'
import {
  connectBodySchema,
  getBodySchema,
  homeConfirmation,
  searchQuerySchema,
  shareBodySchema
} from '../../../node/api/requests.ts'
import { isInside } from '../../../node/share/share-refusals.ts'
import { type Answers, collectSearch, startDownload } from '../answers.ts'
import { HttpError } from '../errors.ts'
import type { Api } from '../operations.ts'
import { type Callers, logout } from '../page/session-routes.ts'
import { checkHome, refuseAudience } from '../publishing.ts'
import { routeSchema } from '../route-docs.ts'
import { leave } from '../routes.ts'

/** How long a file is looked for by its name, and then a source of it, ms. */
const SEARCH_MS = 10_000

const anything = z.unknown()
const nothing = z.object({})
const query = z.object({ query: searchQuerySchema.shape.text })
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
const path = shareBodySchema.pick({ path: true }).extend(homeConfirmation)

export function addAliases(app: Api, node: NodeApi, answers: Answers, callers: Callers): void {
  const { nodeFor } = callers
  app.addHook('preValidation', refuseAudience)
  // What curl sends with -d.
  app.addContentTypeParser(
    'application/x-www-form-urlencoded',
    { parseAs: 'string' },
    (_request: unknown, body: string | Buffer, done: (error: null, value: object) => void) =>
      done(null, Object.fromEntries(new URLSearchParams(String(body))))
  )
  const alias = <S extends z.ZodObject>(
    name: string,
    summary: string,
    params: S,
    run: (given: z.output<S>, signal: AbortSignal, request: FastifyRequest, reply: FastifyReply) => unknown,
    status: 200 | 202 = 200
  ): void => {
    const schema = routeSchema({ summary, status, output: anything })
    const isEmpty = Object.keys(params.shape).length === 0
    app.get(
      `/${name}`,
      { schema: { ...(!isEmpty && { querystring: params }), ...schema } },
      (request, reply) => run(request.query as z.output<S>, answers.signal(reply), request, reply)
    )
    app.post(`/${name}`, { schema: { ...(!isEmpty && { body: params }), ...schema } }, (request, reply) =>
      run(request.body as z.output<S>, answers.signal(reply), request, reply)
    )
  }
  const files = (): object => ({ files: node.entries() })
  const search = ({ query: text }: { query: string }, signal: AbortSignal, request: FastifyRequest) =>
    collectSearch(nodeFor(request).search({ text }, { signal, terminal: '' }))

  // A password in an address would stay in logs and histories.
  app.post(
    '/login',
    {
      schema: routeSchema({
        summary: 'a token for a name and password',
        body: credentialsSchema,
        output: anything
      })
    },
    request => callers.loginWithPassword(request, request.body as z.infer<typeof credentialsSchema>)
  )
  alias('logout', 'ends the session that asks', nothing, (_given, _signal, request) =>
    logout(callers, request)
  )
  alias(
    'shutdown',
    'stops the node',
    nothing,
    (_given, _signal, request, reply) => leave(node, request, reply),
    202
  )
  alias('index', 'files that this node offers', nothing, files)
  alias('show_files', 'files that this node offers', nothing, files)
  alias('search', 'searches all nodes', query, search)
  alias('search_file', 'searches all nodes', query, search)
  alias('register_peer', 'connects to a node', connectBodySchema, ({ address }, signal) =>
    node.connect(address, { signal })
  )
  alias('update_neighbors', 'neighbours as they are now', nothing, () => ({
    neighbors: node.peers().filter(({ neighbour }) => neighbour)
  }))
  alias('put', 'keeps a text as a file, and shares it', named, (given, signal, request) =>
    put(node, nodeFor(request), given, signal)
  )
  alias('get', 'the text of a file', file, (given, signal, request) =>
    read(nodeFor(request), given.file, signal)
  )
  alias('upload_file', 'shares a file or folder of this machine', path, async given => {
    await checkHome(given)
    return await node.share(given.path)
  })
  alias('download_file', 'downloads a file in the background', file, async (given, signal, request) => {
    const target = await cidOf(nodeFor(request), given.file, signal)
    return await startDownload(nodeFor(request).get({ target }, { signal: answers.closing, terminal: '' }))
  })
  alias('finger_table', 'the routing table of the DHT', nothing, () => node.dht.table())
  alias('get_predecessor', 'the known peer before this node, by id', nothing, () => ({
    predecessor: node.dht.ring().predecessor
  }))
  alias('get_successor', 'the known peer after this node, by id', nothing, () => ({
    successor: node.dht.ring().successor
  }))
}

/** Answers when others can find it. */
async function put(
  node: NodeApi,
  caller: GuestApi,
  { name, content }: z.infer<typeof named>,
  signal: AbortSignal
): Promise<object> {
  const bytes = Buffer.from(content)
  const added = await caller.addFile({ path: name, bytes: each(bytes), size: bytes.length }, { signal })
  const share = node.shares().find(({ path }) => isInside(path, added.path))
  if (share !== undefined) await node.scan(share.id, { signal })
  const { cid } = await node.link(added.path)
  return { name: basename(added.path), size: added.size, cid }
}

async function* each(bytes: Uint8Array): AsyncGenerator<Uint8Array> {
  yield bytes
}

async function read(node: GuestApi, wanted: string, signal: AbortSignal): Promise<object> {
  const target = await cidOf(node, wanted, signal)
  const content = await node.openContent({ target, timeoutMs: SEARCH_MS }, { signal, terminal: '' })
  try {
    const { cid, name, size } = content
    if (size > MAX_BODY_BYTES)
      throw new HttpError(
        'too-large',
        `${name} is longer than ${MAX_BODY_BYTES} bytes: GET /api/v1/content/${cid}`
      )
    const bytes = Buffer.concat(await Array.fromAsync(content.read()))
    return { name, size, cid, content: bytes.toString() }
  } finally {
    content.close()
  }
}

/** A cid or a link as it is; of a name, the first file that is called so. */
async function cidOf(node: GuestApi, wanted: string, signal: AbortSignal): Promise<string> {
  if (/^(baf|Qm|p2p)/.test(wanted)) return wanted
  const text = `"${wanted.replaceAll('"', ' ')}"`
  const { hits } = await collectSearch(node.search({ text, timeoutMs: SEARCH_MS }, { signal, terminal: '' }))
  const found = hits.find(({ name }) => name === wanted)
  if (found !== undefined) return found.cid
  throw new NodeError({ code: 'not-found', message: `nobody who could be asked has a file ${wanted}` })
}
