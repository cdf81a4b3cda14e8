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
import { openStream } from '../connected.ts'
import { HostService } from '../host-service.ts'
import type { Inbound, Protocol, Protocols } from '../protocols.ts'
import { type FrameStream, isMalformed, StreamError } from '../streams.ts'

export const CATALOG_PROTOCOL = '/p2pnode/catalog/1.0.0'

/** Streams of one connection in each direction: four pulls, a browse, pushes, and as many again. */
const MAX_STREAMS = 32
/** The first frame of a stream that was opened to us, ms. */
const REQUEST_TIMEOUT_MS = 10_000
/** Silence between answers, ms. Who answers may hold pages back: four pulls of long pages share 64 KiB/s. */
const ANSWER_TIMEOUT_MS = 60_000

const CATALOG: Protocol = {
  id: CATALOG_PROTOCOL,
  maxStreams: MAX_STREAMS,
  maxFrameBytes: MAX_CATALOG_FRAME_BYTES
}

export interface CatalogExchangeInit {
  host: Libp2p
  /** Peers that heads go to. */
  neighbours(): PeerKey[]
  hasLibrary(neighbour: PeerKey): boolean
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

  hasLibrary(neighbour: PeerKey): boolean {
    return this.options.hasLibrary(neighbour)
  }

  serve(server: CatalogServer | undefined): void {
    this.#server = server
  }

  async push(peer: PeerKey, message: CatalogMessage, signal: AbortSignal): Promise<void> {
    const frames = await openStream(this.options.host, peer, CATALOG, signal)
    try {
      await this.#send(frames, message, signal)
      await frames.close({ signal })
      // The receiver ends its side when it has taken the message.
      const answer = await frames.read({ signal, timeoutMs: ANSWER_TIMEOUT_MS })
      if (answer != null) throw new WireError({ code: 'unknown-message', field: 'frame' })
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
        const bytes = await frames.read({ signal, timeoutMs: ANSWER_TIMEOUT_MS })
        if (bytes == null)
          throw new StreamError({ code: 'truncated', message: `${peer} ended before its last answer` })
        const answer = this.#receive(bytes)
        ended = answer.type !== 'page'
        yield answer
      }
    } catch (error) {
      this.#onFailure(peer, error)
      throw error
    } finally {
      if (!ended) frames.abort('the rest of the answer is not wanted')
    }
  }

  async #onStream(frames: FrameStream, { peer: from, signal: stopping }: Inbound): Promise<void> {
    // Whoever serves must not go on for an asker that is gone.
    const gone = new AbortController()
    frames.stream.addEventListener('close', () => gone.abort(), { once: true })
    const signal = AbortSignal.any([gone.signal, stopping])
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
    for await (const answer of this.#server.answer(from, message, signal)) {
      await this.#send(frames, answer, signal)
    }
  }

  async #send(frames: FrameStream, message: CatalogMessage, signal: AbortSignal): Promise<void> {
    const bytes = encodeCatalogMessage(message)
    this.counts.add('frames-out')
    this.counts.add('bytes-out', bytes.length)
    await frames.write(bytes, { signal, timeoutMs: ANSWER_TIMEOUT_MS })
  }

  #receive(bytes: Uint8Array): CatalogMessage {
    this.counts.add('frames-in')
    this.counts.add('bytes-in', bytes.length)
    return decodeCatalogMessage(bytes)
  }

  #onFailure(peer: PeerKey, error: unknown): void {
    if (isMalformed(error)) this.counts.add('malformed')
    this.options.protocols.report(CATALOG, peer, error)
  }
}
