/**
 * Decides from the replies to regular pings whether a node still has the public address with which it joined
 * the DHT. Pure.
 */
import type { DhtEndpoint, Pong } from './hyperdht.ts'

/** The number of DHT nodes to ping. With three, one faulty node cannot fake or hide an address change. */
const WITNESSES = 3
/**
 * Bounds of the interval between pings of one node, in ms. Most routers keep an idle UDP mapping for 30 s or
 * more.
 */
const MAX_PING_INTERVAL_MS = 15_000
const MIN_PING_INTERVAL_MS = 3_000
/**
 * A longer gap between two rounds of pings means that the machine was suspended, and its DHT records may have
 * expired. In ms.
 */
const SUSPENDED_MS = 60_000

export type PublicAddressStatus = 'unchanged' | 'moved' | 'silent' | 'suspended'

export function formatHostPort({ host, port }: DhtEndpoint): string {
  return `${host}:${port}`
}

export class PublicAddressMonitor {
  #intervalMs: number
  #pongs: readonly Pong[] = []
  #pinged: DhtEndpoint[] = []
  #startedAt: number | undefined
  #classifiedAt: number | undefined

  /** @param intervalMs - the ping interval of the previous DHT session */
  constructor(intervalMs: number = MAX_PING_INTERVAL_MS) {
    this.#intervalMs = intervalMs
  }

  /** The interval between two rounds of pings. It shrinks behind a router whose mappings expire sooner. */
  get intervalMs(): number {
    return this.#intervalMs
  }

  /** Returns the nodes to ping: the nodes that responded in the last round, and replacements for the rest. */
  nodesToPing(known: readonly DhtEndpoint[]): DhtEndpoint[] {
    const pinged = new Set(this.#pinged.map(formatHostPort))
    const fresh = known.filter(node => !pinged.has(formatHostPort(node)))
    this.#pinged = [...this.#pongs.map(({ from }) => from), ...fresh].slice(0, WITNESSES)
    return this.#pinged
  }

  /** @param now - wall-clock time, which also advances during a suspend */
  classify(pongs: readonly Pong[], now: number): PublicAddressStatus {
    // A symmetric NAT shows each DHT node a different port, so each reply is compared only with the same
    // node's previous reply.
    const earlier = new Map(this.#pongs.map(({ from, to }) => [formatHostPort(from), to]))
    const pairs = pongs.flatMap(({ from, to }) => {
      const before = earlier.get(formatHostPort(from))
      return before === undefined ? [] : { before, to }
    })
    const gapMs = now - (this.#classifiedAt ?? now)
    this.#startedAt ??= now
    this.#classifiedAt = now
    this.#pongs = pongs
    if (gapMs > SUSPENDED_MS) return 'suspended'
    if ((earlier.size > 0 ? pairs : pongs).length === 0) return 'silent'
    const changed = pairs.filter(({ before, to }) => formatHostPort(before) !== formatHostPort(to))
    if (2 * changed.length <= pairs.length) return 'unchanged'
    if (changed.some(({ before, to }) => before.host !== to.host)) this.#intervalMs = MAX_PING_INTERVAL_MS
    else if (now - this.#startedAt < 4 * this.#intervalMs)
      this.#intervalMs = Math.max(MIN_PING_INTERVAL_MS, this.#intervalMs / 2)
    return 'moved'
  }
}
