/**
 * Tracks which results of a lookup two index servers returned independently. A result from only one server
 * may be fabricated, and results from servers that failed a decoy test are ignored.
 */
export class ServerAgreement<Peer> {
  readonly #reporters = new Map<string, Set<Peer>>()
  readonly #isLiar: (peer: Peer) => boolean

  constructor(isLiar: (peer: Peer) => boolean = () => false) {
    this.#isLiar = isLiar
  }

  /**
   * Records an index server's results. Returns how many of them it is the second server to report, not
   * counting servers that failed a decoy test.
   */
  record(peer: Peer, cids: Iterable<string>): number {
    if (this.#isLiar(peer)) return 0
    let agreed = 0
    for (const cid of cids) {
      const reporters = this.#reporters.get(cid) ?? new Set()
      this.#reporters.set(cid, reporters)
      const others = [...reporters].filter(other => other !== peer && !this.#isLiar(other))
      if (others.length === 1 && !reporters.has(peer)) agreed++
      reporters.add(peer)
    }
    return agreed
  }
}
