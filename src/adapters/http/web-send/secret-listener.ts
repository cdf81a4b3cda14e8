/**
 * A server of its own for a phone without p2pnode, shared by `send --web` and `receive`.
 *
 * It speaks plain HTTP, since no browser trusts a certificate of ours: anyone on the LAN can intercept it. So it is separate
 * from the API, and responds only below a secret path.
 */
import { randomBytes } from 'node:crypto'
import type { AddressInfo } from 'node:net'
import fastify, { type FastifyInstance } from 'fastify'
import { sameToken } from '../guard.ts'
import { close } from '../server.ts'

/** One that a firewall can be opened for; when it is taken, any. */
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
    // A connection that is kept alive would keep the server open.
    reply.header('connection', 'close')
  })
  addRoutes(app, path)
  await app.listen({ host, port: PORT }).catch(async () => await app.listen({ host, port: 0 }))
  const { port } = app.server.address() as AddressInfo
  return { url: `http://${host}:${port}/${path}`, [Symbol.asyncDispose]: () => close(app) }
}
