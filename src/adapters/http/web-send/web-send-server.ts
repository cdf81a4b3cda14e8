/**
 * The routes of `send --web`: a landing page, and the file or archive that is being sent.
 */
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import type { WebSend, WebSendContent, WebSendServer } from '../../../node/features/send/send-ports.ts'
import type { BrowserUploadMeter } from '../../../node/network/upload/browser-upload-meter.ts'
import { sendContent } from '../content.ts'
import { LANDING_PAGE_CSP, landingPage } from './landing-page.ts'
import { listenOnSecretPath, type PhoneNetwork } from './secret-listener.ts'
import { SentRanges } from './sent-ranges.ts'
import { zipOf } from './zip.ts'

/**
 * The maximum number of browsers whose progress is tracked. There may be many, because any host that
 * intercepts the traffic learns the secret URL.
 */
const MAX_BROWSERS = 64
/**
 * A response that the browser stops reading is aborted after this many ms, because it would keep the `send`
 * command from finishing.
 */
const STALLED_MS = 120_000

export function webSendServer(network: PhoneNetwork, meter: BrowserUploadMeter): WebSendServer {
  return {
    open: async send => await listenOnSecretPath(network, (app, path) => addRoutes(app, send, path, meter))
  }
}

function addRoutes(app: FastifyInstance, send: WebSend, path: string, meter: BrowserUploadMeter): void {
  /** The ranges sent to each browser, by IP address. */
  const browsers = new Map<string, SentRanges>()
  let contentPromise: Promise<WebSendContent> | undefined

  app.addHook('onRequest', async () => send.onRequest())
  app.setErrorHandler((error, _, reply) =>
    reply
      .code(503)
      .type('text/plain; charset=utf-8')
      .send((error as Error).message)
  )

  app.get('/:path', async (request, reply) => {
    const { name, size } = await content()
    const language = String(request.headers['accept-language'])
    reply.header('content-security-policy', LANDING_PAGE_CSP).type('text/html; charset=utf-8')
    return landingPage({ nickname: send.nickname, name, size, link: `/${path}/file`, language })
  })

  app.route({
    method: ['GET', 'HEAD'],
    url: '/:path/file',
    handler: async (request, reply) => {
      const fullContent = await content()
      await send.checkUnchanged(request.ip)
      // Without a media type the browser saves the file instead of showing it.
      return await sendContent(request, reply, {
        ...withProgress(metered(fullContent, request, reply), request, reply),
        mime: '',
        close: () => undefined
      })
    }
  })

  /**
   * Returns the single file or the ZIP archive to serve. It is built once, so that all range requests read
   * the same bytes.
   */
  function content(): Promise<WebSendContent> {
    contentPromise ??= send.items().then(items => {
      const [only, another] = items
      return only?.content !== undefined && another === undefined
        ? only.content
        : zipOf(items, send.name, Date.now())
    })
    return contentPromise
  }

  function metered(content: WebSendContent, { socket }: FastifyRequest, reply: FastifyReply): WebSendContent {
    const closed = new AbortController()
    reply.raw.once('close', () => closed.abort())

    const file = { root: path, name: content.name, size: content.size }
    const upload = { address: socket.remoteAddress ?? '0.0.0.0', file, signal: closed.signal }
    return { ...content, read: range => meter(content.read(range), upload) }
  }

  /** Wraps `content` to report how much of it has been sent to this browser, across all its requests. */
  function withProgress(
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

    const receiver = send.onReceiverConnected(ip)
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
          send.onProgress(ip, sent.bytes / content.size)
        }

        reply.raw.once('finish', () => sent.bytes === content.size && send.onSent(ip))
      }
    }
  }
}
