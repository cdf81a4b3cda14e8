/**
 * The catalog exchange over libp2p: `/p2pnode/catalog/1.0.0`, one message or request for each stream.
 */

import type { Libp2p } from '@libp2p/interface'
import { Counters } from '../../../base/counters.ts'
import type { PeerKey } from '../../../base/ports.ts'
import type { CatalogLinks, CatalogServer } from '../../../catalog/index.ts'
import {
  type CatalogMessage,
  decodeCatalogMessage,
  encodeCatalogMessage
} from '../../../wire/catalog-message.ts'
import { WireError } from '../../../wire/errors.ts'
import { MAX_CATALOG_FRAME_BYTES } from '../../../wire/limits.ts'
import { PROTOCOL_IDS } from '../../../wire/protocol-ids.ts'
import { openStream } from '../connected.ts'
import { HostService } from '../host-service.ts'
import type { InboundContext, Protocol, Protocols } from '../protocols.ts'
import { type FrameStream, isMalformed, StreamError } from '../streams.ts'

export const CATALOG_PROTOCOL = PROTOCOL_IDS.catalog

/**
 * The maximum number of catalog streams per connection and direction. It is twice the number needed to run
 * four catalog pulls, browse and push catalog heads concurrently.
 */
const MAX_STREAMS = 32
/** The timeout for the first frame of an inbound stream, in ms. */
const REQUEST_TIMEOUT_MS = 10_000
/**
 * The idle timeout between response frames, in ms. It is long because the responder may throttle: four pulls
 * of large catalog pages share 64 KiB/s.
 */
const RESPONSE_TIMEOUT_MS = 60_000

const CATALOG: Protocol = {
  id: CATALOG_PROTOCOL,
  maxStreams: MAX_STREAMS,
  maxFrameBytes: MAX_CATALOG_FRAME_BYTES
}

export interface CatalogExchangeInit {
  host: Libp2p
  /** Returns the peers that catalog heads are pushed to. */
  neighbours(): PeerKey[]
  servesLibraryProtocol(neighbour: PeerKey): boolean
  protocols: Protocols
}

export class CatalogExchange extends HostService<CatalogExchangeInit> implements CatalogLinks {
  #server: CatalogServer | undefined
  readonly counts = new Counters<
    'bytes-in' | 'bytes-out' | 'frames-in' | 'frames-out' | 'malformed' | 'broken'
  >()

  async start(): Promise<void> {
    await this.accept(this.options.protocols, CATALOG, (frames, inbound) => this.#onStream(frames, inbound))
  }

  neighbours(): PeerKey[] {
    return this.options.neighbours()
  }

  servesLibraryProtocol(neighbour: PeerKey): boolean {
    return this.options.servesLibraryProtocol(neighbour)
  }

  serve(server: CatalogServer | undefined): void {
    this.#server = server
  }

  async push(peer: PeerKey, message: CatalogMessage, signal: AbortSignal): Promise<void> {
    const frames = await openStream(this.options.host, peer, CATALOG, signal)
    try {
      await this.#send(frames, message, signal)
      await frames.close({ signal })
      // The receiver closes its write side once it has processed the message.
      const response = await frames.read({ signal, timeoutMs: RESPONSE_TIMEOUT_MS })
      if (response != null) throw new WireError({ code: 'unknown-message', field: 'frame' })
    } catch (error) {
      frames.abort('the push failed')
      this.#onFailure(peer, error)
      throw error
    }
  }

  async *request(
    peer: PeerKey,
    message: CatalogMessage,
    signal: AbortSignal
  ): AsyncGenerator<CatalogMessage> {
    const frames = await openStream(this.options.host, peer, CATALOG, signal)
    let ended = false
    try {
      await this.#send(frames, message, signal)
      await frames.close({ signal })
      while (!ended) {
        const bytes = await frames.read({ signal, timeoutMs: RESPONSE_TIMEOUT_MS })
        if (bytes == null)
          throw new StreamError({ code: 'truncated', message: `${peer} ended before its last answer` })
        const response = this.#receive(bytes)
        ended = response.type !== 'page'
        yield response
      }
    } catch (error) {
      this.#onFailure(peer, error)
      throw error
    } finally {
      if (!ended) frames.abort('the rest of the answer is not wanted')
    }
  }

  async #onStream(frames: FrameStream, { peer: from, signal: stopping }: InboundContext): Promise<void> {
    // Stops serving the request when the requester closes the stream.
    const closed = new AbortController()
    frames.stream.addEventListener('close', () => closed.abort(), { once: true })
    const signal = AbortSignal.any([closed.signal, stopping])
    try {
      const bytes = await frames.read({ signal, timeoutMs: REQUEST_TIMEOUT_MS })
      if (bytes != null) await this.#handle(from, this.#receive(bytes), frames, signal)
      await frames.close({ signal })
    } catch (error) {
      this.counts.add(isMalformed(error) ? 'malformed' : 'broken')
      throw error
    }
  }

  async #handle(
    from: PeerKey,
    message: CatalogMessage,
    frames: FrameStream,
    signal: AbortSignal
  ): Promise<void> {
    if (this.#server == null) return
    if (message.type === 'heads') {
      await this.#server.onHeads(from, message)
      return
    }
    for await (const response of this.#server.respond(from, message, signal)) {
      await this.#send(frames, response, signal)
    }
  }

  async #send(frames: FrameStream, message: CatalogMessage, signal: AbortSignal): Promise<void> {
    const bytes = encodeCatalogMessage(message)
    this.counts.add('frames-out')
    this.counts.add('bytes-out', bytes.length)
    await frames.write(bytes, { signal, timeoutMs: RESPONSE_TIMEOUT_MS })
  }

  #receive(bytes: Uint8Array): CatalogMessage {
    this.counts.add('frames-in')
    this.counts.add('bytes-in', bytes.length)
    return decodeCatalogMessage(bytes)
  }

  #onFailure(peer: PeerKey, error: unknown): void {
    if (isMalformed(error)) this.counts.add('malformed')
    this.options.protocols.reportFailure(CATALOG, peer, error)
  }
}
