/**
 * A separate HTTP server for phones without p2pnode, used by `send --web` and `receive`.
 *
 * It uses plain HTTP, because browsers would not trust this node's certificate, so any host on the LAN can
 * intercept the traffic. It is therefore separate from the API, and responds only under a secret path.
 */
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { type AddressInfo, createServer, type Server } from 'node:net'
import fastify, { type FastifyInstance } from 'fastify'
import type { PhoneUrls } from '../../../node/api/shapes.ts'
import { sameToken } from '../guard.ts'
import { closeServer } from '../server.ts'

/** A fixed port, so that a firewall rule can allow it. If it is in use, the server uses an ephemeral port. */
const PORT = 4802
const PATH_BYTES = 16

export interface PhoneNetwork {
  /** Returns the IP addresses to listen on, with the preferred one first. */
  addresses(): string[]
  onError(error: unknown): void
}

/** @param addRoutes - adds routes that begin with `/:path` */
export async function listenOnSecretPath(
  network: PhoneNetwork,
  addRoutes: (app: FastifyInstance, path: string) => void
): Promise<{ urls: PhoneUrls } & AsyncDisposable> {
  const path = randomBytes(PATH_BYTES).toString('base64url')
  const app = fastify({ exposeHeadRoutes: false, forceCloseConnections: 'idle' })
  app.addHook('onRequest', async (request, reply) => {
    const [, given = ''] = request.url.split(/[/?]/)
    if (!sameToken(given, path)) return await reply.code(404).send('')
    reply.header('referrer-policy', 'no-referrer').header('x-content-type-options', 'nosniff')
    // A keep-alive connection would prevent the server from closing.
    reply.header('connection', 'close')
  })
  addRoutes(app, path)

  const [host = '127.0.0.1', ...otherHosts] = network.addresses()
  await app.listen({ host, port: PORT }).catch(async () => await app.listen({ host, port: 0 }))
  const bound = await Promise.all(
    otherHosts.map(each => listenAlso(app, each, network).catch(error => void network.onError(error)))
  )
  const others = bound.filter(server => server !== undefined)

  const urlOf = (server: Server): string => {
    const { address, port } = server.address() as AddressInfo
    return `http://${address}:${port}/${path}`
  }
  const close = async (): Promise<undefined> => {
    await Promise.all([app.close(), ...others.map(server => server[Symbol.asyncDispose]())])
  }
  return {
    urls: { url: urlOf(app.server), ...(others.length > 0 && { otherUrls: others.map(urlOf) }) },
    [Symbol.asyncDispose]: () => closeServer({ server: app.server, close })
  }
}

/**
 * Passes the connections of a further address to `app`. A wildcard address would include adapters that are
 * not permitted.
 */
async function listenAlso(app: FastifyInstance, host: string, { onError }: PhoneNetwork): Promise<Server> {
  const server = createServer({ allowHalfOpen: true, noDelay: true }, socket =>
    app.server.emit('connection', socket)
  )
  server.maxConnections = app.server.maxConnections

  const listen = (port: number): Promise<unknown> => once(server.listen(port, host), 'listening')
  await listen(PORT).catch(() => listen(0))
  return server.on('error', onError)
}
