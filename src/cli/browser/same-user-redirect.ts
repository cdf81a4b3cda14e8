/**
 * Hands a secret URL to a browser that cannot read our files, without putting it on a command line. Linux
 * only.
 *
 * The browser gets the address of a redirect on loopback. Other users can see that address, but the redirect
 * responds only to a socket that belongs to the same user, and only once.
 */
import { once } from 'node:events'
import { readFile } from 'node:fs/promises'
import type { AddressInfo, Socket } from 'node:net'
import { endianness } from 'node:os'
import { untilAborted } from '../../base/abort.ts'

export const SOCKET_TABLE = '/proc/net/tcp'
const LOOPBACK_HEX = endianness() === 'LE' ? '0100007F' : '7F000001'
/**
 * The code of an established connection in /proc/net/tcp. Sockets in other states may be listed there with
 * uid 0.
 */
const ESTABLISHED = '01'

export interface SameUserRedirect extends Disposable {
  url: string
  /** Resolves to true once the redirect has been followed, or to false when `signal` aborts. */
  waitUntilFollowed(signal: AbortSignal): Promise<boolean>
}

export async function serveSameUserRedirect(target: string, uid: number): Promise<SameUserRedirect> {
  const path = `/${Buffer.from(crypto.getRandomValues(new Uint8Array(16))).toString('hex')}`
  const { promise, resolve } = Promise.withResolvers<boolean>()
  let isUsed = false
  // Imported lazily, so that short commands start faster.
  const { createServer } = await import('node:http')
  const server = createServer((request, response) => {
    const refuse = (reason: string): void =>
      void response.writeHead(403, { 'content-type': 'text/plain; charset=utf-8' }).end(`${reason}\n`)
    if (request.url !== path) return refuse('Unknown address.')
    ownerOf(request.socket).then(
      owner => {
        if (owner !== uid || isUsed) return refuse('Use the address that this command prints: p2pnode open')
        isUsed = true
        response.once('close', () => resolve(true))
        response.writeHead(302, { location: target, 'cache-control': 'no-store', connection: 'close' }).end()
      },
      (error: Error) => refuse(error.message)
    )
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}${path}`,
    waitUntilFollowed: signal => Promise.race([promise, untilAborted(signal).then(() => false)]),
    [Symbol.dispose]: () => server.close().closeAllConnections()
  }
}

/** Returns the uid that owns the other end of a loopback connection. See proc_net(5) for the columns. */
async function ownerOf({
  remoteAddress,
  remotePort = 0,
  localPort = 0
}: Socket): Promise<number | undefined> {
  // Another user could connect from 127.0.0.2, with the port number of one of our sockets.
  if (remoteAddress !== '127.0.0.1') return undefined
  const end = (port: number): string => `${LOOPBACK_HEX}:${port.toString(16).toUpperCase().padStart(4, '0')}`
  for (const line of (await readFile(SOCKET_TABLE, 'utf8')).split('\n')) {
    const [, local, remote, state, , , , uid] = line.trim().split(/\s+/)
    if (local === end(remotePort) && remote === end(localPort) && state === ESTABLISHED) return Number(uid)
  }
  return undefined
}
