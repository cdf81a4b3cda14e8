/**
 * Our end of a path between two routers: finds out where it is seen from outside, and meets the other end there (ICE, RFC 8445).
 */
import type { DataChannel, IceServer, PeerConnection } from 'node-datachannel'
import { abortable } from '../../../../base/abort.ts'
import { systemClock } from '../../../../node/timing/system-clock.ts'
import { timeLimit } from '../../../../node/timing/time-limit.ts'
import type { IpEndpoint } from '../../../../reach/dial-back-limits.ts'
import type { IceParameters } from '../../../../wire/direct-message.ts'
import { descriptionOf, iceParametersOf, MAX_MESSAGE_BYTES } from './session-description.ts'

/** What does not know by then where it is seen goes without. */
const LOOK_MS = 2_000

export class LocalIceAgent {
  readonly #connection: PeerConnection
  readonly #looked = Promise.withResolvers<void>()
  readonly #opened = Promise.withResolvers<DataChannel>()
  #channel: DataChannel | undefined
  #isOver = false
  /** The path is gone, or there was none. */
  onEnd: () => void = () => undefined

  /** @param stun - who tells from which address we are seen */
  constructor({ PeerConnection }: typeof import('node-datachannel'), stun: IceServer | undefined) {
    this.#connection = new PeerConnection('p2pnode', {
      iceServers: stun === undefined ? [] : [stun],
      maxMessageSize: MAX_MESSAGE_BYTES
    })
    // Who waits hears of it; who does not is not to die of it.
    this.#opened.promise.catch(() => undefined)
    this.#connection.onStateChange(state => {
      if (['disconnected', 'failed', 'closed'].includes(state)) this.end()
    })
    this.#connection.onGatheringStateChange(state => {
      if (state === 'complete') this.#looked.resolve()
    })
    this.#connection.onLocalCandidate(candidate => {
      if (candidate.includes('typ srflx')) this.#looked.resolve()
    })
    this.#connection.onDataChannel(channel => this.#take(channel))
  }

  /** What the other end has to know of ours. */
  async offer(signal: AbortSignal): Promise<IceParameters> {
    this.#take(this.#connection.createDataChannel('p2pnode'))
    return await this.#describe(signal)
  }

  async answer(
    offer: IceParameters,
    places: readonly IpEndpoint[],
    signal: AbortSignal
  ): Promise<IceParameters> {
    this.#connection.setRemoteDescription(descriptionOf(offer, places, 'offer'), 'offer')
    return await this.#describe(signal)
  }

  meet(answer: IceParameters, places: readonly IpEndpoint[]): void {
    this.#connection.setRemoteDescription(descriptionOf(answer, places, 'answer'), 'answer')
  }

  /** The channel, once both ends have met. */
  async opened(signal: AbortSignal): Promise<DataChannel> {
    return await abortable(this.#opened.promise, signal)
  }

  /** Where the other end is. */
  place(): IpEndpoint | undefined {
    const remote = this.#connection.getSelectedCandidatePair()?.remote
    return remote && { ip: remote.address, port: remote.port }
  }

  /** Safe to call twice. */
  readonly end = (): void => {
    if (this.#isOver) return
    this.#isOver = true
    this.#opened.reject(new Error('there is no path'))
    // In this order, or the library keeps the process alive.
    this.#channel?.close()
    this.#connection.close()
    this.onEnd()
  }

  async #describe(signal: AbortSignal): Promise<IceParameters> {
    using limit = timeLimit(systemClock, LOOK_MS, signal)
    await abortable(this.#looked.promise, limit.signal).catch(() => signal.throwIfAborted())
    return iceParametersOf(this.#connection.localDescription()?.sdp ?? '')
  }

  #take(channel: DataChannel): void {
    if (this.#channel !== undefined) {
      channel.close()
      return
    }
    this.#channel = channel
    channel.onClosed(this.end)
    channel.onOpen(() => this.#opened.resolve(channel))
    if (channel.isOpen()) this.#opened.resolve(channel)
  }
}
