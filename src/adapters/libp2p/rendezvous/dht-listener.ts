/**
 * Accepts streams through the DHT, and notices callers that cannot get through.
 */
import type { Problem } from '../../../base/reasons.ts'
import { RANDOM_PORTS } from '../../../node/api/errors.ts'
import type { DhtServer, DhtStream, HyperDht } from './hyperdht.ts'

/** Time from a handshake within which a caller with a compatible router starts to punch, ms. */
const PUNCH_START_MS = 8_000
/** Just under five minutes, after which the library would spend another query on its routing table. */
const RENEW_MS = 280_000

/** A caller does not say why it gives up. */
const CALLER_GAVE_UP: Problem = {
  reason: 'random-ports',
  message: `a receiver could not connect, probably because ${RANDOM_PORTS}`
}

export interface ListenerEvents {
  onStream(stream: DhtStream): void
  /** Why a caller could not connect; undefined once one can. */
  onObstacle?: ((obstacle: Problem | undefined) => void) | undefined
}

export class DhtListener {
  /** Resolves when others can connect. */
  readonly ready: Promise<void>
  readonly #server: DhtServer
  #caller: NodeJS.Timeout | undefined
  #renewal: NodeJS.Timeout | undefined
  #isStopped = false

  /** @param beatMs - pause between two pings of the relays, which keep the router open for them */
  constructor(dht: HyperDht, beatMs: number, { onStream, onObstacle }: ListenerEvents) {
    const firewall = (): boolean => {
      if (dht.randomized)
        this.#caller ??= setTimeout(() => onObstacle?.(CALLER_GAVE_UP), PUNCH_START_MS).unref()
      return this.#isStopped
    }
    const onProgress = (): true => {
      clearTimeout(this.#caller)
      this.#caller = undefined
      onObstacle?.(undefined)
      return true
    }
    this.#server = dht.createServer({ firewall, holepunch: onProgress }, stream => {
      onProgress()
      onStream(stream)
    })
    this.ready = this.#server.listen().then(() => (this.#isStopped ? this.stop() : this.#slowDown(beatMs)))
  }

  /** A renewal has failed, and the library does not retry it. */
  get hasLostRelays(): boolean {
    return this.#renewal !== undefined && this.#server._announcer?.relays.length === 0
  }

  /** Removes the key from the relays. */
  withdraw(): Promise<void> {
    return this.#server.close()
  }

  /** Does not withdraw the key, which could erase the record of a successor. */
  stop(): void {
    this.#isStopped = true
    clearTimeout(this.#caller)
    clearInterval(this.#renewal)
    const announcer = this.#server._announcer
    if (announcer === null) return
    announcer.stopped = true
    announcer._sleeper.resume()
  }

  /** The library pings every 3 s and renews after 100 pings, and has no option for either. */
  #slowDown(beatMs: number): void {
    const sleeper = this.#server._announcer?._sleeper
    if (sleeper !== undefined) sleeper.pause = sleeper.pause.bind(sleeper, beatMs)
    this.#renewal = setInterval(() => this.#server.refresh(), RENEW_MS)
  }
}
