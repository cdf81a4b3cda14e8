/**
 * Finds the peers that may be sending with a code. No query reaches a stranger, and no temporary node forwards
 * one, so a search alone would miss senders.
 */
import type { PeerKey } from '../../base/ports.ts'
import { merged } from '../../node/files/download/sources/provider-finder.ts'
import type { FeatureBase } from './downloads.ts'
import type { TemporaryNodeSends } from './temporary-node-sends.ts'

export class CodeSenders {
  readonly #base: Pick<FeatureBase, 'network' | 'search'>
  readonly #outside: TemporaryNodeSends
  readonly #onError: (error: unknown) => void

  constructor(
    base: Pick<FeatureBase, 'network' | 'search'>,
    outside: TemporaryNodeSends,
    onError: (error: unknown) => void
  ) {
    this.#base = base
    this.#outside = outside
    this.#onError = onError
  }

  /** Returns the connected peers with which no search link is possible, and which may be the sender. */
  outsiders(): PeerKey[] {
    const { access, supervisor, contacts } = this.#base.network
    const visited = supervisor.visits().map(({ peer }) => peer)

    return contacts.list().flatMap(({ peer, path }) => {
      const isOutsider = access.isStranger(peer) || supervisor.refusals.has(peer)
      return isOutsider && (path === 'lan' || access.isNamed(peer) || visited.includes(peer)) ? peer : []
    })
  }

  async *find(address: string, signal: AbortSignal): AsyncGenerator<PeerKey> {
    const { network, search } = this.#base
    const nearby = new Set([...this.outsiders(), ...network.lanPeers()])
    const unlinked = [...nearby].filter(peer => !network.links.isNeighbour(peer))

    yield* merged([
      search.finder.find(address, signal),
      this.#behindVisited(address, signal),
      ...unlinked.map(peer => this.#ifReachable(peer, signal))
    ])
  }

  /** Asking a peer takes turns with the others, so it is yielded only once it is connected. */
  async *#ifReachable(peer: PeerKey, signal: AbortSignal): AsyncGenerator<PeerKey> {
    const connection = await this.#base.network.dialer
      .connectWithoutUpgrade(peer, signal)
      .catch(this.#onError)
    if (connection) yield peer
  }

  /** A temporary node searches the network of a stranger whose address came with the code. */
  async *#behindVisited(address: string, signal: AbortSignal): AsyncGenerator<PeerKey> {
    const { access, supervisor, contacts } = this.#base.network
    const bootstrap = supervisor.visits().flatMap(each => (access.isStranger(each.peer) ? each.address : []))
    if (bootstrap.length === 0) return

    for await (const { peer, addresses } of this.#outside.providersOf(address, bootstrap, signal)) {
      await contacts.remember(peer, addresses)
      yield peer
    }
  }
}
