/**
 * A way out for one thing that is sent: a server of its own, for a phone without p2pnode.
 *
 * It speaks plain HTTP, since no browser knows a certificate of ours: whoever reads along in the LAN reads all of it. So
 * it has nothing to do with the API, and nothing but this one thing; whoever finds its port finds nothing without the path.
 */
import { randomBytes } from 'node:crypto'
import type { AddressInfo } from 'node:net'
import fastify, { type FastifyInstance, type FastifyReply, type FastifyRequest } from 'fastify'
import type { OfferedContent, WebDoor, WebOffer } from '../../../node/send/send-ports.ts'
import { sendContent } from '../content.ts'
import { sameToken } from '../guard.ts'
import { close } from '../server.ts'
import { landingPage, POLICY } from './landing-page.ts'
import { SentRanges } from './sent-ranges.ts'
import { zipOf } from './zip.ts'

/** One that a firewall can be opened for; when it is taken, any. */
const PORT = 4802
const PATH_BYTES = 16
/** That fetch the same thing: whoever reads along has the path, too. */
const MAX_BROWSERS = 64
/** A response that nobody reads is dropped after this time, ms: it would keep the send open. */
const STALLED_MS = 120_000

/** @param address - of this machine, in the LAN */
export function webDoor(address: () => string): WebDoor {
  return {
    async open(offer) {
      const host = address()
      const path = randomBytes(PATH_BYTES).toString('base64url')
      const app = doorTo(offer, path)
      await app.listen({ host, port: PORT }).catch(async () => await app.listen({ host, port: 0 }))
      const { port } = app.server.address() as AddressInfo
      return { url: `http://${host}:${port}/${path}`, [Symbol.asyncDispose]: () => close(app) }
    }
  }
}

function doorTo(offer: WebOffer, path: string): FastifyInstance {
  const app = fastify({ exposeHeadRoutes: false, forceCloseConnections: 'idle' })
  /** By IP address. */
  const browsers = new Map<string, SentRanges>()
  let made: Promise<OfferedContent> | undefined
  app.addHook('onRequest', async (request, reply) => {
    const [, given = ''] = request.url.split(/[/?]/)
    if (!sameToken(given, path)) return await reply.code(404).send('')
    offer.onRequest()
    reply.header('referrer-policy', 'no-referrer').header('x-content-type-options', 'nosniff')
    // One that is kept alive would keep the door open.
    reply.header('connection', 'close')
  })
  app.setErrorHandler((error, _, reply) =>
    reply
      .code(503)
      .type('text/plain; charset=utf-8')
      .send((error as Error).message)
  )
  app.get('/:path', async (request, reply) => {
    const { name, size } = await content()
    const language = String(request.headers['accept-language'])
    reply.header('content-security-policy', POLICY).type('text/html; charset=utf-8')
    return landingPage({ nickname: offer.nickname, name, size, link: `/${path}/file`, language })
  })
  app.route({
    method: ['GET', 'HEAD'],
    url: '/:path/file',
    handler: async (request, reply) => {
      const whole = await content()
      await offer.checkUnchanged()
      // Without a media type the browser saves the file instead of showing it.
      return await sendContent(request, reply, {
        ...counted(whole, request, reply),
        mime: '',
        close: () => undefined
      })
    }
  })
  return app

  /** Made once, so that every range comes from the same bytes. */
  function content(): Promise<OfferedContent> {
    made ??= offer.items().then(items => {
      const [only, another] = items
      return only?.content !== undefined && another === undefined
        ? only.content
        : zipOf(items, offer.name, Date.now())
    })
    return made
  }

  /** Reports how much of the content this browser was sent, over all its requests. */
  function counted(
    content: OfferedContent,
    { socket, method }: FastifyRequest,
    reply: FastifyReply
  ): OfferedContent {
    const { remoteAddress: ip } = socket
    // The browser may have disconnected while the files were hashed.
    if (ip === undefined || socket.destroyed || method === 'HEAD') return content
    if (!browsers.has(ip) && browsers.size >= MAX_BROWSERS) return content
    const sent = browsers.get(ip) ?? new SentRanges()
    browsers.set(ip, sent)
    const receiver = offer.onReceiver(ip)
    socket.setTimeout(STALLED_MS)
    reply.raw.once('close', () => receiver[Symbol.dispose]())
    return {
      ...content,
      async *read(range = {}) {
        const { start = 0 } = range
        let end = start
        for await (const bytes of content.read(range)) {
          yield bytes
          end += bytes.byteLength
          sent.add({ start, end })
          offer.onProgress(ip, sent.bytes / content.size)
        }
        reply.raw.once('finish', () => sent.bytes === content.size && offer.onSent(ip))
      }
    }
  }
}
