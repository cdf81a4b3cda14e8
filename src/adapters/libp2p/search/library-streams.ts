/**
 * `/p2pnode/library/1.0.0` over libp2p: one request and its response per stream.
 */

import type { Connection, Libp2p } from '@libp2p/interface'
import { Counters } from '../../../base/counters.ts'
import type { PeerKey } from '../../../base/ports.ts'
import type { LibraryLinks, LibraryServer } from '../../../node/network/search/ports.ts'
import { systemClock } from '../../../node/timing/system-clock.ts'
import { timeLimit } from '../../../node/timing/time-limit.ts'
import { type FindResponse, SilenceDetector } from '../../../search/index.ts'
import {
  decodeLibraryMessage,
  encodeLibraryMessage,
  type FindRequest,
  type LibraryMessage
} from '../../../wire/library-message.ts'
import { MAX_LIBRARY_FRAME_BYTES } from '../../../wire/limits.ts'
import { PROTOCOL_IDS } from '../../../wire/protocol-ids.ts'
import type { ThumbnailRequest } from '../../../wire/thumbnail-message.ts'
import { directConnection } from '../connected.ts'
import { HostService } from '../host-service.ts'
import { pacedConnectionOf } from '../pacing/paced-connection.ts'
import type { InboundContext, Protocols, RequestProtocol } from '../protocols.ts'
import { encodeFrame, type FrameStream } from '../streams.ts'

export const LIBRARY_PROTOCOL_SPEC: RequestProtocol<LibraryMessage> = {
  id: PROTOCOL_IDS.library,
  // Enough streams for all of a node's concurrent searches. Only MAX_OPEN_RESPONSES of them are served at a
  // time.
  maxStreams: 128,
  maxFrameBytes: MAX_LIBRARY_FRAME_BYTES,
  encode: encodeLibraryMessage,
  decode: decodeLibraryMessage,
  timeoutMs: 10_000
}

/**
 * The maximum number of concurrent responses per requester. Further requests get a `busy` response and must
 * be retried.
 */
const MAX_OPEN_RESPONSES = 4
const BUSY: LibraryMessage = { type: 'busy', retryMs: 50 }

/** Handles thumbnail requests. It has its own limits, so that thumbnails do not delay searches. */
type ThumbnailServer = (
  peer: PeerKey,
  request: ThumbnailRequest,
  reply: { send(response: LibraryMessage): Promise<void>; signal: AbortSignal }
) => Promise<void>

export interface LibraryStreamsInit {
  host: Libp2p
  protocols: Protocols
  /** Dials a peer. If undefined, only connected peers can be queried. */
  connect: ((peer: PeerKey, signal: AbortSignal) => Promise<Connection>) | undefined
  isStranger(connection: Connection): Promise<boolean>
}

export class LibraryStreams extends HostService<LibraryStreamsInit> implements LibraryLinks {
  readonly counts = new Counters<'requests-in' | 'requests-out' | 'bytes-in' | 'bytes-out' | 'dials'>()
  readonly #openResponses = new Set<{ peer: PeerKey }>()
  #server: LibraryServer | undefined
  #thumbnailServer: ThumbnailServer | undefined

  async start(): Promise<void> {
    await this.accept(this.options.protocols, LIBRARY_PROTOCOL_SPEC, (frames, inbound) =>
      this.#onStream(frames, inbound)
    )
  }

  serve(server: LibraryServer | undefined): void {
    this.#server = server
  }

  serveThumbnails(server: ThumbnailServer | undefined): void {
    this.#thumbnailServer = server
  }

  get canDial(): boolean {
    return this.options.connect !== undefined
  }

  isConnected(peer: PeerKey): boolean {
    return directConnection(this.options.host, peer) !== undefined
  }

  /**
   * Looks up a peer's addresses and dials it, unless dialing is disabled. Returns whether it is connected.
   */
  async connect(peer: PeerKey, dialMs: number, signal: AbortSignal): Promise<boolean> {
    return this.isConnected(peer) || (await this.#dial(peer, dialMs, signal)) !== undefined
  }

  async find(
    peer: PeerKey,
    request: FindRequest,
    { signal, onSent, dialMs, isAimed }: Parameters<LibraryLinks['find']>[2]
  ): Promise<FindResponse> {
    const connection = directConnection(this.options.host, peer) ?? (await this.#dial(peer, dialMs, signal))
    if (connection === undefined) return { kind: 'unreachable' }
    if (!isAimed && (await this.options.isStranger(connection))) return { kind: 'unreachable' }

    const message = { type: 'find' as const, ...request }
    let bytes = 0
    const decode = (received: Uint8Array): LibraryMessage => {
      bytes = encodeFrame(received).length
      return decodeLibraryMessage(received)
    }
    using silence = watchSilence(connection)
    try {
      this.counts.add('requests-out')
      onSent(encodeFrame(encodeLibraryMessage(message)).length)
      const response = await this.options.protocols.request(
        connection,
        { ...LIBRARY_PROTOCOL_SPEC, decode },
        message,
        AbortSignal.any([signal, silence.signal])
      )
      this.counts.add('bytes-in', bytes)
      if (response.type === 'busy') return { kind: 'busy', retryMs: response.retryMs }
      if (response.type !== 'found') return { kind: 'old-version' }
      const { type: _, ...page } = response
      return { kind: 'found', bytes, ...page }
    } catch (error) {
      // `request` has already logged the error.
      if (silence.signal.aborted) return { kind: 'silent' }
      return { kind: (error as Error).name === 'UnsupportedProtocolError' ? 'old-version' : 'unreachable' }
    }
  }

  /** Sends a request to a connected peer. */
  async request(peer: PeerKey, request: LibraryMessage, signal: AbortSignal): Promise<LibraryMessage> {
    const connection = directConnection(this.options.host, peer)
    if (connection === undefined) throw new Error(`not connected to ${peer}`)
    this.counts.add('requests-out')
    try {
      return await this.options.protocols.request(connection, LIBRARY_PROTOCOL_SPEC, request, signal)
    } catch (error) {
      if ((error as Error).name === 'UnsupportedProtocolError') return { type: 'unsupported' }
      throw error
    }
  }

  async #dial(peer: PeerKey, dialMs: number, signal: AbortSignal): Promise<Connection | undefined> {
    const { connect, protocols } = this.options
    if (connect === undefined) return undefined
    this.counts.add('dials')
    using limit = timeLimit(systemClock, dialMs, signal)
    try {
      return await connect(peer, limit.signal)
    } catch (error) {
      protocols.reportFailure(LIBRARY_PROTOCOL_SPEC, peer, error)
      return undefined
    }
  }

  async #onStream(frames: FrameStream, { peer, signal }: InboundContext): Promise<void> {
    const limit = { signal, timeoutMs: LIBRARY_PROTOCOL_SPEC.timeoutMs }
    const received = await frames.read(limit)
    if (received === undefined) return await frames.close(limit)
    this.counts.add('requests-in')
    const request = decodeLibraryMessage(received)
    if (request.type === 'get-thumbnail') {
      const send = (response: LibraryMessage): Promise<void> => this.#send(frames, response, signal)
      return await (this.#thumbnailServer?.(peer, request, { send, signal }) ?? send(BUSY))
    }
    const hasCapacity =
      [...this.#openResponses].filter(each => each.peer === peer).length < MAX_OPEN_RESPONSES
    const reply = (hasCapacity ? this.#server?.(peer, request) : undefined) ?? BUSY
    const open = { peer }
    if (reply.type !== 'busy') this.#openResponses.add(open)
    try {
      await this.#send(frames, reply, signal)
    } finally {
      this.#openResponses.delete(open)
    }
  }

  async #send(frames: FrameStream, response: LibraryMessage, signal: AbortSignal): Promise<void> {
    const bytes = encodeLibraryMessage(response)
    this.counts.add('bytes-out', bytes.length)
    await frames.write(bytes, { signal, timeoutMs: LIBRARY_PROTOCOL_SPEC.timeoutMs })
    using closing = timeLimit(systemClock, 6 * LIBRARY_PROTOCOL_SPEC.timeoutMs, signal)
    await frames.close({ signal: closing.signal })
  }
}

/**
 * Returns a signal that aborts when the peer has not responded to a ping and no other data has arrived on the
 * connection.
 */
function watchSilence(connection: Connection): { signal: AbortSignal } & Disposable {
  const silent = new AbortController()
  const paced = pacedConnectionOf(connection)
  const silence = new SilenceDetector(performance.now())
  const stats = () => ({ rttMs: paced?.rttMs ?? null, bytesRead: paced?.bytesRead })
  let timer: NodeJS.Timeout | undefined
  let immediate: NodeJS.Immediate | undefined
  const check = (): void => {
    const verdict = silence.check(stats(), performance.now())
    if (verdict === 'ping') paced?.ping()
    if (verdict === 'silent') silent.abort(new Error('the peer does not respond'))
    else schedule()
  }
  // The check runs after pending I/O, so that data received while this node was busy counts.
  const schedule = (): void => {
    timer = setTimeout(() => {
      immediate = setImmediate(check)
    }, silence.nextCheckAt(stats()) - performance.now())
  }
  if (paced !== undefined) schedule()
  return {
    signal: silent.signal,
    [Symbol.dispose]: () => {
      clearTimeout(timer)
      clearImmediate(immediate)
    }
  }
}
