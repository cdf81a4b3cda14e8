/**
 * The bootstrap nodes that name a HyperDHT network. An empty list means the public one.
 */

export const MAX_RENDEZVOUS_NODES = 8
/** With an IPv4 address or a name: HyperDHT has no IPv6. */
const HOST_PORT = /^[a-z\d][a-z\d.-]{0,252}:([1-9]\d{0,4})$/

export function isRendezvousNode(text: string): boolean {
  return Number(HOST_PORT.exec(text)?.[1]) <= 65_535
}

/** For messages. */
export function dhtName(nodes: readonly string[]): string {
  return nodes.length === 0 ? 'the public DHT (HyperDHT)' : `the DHT at ${nodes.join(', ')}`
}
