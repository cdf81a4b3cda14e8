/**
 * The local end of a path between two NATs: discovers its public address and connects to the remote agent
 * (ICE, RFC 8445).
 */
import type { DataChannel, IceServer, PeerConnection } from 'node-datachannel'
import { abortable } from '../../../../base/abort.ts'
import { systemClock } from '../../../../node/timing/system-clock.ts'
import { timeLimit } from '../../../../node/timing/time-limit.ts'
import type { IpEndpoint } from '../../../../reach/dial-back-limits.ts'
import type { IceParameters } from '../../../../wire/direct-message.ts'
import { iceParametersOf, MAX_MESSAGE_BYTES, sessionDescriptionOf } from './session-description.ts'

/** Timeout for gathering candidates. After it, the agent continues without a server-reflexive address. */
const GATHER_TIMEOUT_MS = 2_000

export class LocalIceAgent {
  readonly #connection: PeerConnection
  readonly #gathered = Promise.withResolvers<void>()
  readonly #opened = Promise.withResolvers<DataChannel>()
  #channel: DataChannel | undefined
  #isEnded = false
  /** Called when the connection has closed or could not be established. */
  onEnd: () => void = () => undefined

  /** @param stun - the STUN server that reports this node's public address */
  constructor({ PeerConnection }: typeof import('node-datachannel'), stun: IceServer | undefined) {
    this.#connection = new PeerConnection('p2pnode', {
      iceServers: stun === undefined ? [] : [stun],
      maxMessageSize: MAX_MESSAGE_BYTES
    })
    // Prevents an unhandled rejection when no caller is awaiting `waitForChannel`.
    this.#opened.promise.catch(() => undefined)
    this.#connection.onStateChange(state => {
      if (['disconnected', 'failed', 'closed'].includes(state)) this.end()
    })
    this.#connection.onGatheringStateChange(state => {
      if (state === 'complete') this.#gathered.resolve()
    })
    this.#connection.onLocalCandidate(candidate => {
      if (candidate.includes('typ srflx')) this.#gathered.resolve()
    })
    this.#connection.onDataChannel(channel => this.#adoptChannel(channel))
  }

  /** Creates the data channel and returns the local ICE parameters to send to the peer. */
  async offer(signal: AbortSignal): Promise<IceParameters> {
    this.#adoptChannel(this.#connection.createDataChannel('p2pnode'))
    return await this.#gatherIceParameters(signal)
  }

  async answer(
    offer: IceParameters,
    endpoints: readonly IpEndpoint[],
    signal: AbortSignal
  ): Promise<IceParameters> {
    this.#connection.setRemoteDescription(sessionDescriptionOf(offer, endpoints, 'offer'), 'offer')
    return await this.#gatherIceParameters(signal)
  }

  acceptAnswer(answer: IceParameters, endpoints: readonly IpEndpoint[]): void {
    this.#connection.setRemoteDescription(sessionDescriptionOf(answer, endpoints, 'answer'), 'answer')
  }

  /** Resolves with the data channel once it is open. */
  async waitForChannel(signal: AbortSignal): Promise<DataChannel> {
    return await abortable(this.#opened.promise, signal)
  }

  /** Returns the remote address of the selected candidate pair. */
  remoteEndpoint(): IpEndpoint | undefined {
    const remote = this.#connection.getSelectedCandidatePair()?.remote
    return remote && { ip: remote.address, port: remote.port }
  }

  /** Closes the connection. Safe to call twice. */
  readonly end = (): void => {
    if (this.#isEnded) return
    this.#isEnded = true
    this.#opened.reject(new Error('there is no path'))
    // The channel must be closed first, or node-datachannel keeps the process alive.
    this.#channel?.close()
    this.#connection.close()
    this.onEnd()
  }

  async #gatherIceParameters(signal: AbortSignal): Promise<IceParameters> {
    using limit = timeLimit(systemClock, GATHER_TIMEOUT_MS, signal)
    await abortable(this.#gathered.promise, limit.signal).catch(() => signal.throwIfAborted())
    return iceParametersOf(this.#connection.localDescription()?.sdp ?? '')
  }

  #adoptChannel(channel: DataChannel): void {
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
