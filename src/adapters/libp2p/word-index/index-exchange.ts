/**
 * The word index over libp2p: `/p2pnode/index/1.0.0`, one request and its response per stream.
 */

import type { Connection, IdentifyResult, Libp2p, Peer, PeerUpdate } from '@libp2p/interface'
import { Counters } from '../../../base/counters.ts'
import type { PeerKey } from '../../../base/ports.ts'
import type { IndexLinks, IndexReply, IndexServer } from '../../../node/network/word-index/ports.ts'
import {
  type AddressedPeer,
  decodeIndexMessage,
  encodeIndexMessage,
  type IndexMessage
} from '../../../wire/index-message.ts'
import { MAX_CONTROL_FRAME_BYTES } from '../../../wire/limits.ts'
import { PROTOCOL_IDS } from '../../../wire/protocol-ids.ts'
import { directConnection } from '../connected.ts'
import type { DialPolicy } from '../host/dial-policy.ts'
import { storeReportedAddresses } from '../host/reported-addresses.ts'
import { HostService } from '../host-service.ts'
import { toPeerId } from '../peer-ids.ts'
import type { Protocol, Protocols } from '../protocols.ts'
import { encodeFrame, FrameStream, isMalformed, StreamError } from '../streams.ts'
import { IndexContacts } from './index-contacts.ts'

export const INDEX_PROTOCOL = PROTOCOL_IDS.index

/**
 * Limit on streams per connection and direction. A lookup queries a peer once, but publishing sends several
 * words concurrently.
 */
const MAX_STREAMS = 16
/** Timeout for reading the request of an inbound stream, and for each write, in ms. */
const REQUEST_TIMEOUT_MS = 5_000
/** A connection that was dialled for a request is closed after this time without a further request, in ms. */
const IDLE_MS = 30_000
const TICK_MS = 5_000
const CLOSE_TIMEOUT_MS = 1_000

const INDEX: Protocol = {
  id: INDEX_PROTOCOL,
  maxStreams: MAX_STREAMS,
  maxFrameBytes: MAX_CONTROL_FRAME_BYTES
}

export interface IndexExchangeInit {
  host: Libp2p
  policy: DialPolicy
  /** Whether peers that are not connected may be dialled. */
  dial: boolean
  /** Whether a connection is also needed for another purpose. */
  isInUse(connection: Connection): boolean
  protocols: Protocols
}

export class IndexExchange extends HostService<IndexExchangeInit> implements IndexLinks {
  readonly counts = new Counters<
    'requests-in' | 'requests-out' | 'bytes-in' | 'bytes-out' | 'dials' | 'malformed' | 'broken'
  >()
  readonly #contacts: IndexContacts
  /** Connections that we dialled, and when they were used last. */
  readonly #dialled = new Map<Connection, number>()
  readonly #onServer = new Set<(peer: PeerKey, isServer: boolean) => void>()
  #server: IndexServer | undefined

  constructor(init: IndexExchangeInit) {
    super(init)
    this.#contacts = new IndexContacts(init.host, init.policy)
  }

  start(): void {
    this.listen(this.options.host, 'peer:update', this.#onUpdate)
    this.listen(this.options.host, 'peer:identify', ({ detail }) => this.#notifyServer(detail))
    this.runEvery(TICK_MS, () => this.#closeIdle())
  }

  override async stop(): Promise<void> {
    await super.stop()
    await this.serve(undefined)
  }

  async serve(server: IndexServer | undefined): Promise<void> {
    const { protocols } = this.options
    const isServing = this.#server !== undefined
    this.#server = server
    if (server === undefined && isServing) await protocols.unhandle(INDEX)
    if (server === undefined || isServing) return
    await protocols.handle(INDEX, (frames, { peer }) => this.#onStream(frames, peer))
  }

  async request(
    peer: PeerKey,
    message: IndexMessage,
    options: { signal: AbortSignal; onSent?: ((bytes: number) => void) | undefined }
  ): Promise<IndexReply> {
    const signal = AbortSignal.any([options.signal, this.stopped])
    const connection = this.#connectionTo(peer) ?? (await this.#dial(peer, signal))
    const stream = await connection.newStream(INDEX_PROTOCOL, {
      signal,
      maxOutboundStreams: MAX_STREAMS,
      runOnLimitedConnection: true
    })
    const frames = new FrameStream(stream, { maxFrameBytes: MAX_CONTROL_FRAME_BYTES })
    try {
      const sent = await this.#send(frames, message, signal)
      options.onSent?.(sent)
      this.counts.add('requests-out')
      const bytes = await frames.read({ signal })
      if (bytes === undefined) throw new StreamError({ code: 'truncated', message: 'there was no answer' })
      return { message: this.#receive(bytes), bytes: encodeFrame(bytes).length }
    } catch (error) {
      frames.abort('the request failed')
      if (isMalformed(error)) this.counts.add('malformed')
      this.options.protocols.reportFailure(INDEX, peer, error)
      throw error
    } finally {
      if (this.#dialled.has(connection)) this.#dialled.set(connection, performance.now())
    }
  }

  /**
   * Dials a peer unless it is connected. The connection is closed when idle, unless it is then needed for
   * another purpose.
   */
  async ensureConnected(peer: PeerKey, signal: AbortSignal): Promise<void> {
    if (this.#connectionTo(peer) === undefined) await this.#dial(peer, signal)
  }

  isConnected(peer: PeerKey): boolean {
    return this.#connectionTo(peer) !== undefined
  }

  canReach(peer: PeerKey): boolean {
    return this.isConnected(peer) || (this.options.dial && this.#contacts.isDialable(peer))
  }

  rttMs(peer: PeerKey): number | null {
    return this.#connectionTo(peer)?.rtt ?? null
  }

  subnetOf(peer: PeerKey): string | undefined {
    return this.#contacts.subnetOf(peer)
  }

  contactOf(peer: PeerKey, requester: PeerKey): AddressedPeer {
    return { peer, addresses: this.#contacts.addressesFor(peer, requester) }
  }

  ownAddresses(requester: PeerKey): string[] {
    return this.#contacts.ownAddressesFor(requester)
  }

  recordServerAddresses(contact: AddressedPeer, from: PeerKey): void {
    this.#contacts.addReportedAddresses(contact, from)
  }

  async storeProviderAddresses(contact: AddressedPeer, from: PeerKey): Promise<void> {
    if (contact.addresses.length === 0 || this.isConnected(contact.peer)) return
    this.#contacts.addReportedAddresses(contact, from)
    await storeReportedAddresses(this.options.host, contact, from)
  }

  async rememberedServers(): Promise<PeerKey[]> {
    const peers = await this.options.host.peerStore.all({
      filters: [({ protocols }) => protocols.includes(INDEX_PROTOCOL)]
    })
    for (const peer of peers) this.#addAddressesOf(peer)
    return peers.map(({ id }) => id.toString())
  }

  /**
   * Loads a peer's addresses from the peer store, which downloads also use. Returns whether the peer can now
   * be reached.
   */
  async loadAddresses(peer: PeerKey): Promise<boolean> {
    const id = toPeerId(peer)
    if (!(await this.options.host.peerStore.has(id))) return false
    this.#addAddressesOf(await this.options.host.peerStore.get(id))
    return this.canReach(peer)
  }

  onPeerRole(handler: (peer: PeerKey, isServer: boolean) => void): void {
    this.#onServer.add(handler)
  }

  #addAddressesOf({ id, addresses }: Peer): void {
    const texts = addresses.map(({ multiaddr }) => multiaddr.toString())
    this.#contacts.add(id.toString(), texts)
  }

  #connectionTo(peer: PeerKey): Connection | undefined {
    return directConnection(this.options.host, peer)
  }

  async #dial(peer: PeerKey, signal: AbortSignal): Promise<Connection> {
    const addresses = this.options.dial ? this.#contacts.dialableAddresses(peer) : []
    if (addresses.length === 0) {
      throw new StreamError({ code: 'closed', message: `${peer} is not connected and may not be dialled` })
    }
    this.counts.add('dials')
    const connection = await this.options.host.dial(addresses, { signal })
    this.#dialled.set(connection, performance.now())
    return connection
  }

  async #onStream(frames: FrameStream, from: PeerKey): Promise<void> {
    const signal = this.stopped
    try {
      const bytes = await frames.read({ signal, timeoutMs: REQUEST_TIMEOUT_MS })
      if (bytes !== undefined) {
        this.counts.add('requests-in')
        const response = this.#server?.respond(from, this.#receive(bytes))
        if (response !== undefined) await this.#send(frames, response, signal)
      }
      await frames.close({ signal })
    } catch (error) {
      this.counts.add(isMalformed(error) ? 'malformed' : 'broken')
      throw error
    }
  }

  /** Sends a message and closes our side of the stream. Returns the number of bytes sent. */
  async #send(frames: FrameStream, message: IndexMessage, signal: AbortSignal): Promise<number> {
    const bytes = encodeIndexMessage(message)
    const { length } = encodeFrame(bytes)
    this.counts.add('bytes-out', length)
    await frames.write(bytes, { signal, timeoutMs: REQUEST_TIMEOUT_MS })
    await frames.close({ signal })
    return length
  }

  #receive(bytes: Uint8Array): IndexMessage {
    this.counts.add('bytes-in', encodeFrame(bytes).length)
    return decodeIndexMessage(bytes)
  }

  readonly #onUpdate = ({ detail: { peer } }: CustomEvent<PeerUpdate>): void => {
    if (peer.addresses.length > 0) this.#addAddressesOf(peer)
  }

  /**
   * Notifies the handlers whether a peer is an index server. Uses identify, because libp2p records a protocol
   * in the peer store for every peer that uses it, including clients.
   */

  #notifyServer({ peerId, protocols }: IdentifyResult): void {
    // A peer that has reported no protocols yet is neither a server nor a client.
    if (protocols.length === 0) return
    for (const handler of this.#onServer) handler(String(peerId), protocols.includes(INDEX_PROTOCOL))
  }

  #closeIdle(): void {
    for (const [connection, usedAt] of this.#dialled) {
      const isClosed = connection.status !== 'open'
      if (!isClosed && performance.now() - usedAt < IDLE_MS) continue
      this.#dialled.delete(connection)
      if (isClosed || this.options.isInUse(connection)) continue
      connection
        .close({ signal: AbortSignal.timeout(CLOSE_TIMEOUT_MS) })
        .catch(err => connection.abort(err as Error))
    }
  }
}
