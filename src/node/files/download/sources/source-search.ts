/**
 * Searches for the sources of one download. Known providers are tried repeatedly; the network is searched
 * only if they do not deliver, because every queried peer learns that this node wants the cid.
 */
import { abortable } from '../../../../base/abort.ts'
import { backoffMs } from '../../../../base/backoff.ts'
import type { PeerKey } from '../../../../base/ports.ts'
import { timeLimit } from '../../../timing/time-limit.ts'
import { sleep } from '../../../timing/timers.ts'
import type { SourcePorts } from '../download-ports.ts'

/** The minimum and maximum interval between checks of the known providers, in ms. */
const MIN_INTERVAL_MS = 1_000
const MAX_INTERVAL_MS = 60_000
/**
 * The network is searched when no known source has delivered for this long, in ms, or immediately when all
 * have refused. A node that restarts, or is dialled over a slow connection, needs two or three seconds; `get`
 * waits for 30 s.
 */
const NETWORK_SEARCH_DELAY_MS = 5_000
/**
 * The maximum interval between network searches, in ms. Unavailable content is searched for as long as the
 * node runs.
 */
const MAX_NETWORK_SEARCH_INTERVAL_MS = 10 * 60_000

export interface SourceSearchPorts extends Pick<SourcePorts, 'finder' | 'clock' | 'restrictedSignal'> {
  /** Whether any peer may be tried now, rather than only the download's required or preferred sources. */
  allowsAnyPeer(): boolean
  /** Tries a peer as a source, and returns whether it was newly added. */
  addSource(peer: PeerKey): boolean
  /** Tries some neighbours, which may be downloading the same content. */
  tryNeighbours(): void
  /** Whether the peer has reported not having the content, or was banned. */
  hasRefusedOrIsBanned(peer: PeerKey): boolean
  /** Whether the current sources together have all missing content. */
  sourcesHaveAllContent(): boolean
}

export class SourceSearch {
  readonly #cid: string
  readonly #ports: SourceSearchPorts
  #stalledSince: number | undefined
  #nextNetworkSearchAt = 0
  #networkSearches = 0
  #wake: (() => void) | undefined

  constructor(cid: string, ports: SourceSearchPorts) {
    this.#cid = cid
    this.#ports = ports
  }

  /** Runs until `signal` aborts. Never rejects. */
  async run(signal: AbortSignal): Promise<void> {
    let quietRounds = 0
    while (!signal.aborted) {
      let hasNewSource = false
      try {
        const { finder, addSource } = this.#ports
        const known = await finder.knownProviders(this.#cid)
        for (const peer of known) hasNewSource = addSource(peer) || hasNewSource
        if (this.#maySearchNetwork(known)) {
          // Neighbours may be downloading the same content. No search finds them, and their source may be too
          // busy for a handshake.
          if (!known.every(this.#ports.hasRefusedOrIsBanned)) this.#ports.tryNeighbours()
          hasNewSource = (await this.#searchNetwork(signal)) || hasNewSource
        }
      } catch {
        // A failed search counts as finding nothing; the next one may succeed.
      }

      if (hasNewSource) quietRounds = 0
      const intervalMs = backoffMs(quietRounds, MIN_INTERVAL_MS, MAX_INTERVAL_MS)
      const woken = await this.#wait(Math.min(intervalMs, this.#untilNetworkSearch()), signal)
      quietRounds = woken ? 0 : quietRounds + 1
    }
  }

  /** Ends the current wait early. Called when another source is needed. */
  wake(): void {
    this.#wake?.()
  }

  #maySearchNetwork(known: readonly PeerKey[]): boolean {
    const { clock, restrictedSignal, hasRefusedOrIsBanned, sourcesHaveAllContent, allowsAnyPeer } =
      this.#ports
    const now = clock.steadyNow()

    if (sourcesHaveAllContent()) {
      this.#stalledSince = undefined
      this.#networkSearches = 0
      return false
    }

    this.#stalledSince ??= now
    if (restrictedSignal.aborted || !allowsAnyPeer() || now < this.#nextNetworkSearchAt) return false
    return known.every(hasRefusedOrIsBanned) || now - this.#stalledSince >= NETWORK_SEARCH_DELAY_MS
  }

  async #searchNetwork(signal: AbortSignal): Promise<boolean> {
    const { finder, clock, restrictedSignal, addSource } = this.#ports
    let hasNewSource = false
    const searching = AbortSignal.any([signal, restrictedSignal])

    try {
      for await (const peer of finder.find(this.#cid, searching))
        hasNewSource = addSource(peer) || hasNewSource
    } finally {
      this.#nextNetworkSearchAt =
        clock.steadyNow() +
        backoffMs(this.#networkSearches++, MIN_INTERVAL_MS, MAX_NETWORK_SEARCH_INTERVAL_MS)
    }
    return hasNewSource
  }

  /** Returns the time until a network search may be due, in ms. */
  #untilNetworkSearch(): number {
    if (this.#ports.restrictedSignal.aborted) return MAX_INTERVAL_MS
    // Poll, because no event is raised when the only source of some blocks leaves.
    if (this.#stalledSince === undefined) return NETWORK_SEARCH_DELAY_MS

    const at = Math.max(this.#stalledSince + NETWORK_SEARCH_DELAY_MS, this.#nextNetworkSearchAt)
    return Math.max(MIN_INTERVAL_MS, at - this.#ports.clock.steadyNow())
  }

  /**
   * Waits for `ms`, and returns true if woken early. It always waits at least MIN_INTERVAL_MS, so that a
   * source that leaves immediately costs little.
   */
  async #wait(ms: number, signal: AbortSignal): Promise<boolean> {
    const { promise, resolve } = Promise.withResolvers<true>()
    this.#wake = () => resolve(true)
    using limit = timeLimit(this.#ports.clock, ms, signal)
    const woken = abortable(promise, limit.signal).catch(() => false)

    await sleep(this.#ports.clock, MIN_INTERVAL_MS, { signal }).catch(() => undefined)
    return await woken
  }
}
