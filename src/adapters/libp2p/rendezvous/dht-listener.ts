/**
 * Accepts streams through the DHT, and detects dialling peers that fail to connect.
 */
import type { Problem } from '../../../base/reasons.ts'
import { RANDOM_PORTS_MESSAGE } from '../../../node/api/errors.ts'
import type { DhtServer, DhtStream, HyperDht } from './hyperdht.ts'

/**
 * Time after a handshake within which a dialling peer with a compatible router starts hole punching, in ms.
 */
const PUNCH_START_MS = 8_000
/**
 * Interval between renewals of this node's DHT announcement: just under five minutes, after which HyperDHT
 * would spend another query on its routing table.
 */
const RENEW_MS = 280_000

/** The presumed problem when a dialling peer gives up; the peer does not send its reason. */
const DIALER_GAVE_UP: Problem = {
  reason: 'random-ports',
  message: `a receiver could not connect, probably because ${RANDOM_PORTS_MESSAGE}`
}

export interface ListenerEvents {
  onStream(stream: DhtStream): void
  /** Called with the reason why a peer could not connect, and with undefined once a peer can. */
  onProblem?: ((obstacle: Problem | undefined) => void) | undefined
}

export class DhtListener {
  /** Resolves when peers can connect. */
  readonly ready: Promise<void>
  readonly #server: DhtServer
  #punchTimer: NodeJS.Timeout | undefined
  #renewal: NodeJS.Timeout | undefined
  #isStopped = false

  /**
   * @param pingIntervalMs - interval between pings of the DHT relays; the pings keep the NAT mappings open
   */
  constructor(dht: HyperDht, pingIntervalMs: number, { onStream, onProblem }: ListenerEvents) {
    const firewall = (): boolean => {
      if (dht.randomized)
        this.#punchTimer ??= setTimeout(() => onProblem?.(DIALER_GAVE_UP), PUNCH_START_MS).unref()
      return this.#isStopped
    }
    const onProgress = (): true => {
      clearTimeout(this.#punchTimer)
      this.#punchTimer = undefined
      onProblem?.(undefined)
      return true
    }
    this.#server = dht.createServer({ firewall, holepunch: onProgress }, stream => {
      onProgress()
      onStream(stream)
    })
    this.ready = this.#server
      .listen()
      .then(() => (this.#isStopped ? this.stop() : this.#lengthenIntervals(pingIntervalMs)))
  }

  /**
   * Whether renewing the announcement has failed and left this node without DHT relays. HyperDHT does not
   * retry the renewal.
   */
  get hasLostRelays(): boolean {
    return this.#renewal !== undefined && this.#server._announcer?.relays.length === 0
  }

  /** Removes this node's key from the DHT relays. */
  withdraw(): Promise<void> {
    return this.#server.close()
  }

  /**
   * Stops listening without withdrawing this node's key, because a withdrawal could erase the record of the
   * next DHT session.
   */
  stop(): void {
    this.#isStopped = true
    clearTimeout(this.#punchTimer)
    clearInterval(this.#renewal)
    const announcer = this.#server._announcer
    if (announcer === null) return
    announcer.stopped = true
    announcer._sleeper.resume()
  }

  /**
   * Lengthens the ping and renewal intervals. HyperDHT pings every 3 s and renews after 100 pings, and has no
   * option for either.
   */
  #lengthenIntervals(pingIntervalMs: number): void {
    const sleeper = this.#server._announcer?._sleeper
    if (sleeper !== undefined) sleeper.pause = sleeper.pause.bind(sleeper, pingIntervalMs)
    this.#renewal = setInterval(() => this.#server.refresh(), RENEW_MS)
  }
}
