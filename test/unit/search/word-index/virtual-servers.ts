/**
 * Index servers in virtual time. Positions are 32-bit numbers, and each server knows its closest peers and
 * some random ones.
 */
import { seededRandom } from '../../../../src/base/random.ts'
import type { DistanceMetric } from '../../../../src/search/word-index/index.ts'

export const space: DistanceMetric<number, number> = {
  compare: (key, a, b) => ((a ^ key) >>> 0) - ((b ^ key) >>> 0)
}

export function sharedBits(self: number): (peer: number) => number {
  return peer => Math.clz32(self ^ peer)
}

export function sortedBy(key: number, peers: readonly number[]): number[] {
  return [...peers].sort((a, b) => space.compare(key, a, b))
}

/** The interval at which an idle machine is polled, in ms. All its timeouts are multiples of this. */
const TICK_MS = 50

/** How a server handles a request: it responds or fails after `afterMs`, or stays silent. */
export type Behaviour =
  | { kind: 'answer'; afterMs: number; found?: number; full?: boolean; closer?: number[] }
  | { kind: 'error'; afterMs: number }
  | { kind: 'silent' }

/** A state machine that sends requests, such as a walk or a lookup. */
export interface Machine {
  readonly isDone: boolean
  next(now: number): Array<{ peer: number; key?: number; timeoutMs: number }>
  onResponse(peer: number, key: number, answer: { found: number; full: boolean; closer: number[] }): void
  onFailed(peer: number, key: number): void
}

export class VirtualServers {
  readonly peers: number[]
  readonly asked: Array<{ peer: number; key: number; at: number }> = []
  readonly #known = new Map<number, number[]>()
  readonly #behaviour = new Map<number, Behaviour>()
  readonly #defaultMs: number
  now = 0

  constructor(count: number, { seed = 1, latencyMs = 50 } = {}) {
    const random = seededRandom(seed)
    this.#defaultMs = latencyMs
    this.peers = Array.from({ length: count }, () => Math.floor(random.next() * 2 ** 32) >>> 0)
  }

  set(peer: number | undefined, behaviour: Behaviour): void {
    this.#behaviour.set(peer as number, behaviour)
  }

  nearest(key: number, count: number): number[] {
    return sortedBy(key, this.peers).slice(0, count)
  }

  /** Returns the eight peers closest to `key` that the server knows. */
  closer(peer: number, key: number): number[] {
    const known = this.#known.get(peer) ?? this.#buildTable(peer)
    this.#known.set(peer, known)
    return sortedBy(key, known).slice(0, 8)
  }

  /** Builds a server's routing table: its 20 closest peers and up to 40 random ones. */
  #buildTable(peer: number): number[] {
    const random = seededRandom(peer)
    const near = sortedBy(peer, this.peers).slice(1, 21)
    const far = Array.from({ length: 40 }, () => {
      return this.peers[Math.floor(random.next() * this.peers.length)] as number
    })
    return [...new Set([...near, ...far])]
  }

  /** Runs a machine until it is done. Returns the elapsed virtual time, in ms. */
  run(machine: Machine, key: number): number {
    const events: Array<{ at: number; happen: () => void }> = []
    const startedAt = this.now
    for (let steps = 0; !machine.isDone; steps++) {
      if (steps > 1_000) throw new Error('it does not end')
      for (const request of machine.next(this.now))
        this.#respond(machine, request.peer, request.key ?? key, events)
      if (machine.isDone) break
      events.sort((a, b) => a.at - b.at)
      const next = events[0]
      const nextTick = (Math.floor(this.now / TICK_MS) + 1) * TICK_MS
      this.now = Math.min(nextTick, next?.at ?? nextTick)
      if (next !== undefined && next.at <= this.now) {
        events.shift()
        next.happen()
      }
    }
    return this.now - startedAt
  }

  #respond(
    machine: Machine,
    peer: number,
    key: number,
    events: Array<{ at: number; happen: () => void }>
  ): void {
    this.asked.push({ peer, key, at: this.now })
    const known: Behaviour = { kind: 'answer', afterMs: this.#defaultMs }
    const behaviour = this.#behaviour.get(peer) ?? (this.peers.includes(peer) ? known : { kind: 'silent' })
    if (behaviour.kind === 'silent') return
    const at = this.now + behaviour.afterMs
    if (behaviour.kind === 'error') {
      events.push({ at, happen: () => machine.onFailed(peer, key) })
      return
    }
    const { found = 0, full = false, closer = this.closer(peer, key) } = behaviour
    events.push({ at, happen: () => machine.onResponse(peer, key, { found, full, closer }) })
  }
}
