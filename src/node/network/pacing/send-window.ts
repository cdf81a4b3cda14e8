/**
 * Limits the unacknowledged bytes of one connection to what its network path delivers in about half a second.
 * Without a limit, file data fills the buffers of the kernel and the routers, and every other message waits
 * behind it (decision 28).
 *
 * Pure. A probe is a ping sent after the data; its response acknowledges everything sent before it.
 */

/** The smallest send window: one second of data at 128 kbit/s. */
const MIN_WINDOW_BYTES = 16 * 1024
/**
 * The largest send window. It exceeds the combined stream windows of a transfer, so that a fast connection is
 * never limited.
 */
const MAX_WINDOW_BYTES = 8 * 1024 * 1024
/**
 * The target queueing delay on top of two round trips, in ms. It absorbs event-loop stalls on either side.
 */
const QUEUE_MS = 400
const FRAMES_PER_WINDOW = 2
/** Writes up to this size are control messages, and never wait for the window. */
const URGENT_BYTES = 4 * 1024
const MAX_PROBES = 16
/** The time constant with which a connection's measured throughput decays exponentially, in ms. */
const RATE_MEMORY_MS = 500
/**
 * The minimum size of a sample that may raise the measured throughput. Fewer bytes may pass a traffic shaper
 * in one burst.
 */
const BURST_BYTES = 128 * 1024

interface Probe {
  at: number
  /** The total number of bytes sent before the probe. */
  sent: number
  /** The number of unacknowledged bytes when the probe was sent. */
  inFlight: number
  /** Whether the window has held back data since the previous probe. */
  isLimited: boolean
}

export class SendWindow {
  #size = MIN_WINDOW_BYTES
  #sent = 0
  #probed = 0
  #acknowledged = 0
  #isLimited = false
  readonly #probes: Probe[] = []
  #baseRttMs: number | undefined
  #rate = 0
  #rateAt = 0

  /**
   * The round-trip time without this node's own queueing delay. Undefined before the first probe response.
   */
  get rttMs(): number | undefined {
    return this.#baseRttMs
  }

  /** Returns a lower bound of the connection's recent throughput, in bytes/s. */
  rate(now: number): number {
    return this.#rate * Math.exp((this.#rateAt - now) / RATE_MEMORY_MS)
  }

  /** The time when the oldest unacknowledged probe was sent. */
  get probedAt(): number | undefined {
    return this.#probes[0]?.at
  }

  get isProbeDue(): boolean {
    return this.#sent - this.#probed >= this.#frameBytes && this.#probes.length < MAX_PROBES
  }

  /**
   * Returns the size of the next frame for a write of `bytes`, or 0 if the write must wait for an
   * acknowledgement.
   */
  nextFrameBytes(bytes: number): number {
    if (bytes <= URGENT_BYTES) return bytes
    const allowed = this.#sent - this.#acknowledged < this.#size ? Math.min(bytes, this.#frameBytes) : 0
    this.#isLimited ||= allowed < bytes
    return allowed
  }

  onSent(bytes: number): void {
    this.#sent += bytes
  }

  onProbe(now: number): void {
    const sent = this.#sent
    this.#probes.push({ at: now, sent, inFlight: sent - this.#acknowledged, isLimited: this.#isLimited })
    this.#probed = sent
    this.#isLimited = false
  }

  /** Handles the response to the oldest probe. */
  onResponse(now: number): void {
    const probe = this.#probes.shift()
    if (probe === undefined) return
    const { inFlight, isLimited } = probe
    const acknowledged = probe.sent - this.#acknowledged
    this.#acknowledged = probe.sent
    const rttMs = Math.max(0.1, now - probe.at)
    // A delay at the minimum window is caused by other traffic. Shrinking the window in response would starve
    // this connection.
    const isCrossTraffic = isLimited && this.#size === MIN_WINDOW_BYTES && rttMs > this.#targetMs
    this.#baseRttMs = isCrossTraffic ? rttMs / 2 : Math.min(rttMs, this.#baseRttMs ?? rttMs)
    if (acknowledged < URGENT_BYTES) return
    this.#measureRate(inFlight, rttMs, now)
    const fitting = (inFlight * this.#targetMs) / rttMs
    // Per round trip, the window at most halves or triples.
    if (rttMs > this.#targetMs)
      this.#resizeWindow(Math.max(fitting, Math.min(this.#size, inFlight) - acknowledged / 2))
    else if (isLimited && fitting > this.#size)
      this.#resizeWindow(Math.min(fitting, this.#size + 2 * acknowledged))
  }

  #measureRate(bytes: number, rttMs: number, now: number): void {
    const rate = (bytes / rttMs) * 1000
    this.#rate = Math.max(this.rate(now), bytes < BURST_BYTES ? Math.min(rate, this.#rate) : rate)
    this.#rateAt = now
  }

  get #frameBytes(): number {
    return Math.floor(this.#size / FRAMES_PER_WINDOW)
  }

  get #targetMs(): number {
    return 2 * (this.#baseRttMs ?? Number.POSITIVE_INFINITY) + QUEUE_MS
  }

  #resizeWindow(bytes: number): void {
    this.#size = Math.min(MAX_WINDOW_BYTES, Math.max(MIN_WINDOW_BYTES, Math.floor(bytes)))
  }
}
