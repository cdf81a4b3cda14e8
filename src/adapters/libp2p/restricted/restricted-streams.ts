/**
 * `/p2pnode/restricted/1.0.0` over libp2p: one stream per notice or listing, on existing connections only.
 */

import type { Libp2p, PeerId } from '@libp2p/interface'
import type { PeerKey } from '../../../base/ports.ts'
import { setMostRecent } from '../../../base/set-most-recent.ts'
import type { ListingClient } from '../../../node/restricted/ports.ts'
import type { Entry } from '../../../wire/entry.ts'
import { WireError } from '../../../wire/errors.ts'
import { MAX_RESTRICTED_FRAME_BYTES, MAX_RESTRICTED_PAGE_ENTRIES } from '../../../wire/limits.ts'
import type { ListingState } from '../../../wire/listing.ts'
import {
  decodeRestrictedMessage,
  encodeRestrictedMessage,
  type ListRequest,
  type RestrictedMessage
} from '../../../wire/restricted-message.ts'
import { openStream } from '../connected.ts'
import { HostService } from '../host-service.ts'
import type { Inbound, Protocol, Protocols } from '../protocols.ts'
import { type FrameStream, StreamError } from '../streams.ts'

export const RESTRICTED: Protocol = {
  id: '/p2pnode/restricted/1.0.0',
  maxStreams: 64,
  maxFrameBytes: MAX_RESTRICTED_FRAME_BYTES
}
const SILENCE_MS = 30_000
/** A provider that has disconnected is remembered as long as the head of a public one lives, ms. */
const ABSENT_MS = 90 * 60_000
const MAX_ABSENT = 256

type Answer = (peer: PeerKey, request: ListRequest, signal: AbortSignal) => AsyncIterable<Entry>

interface RestrictedStreamsOptions {
  host: Libp2p
  protocols: Protocols
  onNotice(peer: PeerKey): void
}

export class RestrictedStreams extends HostService<RestrictedStreamsOptions> implements ListingClient {
  readonly #providers = new Set<PeerKey>()
  /** When each disconnected. */
  readonly #absent = new Map<PeerKey, number>()
  #answer: Answer | undefined
  #listingFor: ((peer: PeerKey) => ListingState) | undefined

  async start(): Promise<void> {
    this.listen(this.options.host, 'peer:disconnect', ({ detail }) => this.#onDisconnect(String(detail)))
    this.listen(this.options.host, 'peer:connect', ({ detail }) => this.#absent.delete(String(detail)))
    await this.accept(this.options.protocols, RESTRICTED, (frames, inbound) =>
      this.#onStream(frames, inbound)
    )
  }

  /** Until this is called, every listing is empty. */
  serve(answer: Answer, listingFor?: (peer: PeerKey) => ListingState): void {
    this.#answer = answer
    this.#listingFor = listingFor
  }

  /** Reports each new connection to a peer that supports the protocol. */
  onPeer(listener: (peer: PeerKey) => void, signal: AbortSignal): void {
    this.options.host.addEventListener(
      'peer:identify',
      ({ detail }) => detail.protocols.includes(RESTRICTED.id) && listener(detail.peerId.toString()),
      { signal }
    )
  }

  providers(): PeerKey[] {
    return [...this.#providers]
  }

  absent(): PeerKey[] {
    return [...this.#absent].flatMap(([peer, since]) => (performance.now() - since < ABSENT_MS ? peer : []))
  }

  async notify(peer: PeerKey, signal: AbortSignal): Promise<void> {
    const frames = await this.#open(peer, signal)
    try {
      await write(frames, { type: 'notice' }, signal)
      await frames.close({ signal })
      await frames.read({ signal, timeoutMs: SILENCE_MS })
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
      if ((error as Error).name === 'UnsupportedProtocolError') return
      this.options.protocols.report(RESTRICTED, peer, error)
      throw error
    } finally {
      frames?.abort('the listing has ended')
    }
  }

  #onDisconnect(peer: PeerKey): void {
    if (this.#providers.delete(peer)) setMostRecent(this.#absent, peer, performance.now(), MAX_ABSENT)
  }

  /** Prefers the newest connection: after a peer has restarted, an older one can look open for a while. */
  #open(peer: PeerKey, signal: AbortSignal): Promise<FrameStream> {
    const newestFirst = { getConnections: (id?: PeerId) => this.options.host.getConnections(id).toReversed() }
    return openStream(newestFirst, peer, RESTRICTED, signal)
  }

  async #onStream(frames: FrameStream, { peer, connection, signal }: Inbound): Promise<void> {
    const gone = new AbortController()
    frames.stream.addEventListener('close', () => gone.abort(), { once: true })
    const message = await read(frames, signal)
    if (message.type === 'listed') throw new WireError({ code: 'unknown-message', field: 'frame' })
    if (message.type === 'list')
      await writePages(
        frames,
        this.#answer?.(peer, message, gone.signal) ?? [],
        this.#listingFor?.(peer) ?? 'whole',
        signal
      )
    else if (connection.status === 'open') {
      this.#providers.add(peer)
      this.options.onNotice(peer)
    }
    await frames.close({ signal })
  }
}

async function* readPages(
  frames: FrameStream,
  limit: number,
  signal: AbortSignal
): AsyncGenerator<Entry[], ListingState | undefined> {
  for (let count = 0; ; ) {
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
  const bytes = await frames.read({ signal, timeoutMs: SILENCE_MS })
  if (bytes === undefined) throw new StreamError({ code: 'truncated', message: 'the stream ended early' })
  return decodeRestrictedMessage(bytes)
}

function write(frames: FrameStream, message: RestrictedMessage, signal: AbortSignal): Promise<void> {
  return frames.write(encodeRestrictedMessage(message), { signal, timeoutMs: SILENCE_MS })
}
