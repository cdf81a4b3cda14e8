/**
 * The routes of `send --web`: a landing page, and the one thing that is sent.
 */
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import type { WebSend, WebSendContent, WebSendServer } from '../../../node/send/send-ports.ts'
import { sendContent } from '../content.ts'
import { landingPage, POLICY } from './landing-page.ts'
import { listenOnSecretPath } from './secret-listener.ts'
import { SentRanges } from './sent-ranges.ts'
import { zipOf } from './zip.ts'

/** That fetch the same thing: whoever reads along has the path, too. */
const MAX_BROWSERS = 64
/** A response that nobody reads is dropped after this time, ms: it would keep the send open. */
const STALLED_MS = 120_000

/** @param address - of this machine, in the LAN */
export function webSendServer(address: () => string): WebSendServer {
  return {
    open: async offer => await listenOnSecretPath(address(), (app, path) => addRoutes(app, offer, path))
  }
}

function addRoutes(app: FastifyInstance, offer: WebSend, path: string): void {
  /** By IP address. */
  const browsers = new Map<string, SentRanges>()
  let made: Promise<WebSendContent> | undefined
  app.addHook('onRequest', async () => offer.onRequest())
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

  /** Made once, so that every range comes from the same bytes. */
  function content(): Promise<WebSendContent> {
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
    content: WebSendContent,
    { socket, method }: FastifyRequest,
    reply: FastifyReply
  ): WebSendContent {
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
