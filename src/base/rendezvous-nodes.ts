/**
 * The bootstrap nodes that identify a HyperDHT network. An empty list means the public network.
 */

export const MAX_RENDEZVOUS_NODES = 8
/** `host:port` with an IPv4 address or a hostname, because HyperDHT does not support IPv6. */
const HOST_PORT = /^[a-z\d][a-z\d.-]{0,252}:([1-9]\d{0,4})$/

export function isRendezvousNode(text: string): boolean {
  return Number(HOST_PORT.exec(text)?.[1]) <= 65_535
}

/** Returns a description of the DHT for use in messages. */
export function describeDht(nodes: readonly string[]): string {
  return nodes.length === 0 ? 'the public DHT (HyperDHT)' : `the DHT at ${nodes.join(', ')}`
}
