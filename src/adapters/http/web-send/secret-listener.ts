/**
 * A separate HTTP server for phones without p2pnode, used by `send --web` and `receive`.
 *
 * It uses plain HTTP, because browsers would not trust this node's certificate, so any host on the LAN can intercept the traffic.
 * It is therefore separate from the API, and responds only under a secret path.
 */
import { randomBytes } from 'node:crypto'
import type { AddressInfo } from 'node:net'
import fastify, { type FastifyInstance } from 'fastify'
import { sameToken } from '../guard.ts'
import { closeServer } from '../server.ts'

/** A fixed port, so that a firewall rule can allow it. If it is in use, the server uses an ephemeral port. */
const PORT = 4802
const PATH_BYTES = 16

/** @param addRoutes - adds routes that begin with `/:path` */
export async function listenOnSecretPath(
  host: string,
  addRoutes: (app: FastifyInstance, path: string) => void
): Promise<{ url: string } & AsyncDisposable> {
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
  await app.listen({ host, port: PORT }).catch(async () => await app.listen({ host, port: 0 }))
  const { port } = app.server.address() as AddressInfo
  return { url: `http://${host}:${port}/${path}`, [Symbol.asyncDispose]: () => closeServer(app) }
}
