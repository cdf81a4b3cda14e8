/**
 * `/p2pnode/restricted/1.0.0` over libp2p: one stream per notice about restricted shares, or listing of them,
 * on existing connections only.
 */

import type { Libp2p, PeerId } from '@libp2p/interface'
import type { PeerKey } from '../../../base/ports.ts'
import { setMostRecent } from '../../../base/set-most-recent.ts'
import type { ListingResponder } from '../../../node/network/restricted/listing-responder.ts'
import type { ListingClient } from '../../../node/network/restricted/ports.ts'
import type { Entry } from '../../../wire/entry.ts'
import { WireError } from '../../../wire/errors.ts'
import { MAX_RESTRICTED_FRAME_BYTES, MAX_RESTRICTED_PAGE_ENTRIES } from '../../../wire/limits.ts'
import type { ListingState } from '../../../wire/listing.ts'
import { PROTOCOL_IDS } from '../../../wire/protocol-ids.ts'
import {
  decodeRestrictedMessage,
  encodeRestrictedMessage,
  type ListRequest,
  type RestrictedMessage
} from '../../../wire/restricted-message.ts'
import { openStream } from '../connected.ts'
import { HostService } from '../host-service.ts'
import type { InboundContext, Protocol, Protocols } from '../protocols.ts'
import { type FrameStream, StreamError } from '../streams.ts'

export const RESTRICTED_PROTOCOL_SPEC: Protocol = {
  id: PROTOCOL_IDS.restricted,
  maxStreams: 64,
  maxFrameBytes: MAX_RESTRICTED_FRAME_BYTES
}
const IDLE_TIMEOUT_MS = 30_000
/**
 * How long a disconnected provider is remembered, in ms. It equals the lifetime of a public provider's
 * catalog head.
 */
const ABSENT_MS = 90 * 60_000
const MAX_ABSENT = 256

type ListServer = Pick<ListingResponder, 'respond' | 'listingFor'>

interface RestrictedStreamsOptions {
  host: Libp2p
  protocols: Protocols
  onRestrictedNotice(peer: PeerKey): void
}

export class RestrictedStreams extends HostService<RestrictedStreamsOptions> implements ListingClient {
  /** Whether each connected provider's shares have text. */
  readonly #providers = new Map<PeerKey, boolean>()
  /** The time at which each absent provider disconnected, and whether it had text. */
  readonly #absent = new Map<PeerKey, { since: number; hasText: boolean }>()
  #server: ListServer | undefined

  async start(): Promise<void> {
    this.listen(this.options.host, 'peer:disconnect', ({ detail }) => this.#onDisconnect(String(detail)))
    this.listen(this.options.host, 'peer:connect', ({ detail }) => this.#absent.delete(String(detail)))
    await this.accept(this.options.protocols, RESTRICTED_PROTOCOL_SPEC, (frames, inbound) =>
      this.#onStream(frames, inbound)
    )
  }

  /** Sets the handler of list requests. Until this is called, every listing is empty. */
  serve(server: ListServer): void {
    this.#server = server
  }

  /** Reports each new connection to a peer that supports the protocol. */
  onPeer(listener: (peer: PeerKey) => void, signal: AbortSignal): void {
    this.options.host.addEventListener(
      'peer:identify',
      ({ detail }) =>
        detail.protocols.includes(RESTRICTED_PROTOCOL_SPEC.id) && listener(detail.peerId.toString()),
      { signal }
    )
  }

  providers(): PeerKey[] {
    return [...this.#providers.keys()]
  }

  disconnectedProviders(): PeerKey[] {
    return [...this.#absent].flatMap(([peer, { since }]) =>
      performance.now() - since < ABSENT_MS ? peer : []
    )
  }

  hasText(peer: PeerKey): boolean {
    return this.#providers.get(peer) ?? this.#absent.get(peer)?.hasText ?? false
  }

  async notify(peer: PeerKey, hasText: boolean, signal: AbortSignal): Promise<void> {
    const frames = await this.#open(peer, signal)
    try {
      await write(frames, { type: 'notice', ...(hasText && { hasText }) }, signal)
      await frames.close({ signal })
      await frames.read({ signal, timeoutMs: IDLE_TIMEOUT_MS })
    } finally {
      frames.abort('the notice has ended')
    }
  }

  async *list(
    peer: PeerKey,
    request: ListRequest,
    signal: AbortSignal,
    onListing?: (listing: ListingState) => void
  ): AsyncGenerator<Entry[]> {
    let frames: FrameStream | undefined
    try {
      frames = await this.#open(peer, signal)
      await write(frames, { type: 'list', ...request }, signal)
      await frames.close({ signal })
      const listing = yield* readPages(frames, request.limit, signal)
      if (listing !== undefined) onListing?.(listing)
    } catch (error) {
      this.options.protocols.reportFailure(RESTRICTED_PROTOCOL_SPEC, peer, error)
      throw error
    } finally {
      frames?.abort('the listing has ended')
    }
  }

  #onDisconnect(peer: PeerKey): void {
    const absence = { since: performance.now(), hasText: this.hasText(peer) }
    if (this.#providers.delete(peer)) setMostRecent(this.#absent, peer, absence, MAX_ABSENT)
  }

  /**
   * Opens a stream, preferring the newest connection: after a peer has restarted, an older one can look open
   * for a while.
   */
  #open(peer: PeerKey, signal: AbortSignal): Promise<FrameStream> {
    const newestFirst = { getConnections: (id?: PeerId) => this.options.host.getConnections(id).toReversed() }
    return openStream(newestFirst, peer, RESTRICTED_PROTOCOL_SPEC, signal)
  }

  async #onStream(frames: FrameStream, { peer, connection, signal }: InboundContext): Promise<void> {
    const closed = new AbortController()
    frames.stream.addEventListener('close', () => closed.abort(), { once: true })
    const message = await read(frames, signal)
    if (message.type === 'listed') throw new WireError({ code: 'unknown-message', field: 'frame' })
    if (message.type === 'list')
      await writePages(
        frames,
        this.#server?.respond(peer, message, closed.signal) ?? [],
        this.#server?.listingFor(peer, message) ?? 'whole',
        signal
      )
    else if (connection.status === 'open') {
      this.#providers.set(peer, message.hasText === true)
      this.options.onRestrictedNotice(peer)
    }
    await frames.close({ signal })
  }
}

async function* readPages(
  frames: FrameStream,
  limit: number,
  signal: AbortSignal
): AsyncGenerator<Entry[], ListingState | undefined> {
  for (let count = 0; ;) {
    const page = await read(frames, signal)
    if (page.type !== 'listed') throw new WireError({ code: 'unknown-message', field: 'frame' })
    count += page.entries.length
    if (count > limit) throw new WireError({ code: 'too-many', field: 'entries', limit })
    yield page.entries
    if (page.last) return page.listing
  }
}

async function writePages(
  frames: FrameStream,
  all: AsyncIterable<Entry> | Entry[],
  listing: ListingState,
  signal: AbortSignal
): Promise<void> {
  const entries: Entry[] = []
  for await (const entry of all) {
    entries.push(entry)
    if (entries.length === MAX_RESTRICTED_PAGE_ENTRIES)
      await write(frames, { type: 'listed', entries: entries.splice(0), last: false }, signal)
  }
  await write(frames, { type: 'listed', entries, last: true, listing }, signal)
}

async function read(frames: FrameStream, signal: AbortSignal): Promise<RestrictedMessage> {
  const bytes = await frames.read({ signal, timeoutMs: IDLE_TIMEOUT_MS })
  if (bytes === undefined) throw new StreamError({ code: 'truncated', message: 'the stream ended early' })
  return decodeRestrictedMessage(bytes)
}

function write(frames: FrameStream, message: RestrictedMessage, signal: AbortSignal): Promise<void> {
  return frames.write(encodeRestrictedMessage(message), { signal, timeoutMs: IDLE_TIMEOUT_MS })
}
