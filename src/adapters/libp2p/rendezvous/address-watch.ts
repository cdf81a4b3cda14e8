/**
 * Decides from the replies to regular pings whether a node is still where it joined the DHT. Pure.
 */
import type { DhtEndpoint, Pong } from './hyperdht.ts'

/** With three, one faulty node cannot feign or hide a move. */
const WITNESSES = 3
/** Pause between two pings of one node, ms. Most routers keep an idle UDP mapping for 30 s or more. */
const LONGEST_BEAT_MS = 15_000
const SHORTEST_BEAT_MS = 3_000
/** A gap between two rounds from which the machine was suspended, and its records may have expired, ms. */
const SUSPENDED_MS = 60_000

export type AddressVerdict = 'unchanged' | 'moved' | 'silent' | 'suspended'

export function hostPort({ host, port }: DhtEndpoint): string {
  return `${host}:${port}`
}

export class AddressWatch {
  #beatMs: number
  #pongs: readonly Pong[] = []
  #asked: DhtEndpoint[] = []
  #startedAt: number | undefined
  #judgedAt: number | undefined

  /** @param beatMs - that of the previous watch */
  constructor(beatMs: number = LONGEST_BEAT_MS) {
    this.#beatMs = beatMs
  }

  /** Pause between two rounds. It shrinks behind a router that forgets its mappings sooner. */
  get beatMs(): number {
    return this.#beatMs
  }

  /** The nodes to ping: those that answered last time, and replacements for the others. */
  choose(known: readonly DhtEndpoint[]): DhtEndpoint[] {
    const asked = new Set(this.#asked.map(hostPort))
    const fresh = known.filter(node => !asked.has(hostPort(node)))
    this.#asked = [...this.#pongs.map(({ from }) => from), ...fresh].slice(0, WITNESSES)
    return this.#asked
  }

  /** @param now - wall-clock time, which also advances during a suspend */
  judge(pongs: readonly Pong[], now: number): AddressVerdict {
    // A router with random ports shows each node another port, so a node is compared only with itself.
    const earlier = new Map(this.#pongs.map(({ from, to }) => [hostPort(from), to]))
    const pairs = pongs.flatMap(({ from, to }) => {
      const before = earlier.get(hostPort(from))
      return before === undefined ? [] : { before, to }
    })
    const gapMs = now - (this.#judgedAt ?? now)
    this.#startedAt ??= now
    this.#judgedAt = now
    this.#pongs = pongs
    if (gapMs > SUSPENDED_MS) return 'suspended'
    if ((earlier.size > 0 ? pairs : pongs).length === 0) return 'silent'
    const changed = pairs.filter(({ before, to }) => hostPort(before) !== hostPort(to))
    if (2 * changed.length <= pairs.length) return 'unchanged'
    if (changed.some(({ before, to }) => before.host !== to.host)) this.#beatMs = LONGEST_BEAT_MS
    else if (now - this.#startedAt < 4 * this.#beatMs)
      this.#beatMs = Math.max(SHORTEST_BEAT_MS, this.#beatMs / 2)
    return 'moved'
  }
}
