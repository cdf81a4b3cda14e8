/**
 * Tracks the addresses that one searching node knows for providers behind NAT, and whether they are still
 * valid.
 *
 * An index record has the relay addresses that its provider had when it last published the word. As in the
 * real node, the DHT is queried only for a peer without any known address, so it does not replace stale ones.
 */
import { DEFAULT_RELAY_BYTES } from '../reach/limits.ts'
import { RelayQuota } from '../reach/relay-quota.ts'
import { uniform } from './hashed-random.ts'
import type { NatNetwork } from './nat-network.ts'
import type { World } from './world.ts'

export type ConnectionPath = 'direct' | 'relayed' | 'none'

/**
 * Interval at which libp2p's DHT looks up the node's own id, which gives the nearest servers its current
 * addresses.
 */
const DHT_SELF_QUERY_MS = 5 * 60_000

export class Routes {
  readonly #world: World
  readonly #nat: NatNetwork
  readonly #requester: number
  /** The age of the newest addresses that index servers returned for each provider. */
  readonly #addressAgeMs = new Map<number, number>()

  constructor(world: World, nat: NatNetwork, requester: number) {
    this.#world = world
    this.#nat = nat
    this.#requester = requester
  }

  recordAddressAge(provider: number, ageMs: number): void {
    this.#addressAgeMs.set(provider, Math.min(ageMs, this.#addressAgeMs.get(provider) ?? ageMs))
  }

  /** Whether the provider can be reached only through a relay. */
  needsRelay(provider: number): boolean {
    return !this.#nat.routers.isDialable(provider) && !this.#isNeighbour(provider)
  }

  /** Returns a relay of the provider for which the searching node has an address. */
  knownRelay(provider: number): number | undefined {
    const { churn } = this.#world.index
    const ageMs =
      this.#addressAgeMs.get(provider) ??
      Math.min(
        churn.ageMs(provider),
        uniform(this.#world.saltedSeed('routers'), provider, 3) * DHT_SELF_QUERY_MS
      )
    // Only a relay that was already online when the addresses were recorded is listed in them.
    return this.#nat.reservationsOf(provider).find(relay => churn.ageMs(relay) >= ageMs)
  }

  /**
   * Returns the path by which a download of `bytes` reaches the provider. It also tries the relays to which
   * the searching node is connected.
   */
  pathTo(provider: number, bytes: number): ConnectionPath {
    if (!this.needsRelay(provider)) return 'direct'
    const { routers } = this.#nat
    const relay =
      this.#nat.reservationsOf(provider).find(each => this.#isNeighbour(each)) ?? this.knownRelay(provider)
    if (relay === undefined) return 'none'
    if (routers.allowsDirectPath(this.#requester, provider)) return 'direct'
    const networks = [routers.networkOf(this.#requester), routers.networkOf(provider)]
    return new RelayQuota(DEFAULT_RELAY_BYTES, 0).grant(networks, 0).bytes >= bytes ? 'relayed' : 'none'
  }

  /** Whether no index server returned an address for a provider that needs a relay. */
  needsDht(provider: number): boolean {
    return this.needsRelay(provider) && !this.#addressAgeMs.has(provider)
  }

  #isNeighbour(peer: number): boolean {
    return this.#nat.graph.neighboursOf(this.#requester).includes(peer)
  }
}
