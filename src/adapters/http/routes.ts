/**
 * Every route under /api/v1, in one table. A handler asks one thing of the node and gives back what it says; refusals
 * are thrown. Where a stream is possible, the Accept header chooses.
 */

import type {
  FastifyBaseLogger,
  FastifyInstance,
  FastifyReply,
  FastifyRequest,
  RawServerDefault
} from 'fastify'
import type { ZodTypeProvider } from 'fastify-type-provider-zod'
import * as z from 'zod'
import type { NodeApi } from '../../node/api/api.ts'
import { badInput, NodeError } from '../../node/api/errors.ts'
import { MAX_SEND_BODY_BYTES, MAX_VALUES_BYTES } from '../../node/api/limits.ts'
import {
  addValuesBodySchema,
  aggregateQuerySchema,
  audienceBodySchema,
  connectBodySchema,
  contentParamsSchema,
  contentPathSchema,
  contentQuerySchema,
  eventsQuerySchema,
  getBodySchema,
  homeConfirmation,
  idParamsSchema,
  linkQuerySchema,
  peerParamsSchema,
  previewBodySchema,
  removeValuesBodySchema,
  removeValuesQuerySchema,
  scanBodySchema,
  searchQuerySchema,
  sendBodySchema,
  shareBodySchema,
  ticketParamsSchema,
  valuesQuerySchema,
  wantBodySchema
} from '../../node/api/requests.ts'
import {
  aggregateSchema,
  checkSchema,
  contactSchema,
  downloadSchema,
  getEventSchema,
  linkSchema,
  nodeEventSchema,
  peerSchema,
  previewSchema,
  sendEventSchema,
  servedSchema,
  shareSchema,
  statsSchema,
  statusSchema,
  uploadSchema,
  valueSchema,
  wantSchema
} from '../../node/api/shapes.ts'
import { isSentContent } from '../../node/send/receiving.ts'
import { isCode } from '../../send/index.ts'
import type { Answers } from './answers.ts'
import {
  asEntryEvents,
  asEvents,
  asNumbered,
  collectSearch,
  each,
  startDownload,
  wantsEvents
} from './answers.ts'
import { sendContent } from './content.ts'
import type { Callers } from './page/session-routes.ts'
import { checkHome } from './publishing.ts'
import { changes, either, gives, says, streams } from './route-docs.ts'
import { entrySchema, errorSchema, searchEventSchema, searchResultSchema } from './search-schemas.ts'
import { terminalOf } from './terminal.ts'

export type Api = FastifyInstance<
  RawServerDefault,
  FastifyRequest['raw'],
  FastifyReply['raw'],
  FastifyBaseLogger,
  ZodTypeProvider
>

/** The only one that a ticket opens. */
export const CONTENT_ROUTE = '/content/:cid'

const receiptSchema = z.object({ confirmed: z.literal(true) })
const leavingSchema = z.object({ leaving: z.literal(true) })
const entryEventSchema = z.discriminatedUnion('type', [
  entrySchema.extend({ type: z.literal('entry') }),
  z.object({ type: z.literal('done'), entries: z.number() })
])
const checkList = z.object({ checks: z.array(checkSchema) })
const shareList = z.object({ shares: z.array(shareSchema) })
const entryList = z.object({ entries: z.array(entrySchema) })
const downloadList = z.object({ downloads: z.array(downloadSchema) })
const uploadList = z.object({ uploads: z.array(uploadSchema) })
const wantList = z.object({ wants: z.array(wantSchema) })
const valueList = z.object({ values: z.array(valueSchema) })
const peerList = z.object({ peers: z.array(peerSchema) })

const downloadAnswers = {
  summary: 'downloads a file: progress as events, or 202 while the download continues in the background',
  response: {
    200: { description: 'progress', content: { 'text/event-stream': { schema: getEventSchema } } },
    202: downloadSchema,
    default: errorSchema
  }
}

const contentAnswers = {
  summary: 'the bytes of a file, or a range of them, downloaded as needed',
  response: {
    200: { description: 'all', content: { 'application/octet-stream': { schema: z.string() } } },
    206: { description: 'a range', content: { 'application/octet-stream': { schema: z.string() } } },
    default: errorSchema
  }
}

export function addRoutes(
  app: Api,
  node: NodeApi,
  answers: Answers,
  { contentPath, nodeFor }: Callers
): void {
  // The node
  app.get('/status', { schema: gives('a summary of the node', statusSchema) }, request =>
    nodeFor(request).status()
  )
  app.get('/stats', { schema: gives('counters of what was sent and dropped', statsSchema) }, () =>
    node.stats()
  )
  app.get('/doctor', { schema: gives('checks for problems', checkList) }, async (request, reply) => ({
    checks: await nodeFor(request).doctor({ signal: answers.signal(reply) })
  }))
  app.get(
    '/events',
    {
      schema: { querystring: eventsQuerySchema, ...streams('events, live', nodeEventSchema) }
    },
    (request, reply) => {
      const signal = answers.signal(reply)
      // An EventSource that comes back asks for the same address, which says where it once began.
      const sinceId = lastEventId(request) ?? request.query.since
      return answers.events(reply, signal, asNumbered(nodeFor(request).events({ signal, sinceId })))
    }
  )
  app.post(
    '/leave',
    { schema: says(202, 'says goodbye to the network and stops the node', leavingSchema) },
    async (request, reply) => leave(node, request, reply)
  )

  // Shares
  app.get('/shares', { schema: gives('shares of this node', shareList) }, request => ({
    shares: nodeFor(request).shares()
  }))
  app.post(
    '/shares',
    {
      schema: {
        body: shareBodySchema.extend(homeConfirmation),
        ...says(201, 'shares a folder or file', shareSchema)
      }
    },
    async (request, reply) => {
      const { path, yes, ...options } = request.body
      await checkHome({ path, yes })
      return reply.code(201).send(await node.share(path, options))
    }
  )
  app.get('/served', { schema: gives('what this node serves besides its shares', servedSchema) }, () =>
    node.served()
  )
  app.patch(
    '/shares/:id',
    {
      schema: {
        params: idParamsSchema,
        body: audienceBodySchema,
        ...gives('changes the audience of a share', shareSchema)
      }
    },
    request => node.setAudience(request.params.id, request.body.to)
  )
  app.delete(
    '/shares/:id',
    {
      schema: {
        params: idParamsSchema,
        ...gives('stops sharing, by id or path', shareSchema)
      }
    },
    request => node.unshare(request.params.id)
  )
  app.post(
    '/shares/scan',
    {
      schema: { body: scanBodySchema, ...gives('rescans shares; answers when all is hashed', shareList) }
    },
    async (request, reply) => ({
      shares: await node.scan(request.body?.id, { signal: answers.signal(reply) })
    })
  )
  app.post(
    '/shares/preview',
    {
      schema: {
        body: previewBodySchema,
        ...streams('lists what would be shared or left out, and shares nothing', previewSchema)
      }
    },
    (request, reply) => {
      const { path, ...options } = request.body
      const signal = answers.signal(reply)
      return answers.events(reply, signal, asEvents(node.previewShare(path, { ...options, signal })))
    }
  )
  app.post('/shares/pause', { schema: gives('pauses hashing', shareList) }, () => ({
    shares: node.pauseHashing()
  }))
  app.post('/shares/resume', { schema: gives('resumes hashing', shareList) }, () => ({
    shares: node.resumeHashing()
  }))
  app.get(
    '/link',
    {
      schema: { querystring: linkQuerySchema, ...gives('a link to something shared, for others', linkSchema) }
    },
    request => nodeFor(request).link(request.query.target)
  )
  app.get(
    '/entries',
    { schema: either('files and folders that this node shares', entryList, entryEventSchema) },
    (request, reply) => {
      const entries = each(node.entries())
      if (wantsEvents(request)) return answers.events(reply, answers.signal(reply), asEntryEvents(entries))
      return answers.list(reply, 'entries', entries)
    }
  )

  // Search
  app.get(
    '/search',
    {
      schema: { querystring: searchQuerySchema, ...either('searches', searchResultSchema, searchEventSchema) }
    },
    async (request, reply) => {
      const signal = answers.signal(reply)
      const events = nodeFor(request).search(request.query, { signal, terminal: terminalOf(request) })
      return wantsEvents(request)
        ? answers.events(reply, signal, asEvents(events))
        : await collectSearch(events)
    }
  )
  app.get(
    '/browse/:peer',
    {
      schema: { params: peerParamsSchema, ...either('files that a peer shares', entryList, entryEventSchema) }
    },
    (request, reply) => {
      const signal = answers.signal(reply)
      const entries = nodeFor(request).browse(request.params.peer, { signal, terminal: terminalOf(request) })
      if (wantsEvents(request)) return answers.events(reply, signal, asEntryEvents(entries))
      return answers.list(reply, 'entries', entries)
    }
  )

  app.get('/wants', { schema: gives('saved searches and their latest matches', wantList) }, request => ({
    wants: nodeFor(request).wants()
  }))
  app.post(
    '/wants',
    { schema: { body: wantBodySchema, ...says(201, 'saves a search', wantSchema) } },
    async (request, reply) => {
      const { text, get } = request.body
      return reply.code(201).send(await nodeFor(request).addWant(text, { get }))
    }
  )
  app.delete(
    '/wants/:id',
    { schema: { params: idParamsSchema, ...gives('deletes a saved search', wantSchema) } },
    request => nodeFor(request).removeWant(request.params.id)
  )

  // Transfers
  app.get('/downloads', { schema: gives('downloads, finished ones too', downloadList) }, request => ({
    downloads: nodeFor(request).downloads()
  }))
  app.post('/downloads', { schema: { body: getBodySchema, ...downloadAnswers } }, async (request, reply) => {
    const terminal = terminalOf(request)
    if (!wantsEvents(request)) {
      const events = nodeFor(request).get(request.body, { signal: answers.closing, terminal })
      return reply.code(202).send(await startDownload(events))
    }
    const signal = answers.signal(reply)
    return answers.events(reply, signal, asEvents(nodeFor(request).get(request.body, { signal, terminal })))
  })
  app.post('/downloads/:id/pause', { schema: changes('pauses a download') }, request =>
    nodeFor(request).pause(request.params.id)
  )
  app.post('/downloads/:id/resume', { schema: changes('resumes a download') }, request =>
    nodeFor(request).resume(request.params.id)
  )
  app.delete(
    '/downloads/:id',
    { schema: changes('cancels a download, or removes a finished one from the list') },
    request => nodeFor(request).cancel(request.params.id)
  )
  app.post(
    '/sends',
    {
      bodyLimit: MAX_SEND_BODY_BYTES,
      schema: {
        body: sendBodySchema,
        ...streams('sends files to whoever has the code, for as long as the client listens', sendEventSchema)
      }
    },
    (request, reply) => {
      const signal = answers.signal(reply)
      return answers.events(reply, signal, asEvents(node.send(request.body, { signal })))
    }
  )
  app.get(
    '/uploads',
    { schema: gives('what others are downloading from this node', uploadList) },
    request => ({
      uploads: nodeFor(request).uploads()
    })
  )

  app.route({
    method: ['GET', 'HEAD'],
    url: CONTENT_ROUTE,
    schema: { params: contentParamsSchema, querystring: contentQuerySchema, ...contentAnswers },
    handler: async (request, reply) => {
      const signal = answers.signal(reply)
      const { ticket: _, ...options } = request.query
      const wanted = { target: request.params.cid, ...options }
      const content = await nodeFor(request).openContent(wanted, { signal, terminal: terminalOf(request) })
      // It aborts with the end of every answer, also of one that is never sent.
      signal.addEventListener('abort', () => content.close(), { once: true })
      if (signal.aborted) content.close()
      return await sendContent(request, reply, content)
    }
  })
  app.post(
    `${CONTENT_ROUTE}/receipt`,
    {
      schema: {
        params: contentParamsSchema,
        querystring: contentQuerySchema.pick({ timeoutMs: true }),
        ...gives('tells the sender of a code that the file was read and saved', receiptSchema)
      }
    },
    async (request, reply) => {
      if (!isCode(request.params.cid)) throw badInput('cid', 'only the code of a send takes a receipt')
      const content = await nodeFor(request).openContent(
        { target: request.params.cid, timeoutMs: request.query.timeoutMs },
        { signal: answers.signal(reply) }
      )
      try {
        if (isSentContent(content)) await content.confirm()
        return { confirmed: true as const }
      } finally {
        content.close()
      }
    }
  )
  app.get(
    `${CONTENT_ROUTE}/ticket`,
    {
      schema: {
        params: ticketParamsSchema,
        ...gives('a path to the content that needs no token, for players', contentPathSchema)
      }
    },
    request => ({ path: contentPath(request, request.params.cid) })
  )

  // Values
  app.get(
    '/values',
    { schema: { querystring: valuesQuerySchema, ...gives('numbers of this node', valueList) } },
    request => ({ values: node.values(request.query.name) })
  )
  app.post(
    '/values',
    {
      bodyLimit: MAX_VALUES_BYTES,
      schema: { body: addValuesBodySchema, ...says(201, 'adds values, all or none', valueList) }
    },
    async (request, reply) => {
      const { name, values } = request.body
      return reply.code(201).send({ values: await node.addValues(name, values) })
    }
  )
  app.delete(
    '/values',
    {
      schema: {
        querystring: removeValuesQuerySchema,
        body: removeValuesBodySchema.nullish(),
        ...gives('removes values, all or none: named in the body, or in the address', valueList)
      }
    },
    async request => {
      const { name, values } = request.body ?? request.query
      if (values === undefined) {
        const message =
          'values: say which ones to remove, or all; for example: /api/v1/values?name=temperature&values=12'
        throw new NodeError({ code: 'bad-input', field: 'values', message })
      }
      return { values: await node.removeValues(name, values === 'all' ? values : [values].flat()) }
    }
  )
  app.get(
    '/aggregate',
    { schema: { querystring: aggregateQuerySchema, ...gives('asks the whole network', aggregateSchema) } },
    (request, reply) => node.aggregate(request.query, { signal: answers.signal(reply) })
  )

  // Peers
  app.get('/peers', { schema: gives('contacts with open connections', peerList) }, () => ({
    peers: node.peers()
  }))
  app.post(
    '/peers',
    { schema: { body: connectBodySchema, ...gives('connects to an address', contactSchema) } },
    (request, reply) => node.connect(request.body.address, { signal: answers.signal(reply) })
  )
  app.delete(
    '/peers/:peer',
    { schema: { params: peerParamsSchema, ...gives('closes the connections to a peer', contactSchema) } },
    request => node.disconnect(request.params.peer)
  )

  app.get('/openapi.json', { schema: { hide: true } as object }, () => app.swagger())
}

/** Leaving stops this server, too, so the answer has to be out before. */
export function leave(node: NodeApi, request: FastifyRequest, reply: FastifyReply): FastifyReply {
  reply.raw.once('close', () => node.leave().catch(error => request.log.error(error)))
  return reply.code(202).header('connection', 'close').send({ leaving: true })
}

function lastEventId(request: FastifyRequest): number | undefined {
  const id = Number(request.headers['last-event-id'] ?? Number.NaN)
  return Number.isSafeInteger(id) && id >= 0 ? id : undefined
}
