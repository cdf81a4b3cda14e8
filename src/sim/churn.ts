/**
 * Models churn in its steady state: how long each node has been online, and which departed nodes other nodes
 * still remember.
 *
 * Session lengths are exponentially distributed. Every contact is checked each quarter of an hour, so with
 * one-hour sessions 12 % of a node's contacts are dead.
 */
import { refreshIntervalMs } from '../search/word-index/index.ts'
import { uniform } from './hashed-random.ts'

/** The interval between liveness checks of a contact. */
export const CONTACT_CHECK_MS = 15 * 60_000

export interface ChurnOptions {
  nodes: number
  seed: number
  /** The mean session length, or Infinity if no node leaves. */
  sessionMs: number
}

export class Churn {
  readonly #options: ChurnOptions
  /**
   * The number of departed nodes that some node may still remember. They are numbered from `nodes` upwards.
   */
  readonly departed: number
  /** The interval between publications of a word: half the median session length, within its limits. */
  readonly refreshMs: number

  constructor(options: ChurnOptions) {
    const { nodes, sessionMs } = options
    this.#options = options
    const hasChurn = Number.isFinite(sessionMs)
    this.departed = hasChurn ? Math.round((nodes * CONTACT_CHECK_MS) / sessionMs) : 0
    this.refreshMs = refreshIntervalMs(hasChurn ? Math.LN2 * sessionMs : 60 * 60_000)
  }

  isAlive(node: number): boolean {
    return node < this.#options.nodes
  }

  /** Returns how long a node has been online. */
  ageMs(node: number): number {
    const { seed, sessionMs } = this.#options
    return -sessionMs * Math.log(uniform(seed, node, 1))
  }

  /** Whether `node` still remembers a contact. A dead contact is remembered until its next check. */
  remembers(node: number, contact: number): boolean {
    if (this.isAlive(contact)) return true
    const leftAgo = uniform(this.#options.seed, contact, 2)
    return uniform(this.#options.seed ^ 3, node, contact) > leftAgo
  }

  /** Returns the time since a provider last published a key. */
  publishedAgoMs(provider: number, key: number): number {
    return Math.min(this.ageMs(provider), uniform(this.#options.seed ^ 4, provider, key) * this.refreshMs)
  }

  /** Whether a node that was online `agoMs` ago has since left. `chance` is a uniform random number. */
  hasLeftSince(agoMs: number, chance: number): boolean {
    return chance > Math.exp(-agoMs / this.#options.sessionMs)
  }
}
