/**
 * Selects which of a node's addresses to show to a user who wants to connect to it.
 */
const LOOPBACK = /^\/(ip4\/127\.|ip6\/::1\/|dns[46]?\/localhost\/)/
/** Private, shared, link-local and other special-purpose ranges that interfaces use (RFC 6890). */
const PRIVATE_IPV4 =
  /^\/ip4\/(10|100\.(6[4-9]|[7-9]\d|1[01]\d|12[0-7])|169\.254|172\.(1[6-9]|2\d|3[01])|192\.(168|0\.[02])|198\.1[89])\./
const ROUTABLE = /^\/(ip4\/|ip6\/[23][\da-f]{3}:|dns\w*\/[^/]+\.(?!(local|lan|internal)\/)[^./]+\/)/
const WEBSOCKET = /\/tcp\/\d+\/(tls\/)?wss?(\/|$)/

const MAX_LINK_ADDRESSES = 3

/** Addresses in the form that `--bootstrap` accepts. Each is undefined if the node has no such address. */
export interface JoinAddresses {
  /** The address to use from other networks: a public address of the node, or that of its relay. */
  elsewhere: string | undefined
  lan: string | undefined
  loopback: string | undefined
}

/**
 * @param addresses - multiaddrs, the preferred one first
 * @param isReachable - false if dialling the node's own public addresses has failed
 */
export function addressesForJoining(addresses: readonly string[], isReachable = true): JoinAddresses {
  const relays = addresses.flatMap(address => /^(.+)\/p2p-circuit\b/.exec(address)?.[1] ?? [])
  const own = addresses.filter(address => !address.includes('/p2p-circuit') && !LOOPBACK.test(address))
  return {
    // A node has relays only while it is not reachable itself.
    elsewhere:
      preferredAddress(relays.filter(isPublic)) ??
      (isReachable ? preferredAddress(own.filter(isPublic)) : undefined),
    lan: preferredAddress(own.filter(address => !isPublic(address))),
    loopback: preferredAddress(addresses.filter(address => LOOPBACK.test(address)))
  }
}

/** Selects the addresses to embed in a share link, few enough for a legible QR code. */
export function addressesForLink(addresses: readonly string[]): string[] {
  const nonLocal = addresses.filter(address => !/^\/(ip4\/127\.|ip6\/(::1|fe80:))/.test(address))
  return preferredAddresses(nonLocal.length > 0 ? nonLocal : addresses, MAX_LINK_ADDRESSES)
}

/**
 * Returns the first `count` addresses, but gives priority to one public TCP address and one public WebSocket
 * address.
 */
export function preferredAddresses(addresses: readonly string[], count: number): string[] {
  const reachable = [false, true].flatMap(
    kind => addresses.find(each => isPublic(each) && WEBSOCKET.test(each) === kind) ?? []
  )
  const chosen = [...new Set([...reachable, ...addresses])].slice(0, count)
  return [...new Set(addresses)].filter(address => chosen.includes(address))
}

function isPublic(address: string): boolean {
  return ROUTABLE.test(address) && !LOOPBACK.test(address) && !PRIVATE_IPV4.test(address)
}

/**
 * Picks an address and returns its short form, if it has one. Prefers IPv4, whose short form can be read
 * aloud.
 */
function preferredAddress(addresses: readonly string[]): string | undefined {
  const address = addresses.find(one => one.startsWith('/ip4/')) ?? addresses[0]
  return address
    ?.replace(/^\/ip4\/([\d.]+)\/tcp\/(\d+)\/p2p\/\w+$/, '$1:$2')
    .replace(/^\/dns\/([^/]+)\/tcp\/443\/tls\/ws\/p2p\/\w+$/, 'wss://$1')
}
