/**
 * Which virtual nodes are behind NAT, and behind what kind of router. The mix is an assumption, not a
 * measurement.
 */
import { hash32, uniform } from './hashed-random.ts'

export type RouterType = 'none' | 'mapping' | 'punchable' | 'symmetric'

/** The fraction of each router type among the nodes behind NAT. */
export const ROUTER_MIX = { mapping: 0.2, punchable: 0.65, symmetric: 0.15 } as const
/**
 * The fraction of NAT nodes without a port mapping that share a school's or carrier's address, and the mean
 * size of such a group.
 */
export const SHARED_IP_MODEL = { share: 0.25, guests: 40 } as const

export class Routers {
  readonly #nodes: number
  readonly #nat: number
  readonly #seed: number

  /** @param options.nat - the fraction of nodes that are behind NAT, below 1 */
  constructor(options: { nodes: number; nat: number; seed: number }) {
    this.#nodes = options.nodes
    this.#nat = options.nat
    this.#seed = options.seed
  }

  /**
   * Whether a node is public. NAT nodes are spread evenly over the node numbers, so that their fraction is
   * exact and node 0 is public.
   */
  isPublic(node: number): boolean {
    return Math.floor((node + 1) * this.#nat) === Math.floor(node * this.#nat)
  }

  routerOf(node: number): RouterType {
    if (this.isPublic(node)) return 'none'
    const draw = uniform(this.#seed, node, 0)
    if (draw < ROUTER_MIX.mapping) return 'mapping'
    return draw < ROUTER_MIX.mapping + ROUTER_MIX.punchable ? 'punchable' : 'symmetric'
  }

  isDialable(node: number): boolean {
    const router = this.routerOf(node)
    return router === 'none' || router === 'mapping'
  }

  /** Returns the address under which public nodes count this node against their per-network limits. */
  networkOf(node: number): string {
    const { share, guests } = SHARED_IP_MODEL
    const router = this.routerOf(node)
    if (router === 'none' || router === 'mapping' || uniform(this.#seed, node, 1) >= share)
      return String(node)
    const groups = Math.ceil((this.#nodes * this.#nat * ROUTER_MIX[router] * share) / guests)
    return `${router} ${hash32(this.#seed, node, 2) % groups}`
  }

  /** Whether two connected nodes get a direct path: by a dial, a dial-back or hole punching. */
  allowsDirectPath(a: number, b: number): boolean {
    if (this.isDialable(a) || this.isDialable(b)) return true
    return this.routerOf(a) === 'punchable' && this.routerOf(b) === 'punchable'
  }
}
