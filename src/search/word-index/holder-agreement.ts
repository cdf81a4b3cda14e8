/**
 * Tracks which results of a lookup two holders returned independently. A result from only one holder may be fabricated, and
 * results from known liars are ignored.
 */
export class HolderAgreement<Peer> {
  readonly #reporters = new Map<string, Set<Peer>>()
  readonly #isLiar: (peer: Peer) => boolean

  constructor(isLiar: (peer: Peer) => boolean = () => false) {
    this.#isLiar = isLiar
  }

  /** Records a holder's results. Returns how many of them it is the second holder to report, not counting known liars. */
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
