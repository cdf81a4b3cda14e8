/**
 * The names by which people refer to peers.
 */

export interface NamedPeer {
  peerId: string
  nickname?: string | null | undefined
}

/**
 * Returns the distinct peers that match a PeerId, `nickname~7f3k`, `~7f3k` or `nickname`. Case matters only
 * if a nickname matches exactly. A PeerId is tried first, because peers choose their nicknames.
 */
export function peersNamed<Peer extends NamedPeer>(typed: string, peers: readonly Peer[]): Peer[] {
  const text = typed.trim().normalize()
  const [, name = text, tail = ''] = /^(.*)~(\w+)$/s.exec(text) ?? []
  const named =
    (wanted: string, end: string, fold: (name: string) => string) =>
    ({ peerId, nickname }: Peer): boolean =>
      peerId.endsWith(end) &&
      (wanted === '' ? end !== '' : fold(nickname?.normalize() ?? '') === fold(wanted))
  const tests = [
    ({ peerId }: Peer): boolean => peerId === text,
    ...[String, (each: string): string => each.toLowerCase()].flatMap(fold => [
      named(name, tail, fold),
      named(text, '', fold)
    ])
  ]
  const found = tests.map(test => peers.filter(test)).find(matches => matches.length > 0) ?? []
  return [...new Map(found.map(peer => [peer.peerId, peer])).values()]
}

/** Returns the nickname followed by the end of the PeerId, e.g. `ana~7f3k`. */
export function peerName({ peerId, nickname }: NamedPeer): string {
  return `${nickname ?? ''}~${peerId.slice(-4)}`
}

/** Returns a name for each peer that is unambiguous among `peers`. */
export function distinctNames(peers: readonly NamedPeer[]): string[] {
  return peers.map(peer => (peersNamed(peerName(peer), peers).length === 1 ? peerName(peer) : peer.peerId))
}
