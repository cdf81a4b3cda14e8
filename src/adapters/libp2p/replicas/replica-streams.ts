/**
 * `/p2pnode/replicas`: one request and its answer for each stream.
 */
import type { Connection, IdentifyResult, Libp2p, Stream } from '@libp2p/interface'
import { peerIdFromString } from '@libp2p/peer-id'
import type { PeerKey } from '../../../base/ports.ts'
import type { Contacts } from '../../../node/peers/ports.ts'
import type { ReplicaLinks, ReplicaServer } from '../../../node/replicas/ports.ts'
import type { Candidate } from '../../../replicas/index.ts'
import { MAX_CONTACT_ADDRESSES, MAX_CONTROL_FRAME_BYTES } from '../../../wire/limits.ts'
import {
  decodeReplicaMessage,
  encodeReplicaMessage,
  type HolderContact,
  type ReplicaMessage
} from '../../../wire/replica-message.ts'
import { directConnection } from '../connected.ts'
import { groupOfIp, ipOf, isNear } from '../host/addresses.ts'
import { FrameStream, isMalformed, StreamError } from '../streams.ts'

export const REPLICA_PROTOCOL = '/p2pnode/replicas/1.0.0'
/** Adds `list`, which a node that only serves 1.0.0 would count as malformed. */
const LIST_PROTOCOL = '/p2pnode/replicas/1.1.0'
const PROTOCOLS = [REPLICA_PROTOCOL, LIST_PROTOCOL]

/** Of one connection. */
const MAX_STREAMS = 8
const REQUEST_TIMEOUT_MS = 5_000

export interface ReplicaStreamsOptions {
  host: Pick<
    Libp2p,
    | 'handle'
    | 'unhandle'
    | 'getPeers'
    | 'getConnections'
    | 'peerStore'
    | 'addEventListener'
    | 'removeEventListener'
  >
  dialer: Pick<Libp2p, 'dialProtocol'>
  contacts: Pick<Contacts, 'learn'> & { addressesFor(asker: PeerKey, peer: PeerKey): Promise<string[]> }
  /** A peer sent what breaks the protocol. */
  onStrike(peer: PeerKey, reason: 'malformed'): void
  onDebug(error: unknown, what: string): void
}

export class ReplicaStreams implements ReplicaLinks {
  readonly #options: ReplicaStreamsOptions
  #server: ReplicaServer | undefined
  #stopping = new AbortController()

  constructor(options: ReplicaStreamsOptions) {
    this.#options = options
  }

  async serve(server: ReplicaServer | undefined): Promise<void> {
    const { host } = this.#options
    const wasServing = this.#server !== undefined
    this.#server = server
    if (server === undefined) {
      this.#stopping.abort(new Error('the node stops'))
      if (wasServing) await host.unhandle(PROTOCOLS)
      return
    }
    if (wasServing) return
    this.#stopping = new AbortController()
    await host.handle(PROTOCOLS, (stream, connection) => this.#onStream(stream, connection), {
      maxInboundStreams: MAX_STREAMS,
      maxOutboundStreams: MAX_STREAMS,
      runOnLimitedConnection: true
    })
  }

  async request(peer: PeerKey, message: ReplicaMessage, signal: AbortSignal): Promise<ReplicaMessage> {
    const protocol = message.type === 'list' ? LIST_PROTOCOL : REPLICA_PROTOCOL
    const stream = await this.#options.dialer.dialProtocol(peerIdFromString(peer), protocol, {
      signal,
      runOnLimitedConnection: true
    })
    const frames = new FrameStream(stream, { maxFrameBytes: MAX_CONTROL_FRAME_BYTES })
    try {
      await frames.write(encodeReplicaMessage(message), { signal, timeoutMs: REQUEST_TIMEOUT_MS })
      await frames.close({ signal })
      const bytes = await frames.read({ signal })
      if (bytes === undefined) throw new StreamError({ code: 'truncated', message: 'there was no answer' })
      return decodeReplicaMessage(bytes)
    } catch (error) {
      frames.abort('the request failed')
      if (isMalformed(error)) this.#options.onStrike(peer, 'malformed')
      throw error
    }
  }

  async candidates(): Promise<Candidate[]> {
    const { host } = this.#options
    const found: Candidate[] = []
    for (const id of host.getPeers()) {
      const known = await host.peerStore.get(id).catch(() => undefined)
      if (known?.protocols.includes(REPLICA_PROTOCOL) !== true) continue
      const peer = id.toString()
      const { isNear, group } = this.standing(peer)
      found.push({ peer, group: isNear ? undefined : group })
    }
    return found
  }

  onCandidate(listener: (peer: PeerKey) => void): Disposable {
    const { host } = this.#options
    const reported = new WeakSet<Connection>()
    const onIdentify = ({ detail: { peerId, protocols, connection } }: CustomEvent<IdentifyResult>): void => {
      if (!protocols.includes(REPLICA_PROTOCOL) || reported.has(connection)) return
      reported.add(connection)
      listener(peerId.toString())
    }
    host.addEventListener('peer:identify', onIdentify)
    return { [Symbol.dispose]: () => host.removeEventListener('peer:identify', onIdentify) }
  }

  isConnected(peer: PeerKey): boolean {
    return directConnection(this.#options.host, peer) !== undefined
  }

  standing(peer: PeerKey): { isNear: boolean; group: string | undefined } {
    const address = directConnection(this.#options.host as Libp2p, peer)?.remoteAddr
    if (address === undefined) return { isNear: false, group: undefined }
    const ip = ipOf(address)
    // All who come over one relay are one group: their own addresses are not known.
    return { isNear: isNear(address), group: ip === undefined ? 'relayed' : groupOfIp(ip) }
  }

  async contactOf(peer: PeerKey, asker: PeerKey): Promise<HolderContact> {
    const addresses = await this.#options.contacts.addressesFor(asker, peer)
    return { peer, addresses: addresses.slice(0, MAX_CONTACT_ADDRESSES) }
  }

  async learn({ peer, addresses }: HolderContact, from: PeerKey): Promise<void> {
    await this.#options.contacts.learn(peer, addresses, from)
  }

  async #onStream(stream: Stream, connection: Connection): Promise<void> {
    const frames = new FrameStream(stream, { maxFrameBytes: MAX_CONTROL_FRAME_BYTES })
    const from = connection.remotePeer.toString()
    const { signal } = this.#stopping
    try {
      const bytes = await frames.read({ signal, timeoutMs: REQUEST_TIMEOUT_MS })
      const answer = bytes && (await this.#server?.answer(from, decodeReplicaMessage(bytes)))
      if (answer !== undefined)
        await frames.write(encodeReplicaMessage(answer), { signal, timeoutMs: REQUEST_TIMEOUT_MS })
      await frames.close({ signal })
    } catch (error) {
      frames.abort('the request could not be answered')
      this.#options.onDebug(error, `answering ${from}`)
      if (isMalformed(error)) this.#options.onStrike(from, 'malformed')
    }
  }
}
