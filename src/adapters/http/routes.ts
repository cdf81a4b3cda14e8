/**
 * Handlers of the node, share, search, transfer, value and peer operations. A handler makes one call to the node and
 * returns its result; refusals are thrown. Where a stream is possible, the Accept header chooses.
 */
import type { FastifyReply, FastifyRequest } from 'fastify'
import type { Download, DownloadState, NodeApi } from '../../node/api/api.ts'
import { badInput } from '../../node/api/errors.ts'
import { filesNamed } from '../../node/named-files.ts'
import { isSentContent } from '../../node/send/receiving.ts'
import { parseTarget } from '../../typed/parse-target.ts'
import {
  type Answers,
  asEntryEvents,
  asNumbered,
  collectSearch,
  each,
  startDownload,
  wantsEvents
} from './answers.ts'
import { sendContent } from './content.ts'
import { handlers } from './operations.ts'
import type { Callers } from './page/session-routes.ts'
import { checkHome } from './publishing.ts'
import { terminalOf } from './terminal.ts'
import { Archives } from './web-send/archives.ts'

export function nodeHandlers(node: NodeApi, answers: Answers, { contentPath, nodeFor }: Callers) {
  const archives = new Archives()
  const changeAll = async (
    change: 'pause' | 'resume',
    states: DownloadState[]
  ): Promise<{ downloads: Download[] }> => {
    const chosen = node.downloads().filter(({ state }) => states.includes(state))
    // All at once: a paused download would let the next one in the queue start.
    await Promise.all(chosen.map(({ id }) => node[change](id)))
    return { downloads: node.downloads() }
  }
  return handlers({
    'GET /status': request => nodeFor(request).status(),
    'GET /stats': () => node.stats(),
    'GET /doctor': async (request, reply) => ({
      checks: await nodeFor(request).doctor({ signal: answers.signal(reply) })
    }),
    'GET /events': (request, reply) => {
      const signal = answers.signal(reply)
      // A reconnecting EventSource repeats its original URL, so the header comes first.
      const sinceId = lastEventId(request) ?? request.query.since
      return answers.events(reply, signal, asNumbered(nodeFor(request).events({ signal, sinceId })))
    },
    'POST /leave': (request, reply) => leave(node, request, reply),
    'POST /restart': () => node.restart().then(() => ({ restarted: true as const })),
    'GET /settings': () => ({ settings: node.settings.list() }),
    'PUT /settings/:name': ({ params, body }) => node.settings.set(params.name, body.value),

    'GET /shares': request => ({ shares: nodeFor(request).shares() }),
    'POST /shares': async ({ body: { path, yes, ...options } }) => {
      await checkHome({ path, yes })
      return await node.share(path, options)
    },
    'GET /served': () => node.served(),
    'PATCH /shares/:id': ({ params, body }) => node.setAudience(params.id, body.to),
    'DELETE /shares/:id': ({ params }) => node.unshare(params.id),
    'POST /shares/scan': async ({ body }, reply) => ({
      shares: await node.scan(body?.id, { signal: answers.signal(reply) })
    }),
    'POST /shares/preview': ({ body: { path, ...options } }, reply) =>
      answers.stream(reply, signal => node.previewShare(path, { ...options, signal })),
    'POST /shares/forget-disk': ({ body }) => node.forgetDisk(body.path),
    'POST /shares/confirm': async () => ({ shares: await node.confirmShares() }),
    'POST /shares/pause': () => ({ shares: node.pauseHashing() }),
    'POST /shares/resume': () => ({ shares: node.resumeHashing() }),
    'GET /link': request => nodeFor(request).link(request.query.target),
    'GET /entries': (request, reply) => {
      const entries = each(node.entries())
      if (wantsEvents(request)) return answers.events(reply, answers.signal(reply), asEntryEvents(entries))
      return answers.list(reply, 'entries', entries)
    },

    'GET /search': (request, reply) => {
      const search = (signal: AbortSignal) =>
        nodeFor(request).search(request.query, { signal, terminal: terminalOf(request) })
      return wantsEvents(request)
        ? answers.stream(reply, search)
        : collectSearch(search(answers.signal(reply)))
    },
    'GET /lookup': (request, reply) =>
      filesNamed(nodeFor(request), request.query.name, answers.signal(reply)),
    'GET /browse/:peer': (request, reply) => {
      const signal = answers.signal(reply)
      const entries = nodeFor(request).browse(request.params.peer, { signal, terminal: terminalOf(request) })
      if (wantsEvents(request)) return answers.events(reply, signal, asEntryEvents(entries))
      return answers.list(reply, 'entries', entries)
    },
    'GET /listing': (request, reply) =>
      nodeFor(request).list(request.query, { signal: answers.signal(reply) }),
    'POST /archives': async (request, reply) => {
      // A browser shows an error here, but not once it has navigated to the archive.
      await nodeFor(request).selectFiles(request.body, { signal: answers.signal(reply) })
      return { path: contentPath(request, archives.add(request.body)) }
    },
    'GET /wants': request => ({ wants: nodeFor(request).wants() }),
    'POST /wants': request => nodeFor(request).addWant(request.body.text, request.body),
    'DELETE /wants/:id': request => nodeFor(request).removeWant(request.params.id),

    'GET /downloads': request => ({ downloads: nodeFor(request).downloads() }),
    'POST /downloads': (request, reply) => {
      const get = (signal: AbortSignal) =>
        nodeFor(request).get(request.body, { signal, terminal: terminalOf(request) })
      return wantsEvents(request) ? answers.stream(reply, get) : startDownload(get(answers.closing))
    },
    'POST /downloads/pause': () => changeAll('pause', ['queued', 'finding', 'downloading', 'verifying']),
    'POST /downloads/resume': () => changeAll('resume', ['paused']),
    'POST /downloads/:id/pause': request => nodeFor(request).pause(request.params.id),
    'POST /downloads/:id/resume': request => nodeFor(request).resume(request.params.id),
    'DELETE /downloads/:id': request => nodeFor(request).cancel(request.params.id),
    'POST /sends': ({ body }, reply) => answers.stream(reply, signal => node.send(body, { signal })),
    'POST /receives': ({ body }, reply) =>
      answers.stream(reply, signal => node.receive(body ?? {}, { signal })),
    'GET /arrivals': () => ({ arrivals: node.arrivals() }),
    'GET /uploads': request => ({ uploads: nodeFor(request).uploads() }),

    'GET /content/:cid': async (request, reply) => {
      const signal = answers.signal(reply)
      const { ticket: _, ...options } = request.query
      const wanted = { target: request.params.cid, ...options }
      const content =
        (await archives.open(wanted.target, nodeFor(request), signal)) ??
        (await nodeFor(request).openContent(wanted, { signal, terminal: terminalOf(request) }))
      // The signal aborts at the end of every response, even one that is never sent.
      signal.addEventListener('abort', () => content.close(), { once: true })
      if (signal.aborted) content.close()
      return await sendContent(request, reply, content)
    },
    'POST /content/:cid/receipt': async (request, reply) => {
      if (parseTarget(request.params.cid).kind !== 'code')
        throw badInput('cid', 'a receipt requires the code of a send')
      const content = await nodeFor(request).openContent(
        { target: request.params.cid, ...request.query },
        { signal: answers.signal(reply) }
      )
      try {
        if (isSentContent(content)) await content.confirm()
        return { confirmed: true as const }
      } finally {
        content.close()
      }
    },
    'GET /content/:cid/ticket': request => ({ path: contentPath(request, request.params.cid) }),

    'GET /follows': () => ({ follows: node.follows.list() }),
    'POST /follows': (request, reply) =>
      node.follows.add(request.body, { terminal: terminalOf(request), signal: answers.signal(reply) }),
    'POST /follows/resolve': ({ body }) => node.follows.resolve(body),
    'POST /follows/:id/confirm': ({ params }) => node.follows.confirm(params.id),
    'DELETE /follows/:id': ({ params }) => node.follows.remove(params.id),

    'GET /values': ({ query }) => ({ values: node.values(query.name) }),
    'POST /values': async ({ body }) => ({ values: await node.addValues(body.name, body.values) }),
    'DELETE /values': async request => {
      const { name, values } = request.body ?? request.query
      if (values === undefined)
        throw badInput(
          'values',
          'values: specify which ones to remove, or all; for example: /api/v1/values?name=temperature&values=12'
        )
      return { values: await node.removeValues(name, values === 'all' ? values : [values].flat()) }
    },
    'GET /aggregate': ({ query }, reply) => node.aggregate(query, { signal: answers.signal(reply) }),

    'GET /peers': () => ({ peers: node.peers() }),
    'POST /peers': ({ body }, reply) => node.connect(body.address, { signal: answers.signal(reply) }),
    'DELETE /peers/:peer': ({ params }) => node.disconnect(params.peer)
  })
}

/** Leaving stops this server too, so it starts after the response is sent. */
export function leave(node: NodeApi, request: FastifyRequest, reply: FastifyReply): { leaving: true } {
  reply.raw.once('close', () => node.leave().catch(error => request.log.error(error)))
  reply.header('connection', 'close')
  return { leaving: true }
}

function lastEventId(request: FastifyRequest): number | undefined {
  const id = Number(request.headers['last-event-id'] ?? Number.NaN)
  return Number.isSafeInteger(id) && id >= 0 ? id : undefined
}
