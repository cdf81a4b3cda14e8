/**
 * One direction of an emulated link: a send queue followed by a rate limit and a delay. Pure.
 */

export interface LinkConditions {
  /** One-way delay, ms. */
  delayMs: number
  /** The largest random delay that is added to a packet, ms. Later packets wait for it, as with TCP. */
  jitterMs?: number
  /** Bytes per second, in each direction. */
  rate: number
}

/** Data is sent in packets of this duration, so that a large write arrives gradually. */
const PACKET_MS = 5
const MIN_PACKET_BYTES = 64

export interface Packet<Target> {
  target: Target
  /** The packet's data. Empty for an event without data, such as the end of a connection. */
  bytes: Uint8Array
}

interface Timed<Target> extends Packet<Target> {
  at: number
}

export class Pipe<Target> {
  #conditions: LinkConditions
  #isCut = false
  /** Packets waiting to be sent. `at` is the time of the write. */
  #queued: Timed<Target>[] = []
  /** Packets in flight. `at` is the arrival time. */
  readonly #inFlight: Timed<Target>[] = []
  /** The time at which the link finishes sending its last packet. */
  #freeAt = Number.NEGATIVE_INFINITY

  readonly #random: () => number

  /** @param random - returns a number in [0, 1) */
  constructor(conditions: LinkConditions, random: () => number = () => 0) {
    this.#conditions = conditions
    this.#random = random
  }

  /** Draws the one-way delay of a packet. */
  nextDelayMs(): number {
    const { delayMs, jitterMs = 0 } = this.#conditions
    return delayMs + (jitterMs > 0 ? Math.round(jitterMs * this.#random()) : 0)
  }

  get isCut(): boolean {
    return this.#isCut
  }

  /** When `read` next has work to do; undefined if nothing can arrive. */
  get nextReadAt(): number | undefined {
    if (this.#isCut) return undefined
    return this.#inFlight[0]?.at ?? this.#queued[0]?.at
  }

  write(packet: Packet<Target>, now: number): void {
    this.#queued.push({ ...packet, at: now })
  }

  /** Removes and returns the packets that have arrived by `now`, in order. */
  read(now: number): Packet<Target>[] {
    if (this.#isCut) return []
    this.#transmit(now)
    const pending = this.#inFlight.findIndex(({ at }) => at > now)
    return this.#inFlight.splice(0, pending === -1 ? this.#inFlight.length : pending)
  }

  /** Changes the link's delay and rate for all data that is not yet in flight. */
  set(conditions: LinkConditions, now: number): void {
    if (!this.#isCut) this.#transmit(now)
    this.#conditions = conditions
  }

  /** Interrupts the link. Data is buffered, not lost, because TCP would retransmit it after the outage. */
  cut(): void {
    this.#isCut = true
  }

  /** Discards the data that is not yet in flight, as the reset of a connection does. */
  discardUnsent(now: number): void {
    if (!this.#isCut) this.#transmit(now)
    this.#queued = this.#queued.filter(({ bytes }) => bytes.length === 0)
  }

  restore(now: number): void {
    if (this.#isCut) this.#freeAt = Math.max(this.#freeAt, now)
    this.#isCut = false
  }

  #transmit(now: number): void {
    const { rate } = this.#conditions
    const packetBytes = Math.max(MIN_PACKET_BYTES, Math.floor((rate * PACKET_MS) / 1_000))
    for (let head = this.#queued[0]; head !== undefined && this.#freeAt <= now; head = this.#queued[0]) {
      const bytes = head.bytes.subarray(0, packetBytes)
      head.bytes = head.bytes.subarray(bytes.length)
      if (head.bytes.length === 0) this.#queued.shift()
      this.#freeAt = Math.max(this.#freeAt, head.at) + (bytes.length / rate) * 1_000
      this.#inFlight.push({ target: head.target, bytes, at: this.#freeAt + this.nextDelayMs() })
    }
  }
}
