/**
 * A receiver's conversation with a sender that has proved the code. It reconnects until the send ends, so a sender that
 * sleeps or changes networks still gets its receipt.
 */
import { backoffMs } from '../../base/backoff.ts'
import type { Clock, PeerKey } from '../../base/ports.ts'
import type { DeliveryReceipt, SendMessage } from '../../wire/send-message.ts'
import { hasFault, NodeError } from '../api/errors.ts'
import { ChangeSignal } from '../timing/change-signal.ts'
import { disposableTimer, KEEP_ALIVE, sleep } from '../timing/timers.ts'
import { FilesChanged, senderStopped } from './errors.ts'
import type { SendStream } from './send-ports.ts'
import type { HandshakeResult } from './sender-search.ts'

/** Pauses between two attempts to reconnect: the first and the longest, ms. */
const MIN_PAUSE_MS = 250
const MAX_PAUSE_MS = 5_000

type Offer = Extract<SendMessage, { type: 'offer' }>

export interface SenderLinkPorts {
  clock: Clock
  /** Proves the code to the same peer again. */
  connect(signal: AbortSignal): Promise<HandshakeResult>
  onError(error: unknown): void
}

export class SenderLink {
  readonly peer: PeerKey
  readonly #ports: SenderLinkPorts
  readonly #changes = new ChangeSignal()
  readonly #ended = new AbortController()
  readonly #failed = new AbortController()
  #dropped = new AbortController()
  /** Set from the proof until the stream breaks. */
  #stream: SendStream | undefined
  #offer: Offer | undefined
  #receipt: DeliveryReceipt | undefined
  #isAcknowledged = false
  #outages = 0

  constructor(peer: PeerKey, ports: SenderLinkPorts) {
    this.peer = peer
    this.#ports = ports
  }

  /** Aborts when the send ends before everything is saved, or with `FilesChanged`. */
  get failed(): AbortSignal {
    return this.#failed.signal
  }

  /** Everything has been reported as saved. */
  get isComplete(): boolean {
    return this.#receipt?.all === true
  }

  /** The sender has stopped, or the code has expired. A stop of this node does not end the send. */
  get isOver(): boolean {
    const { aborted, reason } = this.#ended.signal
    return aborted && !hasFault(reason, 'stopping')
  }

  /** The sender expects no further receipt for what was last reported. */
  get isSettled(): boolean {
    return this.#isAcknowledged || this.isOver
  }

  /** How often the sender was found unreachable. */
  get outages(): number {
    return this.#outages
  }

  /** Runs until the send ends or `signal` aborts. Never rejects. @param proved - the first stream, if there is one */
  async run(proved: SendStream | undefined, signal: AbortSignal): Promise<void> {
    try {
      let answer = proved ?? (await this.#ports.connect(signal))
      for (let attempt = 0; ; attempt++) {
        if (typeof answer !== 'string') await this.#listen(answer, signal)
        else if (answer === 'unreachable' || answer === 'busy') this.#outages++
        else throw senderStopped()
        await sleep(this.#ports.clock, backoffMs(attempt, MIN_PAUSE_MS, MAX_PAUSE_MS), { signal })
        answer = await this.#ports.connect(signal)
      }
    } catch (error) {
      const reason: unknown = signal.aborted ? signal.reason : error
      this.#ended.abort(reason)
      if (!this.isComplete || reason instanceof FilesChanged) this.#failed.abort(reason)
      this.#changes.notify()
    }
  }

  /** Waits for as long as the sender is hashing. @throws NodeError when it stops, or is unreachable for `patienceMs` */
  async offer(patienceMs: number, signal: AbortSignal): Promise<Offer> {
    while (this.#offer === undefined) {
      await this.#connected(patienceMs, signal)
      await this.#until(() => this.#offer !== undefined || this.#stream === undefined, signal)
    }
    return this.#offer
  }

  /** Replaces the stream, which can look open long after the sender fell asleep. @throws as `offer` */
  async reconnect(patienceMs: number, signal: AbortSignal): Promise<void> {
    this.#dropped.abort()
    this.#stream = undefined
    await this.#connected(patienceMs, signal)
  }

  /** Sent now, and again after each reconnection. */
  report(receipt: DeliveryReceipt): void {
    if (this.isComplete) return
    if (receipt.bytes === this.#receipt?.bytes && receipt.outcome === this.#receipt.outcome) return
    this.#receipt = receipt
    this.#isAcknowledged = false
    this.#sendReceipt()
  }

  /** A node that stops is no failure: its download resumes. */
  reportFailure(error: unknown): void {
    if (hasFault(error, 'stopping')) return
    const outcome = hasFault(error, 'bad-content') ? 'corrupt' : 'failed'
    this.report({ bytes: this.#receipt?.bytes ?? 0, all: false, outcome })
  }

  /** Waits until the sender has the final receipt, has stopped, or `signal` aborts. @throws FilesChanged */
  async acknowledged(signal: AbortSignal): Promise<void> {
    try {
      await this.#until(() => this.#isAcknowledged, signal)
    } catch (error) {
      if (error instanceof FilesChanged) throw error
      this.#ports.onError(error)
    }
  }

  /** Returns when the stream breaks. @throws NodeError when the sender ends the send */
  async #listen(stream: SendStream, closed: AbortSignal): Promise<void> {
    this.#dropped = new AbortController()
    const signal = AbortSignal.any([closed, this.#dropped.signal])
    this.#stream = stream
    try {
      for (;;) {
        this.#changes.notify()
        this.#onMessage(await stream.read({ signal }))
      }
    } catch (error) {
      if (signal.aborted) return
      if (error instanceof NodeError) throw error
      this.#outages++
      this.#ports.onError(error)
    } finally {
      this.#stream = undefined
      this.#changes.notify()
      await stream.close()
    }
  }

  #onMessage(message: SendMessage | undefined): void {
    switch (message?.type) {
      case 'offer':
        this.#offer ??= message
        this.#sendReceipt()
        return
      case 'received':
        this.#isAcknowledged ||= message.outcome === this.#receipt?.outcome
        return
      case 'refused':
        throw message.changed
          ? new FilesChanged(message.changed.paths, message.changed.total)
          : senderStopped()
      default:
        // A sender that does not acknowledge receipts ends a send by closing the stream.
        throw this.#offer?.acknowledges
          ? new Error('the connection to the sender was closed')
          : senderStopped()
    }
  }

  #sendReceipt(): void {
    const receipt = this.#receipt
    if (receipt === undefined || this.#offer === undefined) return
    this.#stream?.write({ type: 'received', ...receipt }).then(() => {
      if (receipt.outcome === undefined || this.#offer?.acknowledges) return
      this.#isAcknowledged = true
      this.#changes.notify()
    }, this.#ports.onError)
  }

  async #connected(patienceMs: number, signal: AbortSignal): Promise<void> {
    const late = new AbortController()
    const message = 'the sender is not responding; retry when it is back online'
    using _ = disposableTimer(
      this.#ports.clock.timers.after(
        patienceMs,
        () => late.abort(new NodeError({ code: 'no-source', message })),
        KEEP_ALIVE
      )
    )
    await this.#until(() => this.#stream !== undefined, AbortSignal.any([signal, late.signal]))
  }

  async #until(isMet: () => boolean, signal: AbortSignal): Promise<void> {
    while (!isMet()) {
      this.#ended.signal.throwIfAborted()
      signal.throwIfAborted()
      await this.#changes.after(this.#changes.count, signal)
    }
  }
}
