import { lookup } from 'node:dns/promises'
import { type Multiaddr, multiaddr } from '@multiformats/multiaddr'
import { abortable } from '../../../base/abort.ts'

/** The maximum number of a name's IP addresses that are dialled. */
const MAX_RESOLVED = 16
const PLAIN_TCP_NAME = /^\/dns([46]?)\/([^/]+)(\/tcp\/\d+(?:\/p2p\/[^/]+)?)$/

/**
 * Replaces the host name of a plain TCP address with each of its IP addresses. A socket would stop at the
 * first that accepts, even if it leads to this node or to the wrong peer. Other addresses stay unchanged: a
 * WebSocket needs its name for TLS and proxies.
 */
export async function resolveName(address: Multiaddr, signal: AbortSignal): Promise<Multiaddr[]> {
  const [, family, name, rest] = PLAIN_TCP_NAME.exec(address.toString()) ?? []
  if (name === undefined) return [address]

  const found = await abortable(lookup(name, { all: true, family: Number(family) }), signal)
  const distinct = new Set(found.map(each => `/ip${each.family}/${each.address}${rest}`))
  return [...distinct].slice(0, MAX_RESOLVED).map(text => multiaddr(text))
}
