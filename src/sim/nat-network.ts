/**
 * The links and relay reservations of a network with NAT. Nodes join one by one, and public nodes admit them
 * by the real node's rules.
 */
import type { Random } from '../base/ports.ts'
import { sample } from '../base/random.ts'
import { fairEvictions } from '../reach/fair-share.ts'
import { MAX_PUBLIC_NEIGHBOURS, MAX_RESERVATIONS, RESERVATIONS_PER_CLIENT } from '../reach/limits.ts'
import { MAX_PEER_REFERRALS } from '../wire/limits.ts'
import type { Routers } from './routers.ts'
import { Graph, MIN_DEGREE } from './topology.ts'

/**
 * The number of public nodes that a node tries before it gives up. A real node keeps trying, but gets a slot
 * only when another node leaves.
 */
const MAX_TRIES = 4 * MIN_DEGREE

export class NatNetwork {
  readonly routers: Routers
  readonly publicNodes: readonly number[]
  readonly natNodes: readonly number[]
  readonly graph: Graph
  readonly #random: Random
  readonly #networks: string[]
  /** The neighbours of each node, oldest first. */
  readonly #neighbours: number[][]
  /** The public nodes that each node dialled, whether or not they admitted it. */
  readonly #dialled: number[][]
  /** The relays of each node behind NAT, or the clients of each relay, oldest first. */
  readonly #reservations: number[][]

  constructor(nodes: number, routers: Routers, random: Random) {
    const all = Array.from({ length: nodes }, (_, node) => node)
    this.routers = routers
    this.publicNodes = all.filter(node => routers.isPublic(node))
    this.natNodes = all.filter(node => !routers.isPublic(node))
    this.#random = random
    this.#networks = all.map(node => routers.networkOf(node))
    this.#neighbours = all.map(() => [])
    this.#dialled = all.map(() => [])
    this.#reservations = all.map(() => [])
    // An evicted node is appended to the queue, and tries again.
    const joining = [...this.publicNodes, ...this.natNodes]
    for (const node of joining) joining.push(...this.#connectToNeighbours(node))
    const reserving = [...this.natNodes]
    for (const client of reserving) reserving.push(...this.#reserve(client))
    const edges = this.#neighbours.flatMap((peers, node) =>
      peers.flatMap(peer => (node < peer ? [node, peer] : []))
    )
    this.graph = new Graph(nodes, edges)
  }

  /** Returns the relays of a node behind NAT, or the clients of a relay. */
  reservationsOf(node: number): readonly number[] {
    return this.#reservations[node] ?? []
  }

  /** Connects a node to public neighbours. @returns the nodes that were evicted */
  #connectToNeighbours(node: number): number[] {
    const neighbours = this.#neighbours[node] as number[]
    const dialled = this.#dialled[node] as number[]
    const referred: number[] = []
    const evicted: number[] = []
    for (let tries = dialled.length; tries < MAX_TRIES && neighbours.length < MIN_DEGREE; tries++) {
      const peer =
        referred.shift() ??
        (this.publicNodes[Math.floor(this.#random.next() * this.publicNodes.length)] as number)
      if (peer === node || neighbours.includes(peer) || dialled.includes(peer)) continue
      dialled.push(peer)
      const losers = this.#admit(this.#neighbours, MAX_PUBLIC_NEIGHBOURS, peer, node)
      if (losers !== undefined) evicted.push(...losers)
      else {
        const others = (this.#neighbours[peer] as number[]).filter(other => this.routers.isPublic(other))
        referred.push(...sample(others, MAX_PEER_REFERRALS, this.#random))
      }
    }
    return evicted
  }

  /** Makes relay reservations for a node behind NAT. @returns the clients that were evicted */
  #reserve(client: number): number[] {
    const relays = this.#reservations[client] as number[]
    const untried = this.#dialled[client] as number[]
    const evicted: number[] = []
    while (relays.length < RESERVATIONS_PER_CLIENT && untried.length > 0) {
      evicted.push(
        ...(this.#admit(this.#reservations, MAX_RESERVATIONS, untried.shift() as number, client) ?? [])
      )
    }
    return evicted
  }

  /**
   * Adds `host` and `newcomer` to each other's list in `slots`, if `host` admits the newcomer.
   *
   * @returns the evicted nodes, or undefined if the newcomer is refused
   */
  #admit(slots: number[][], max: number, host: number, newcomer: number): number[] | undefined {
    const networkOf = (node: number): string => this.#networks[node] as string
    const held = slots[host] as number[]
    const evicted = fairEvictions(held, max, networkOf, networkOf(newcomer))
    if (evicted === undefined) return undefined
    for (const loser of evicted) {
      held.splice(held.indexOf(loser), 1)
      slots[loser]?.splice(slots[loser].indexOf(host), 1)
    }
    held.push(newcomer)
    slots[newcomer]?.push(host)
    return evicted
  }
}
