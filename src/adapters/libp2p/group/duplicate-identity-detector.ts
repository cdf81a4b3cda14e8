/**
 * Detects a duplicate identity: another running process with this node's key.
 *
 * A peer that has several connections from one PeerId sends a notice on each of them. A node then sends a
 * fresh nonce, which the peer forwards on the other connections. A node signs any nonce but its own, so a
 * signature can come only from another node with the same identity that is running now.
 */

import { randomBytes } from 'node:crypto'
import type { Connection, Libp2p, PrivateKey } from '@libp2p/interface'
import { PeerTokenBuckets } from '../../../base/peer-token-buckets.ts'
import type { PeerKey } from '../../../base/ports.ts'
import { OnDemandInterval } from '../../../node/timing/on-demand-interval.ts'
import { systemClock } from '../../../node/timing/system-clock.ts'
import { timeLimit } from '../../../node/timing/time-limit.ts'
import {
  DUPLICATE_IDENTITY_NONCE_BYTES,
  type DuplicateIdentityMessage,
  decodeDuplicateIdentityMessage,
  encodeDuplicateIdentityMessage,
  MAX_DUPLICATE_IDENTITY_FRAME_BYTES
} from '../../../wire/duplicate-identity-message.ts'
import { WireError } from '../../../wire/errors.ts'
import { PROTOCOL_IDS } from '../../../wire/protocol-ids.ts'
import { type EnvelopeKind, EnvelopeSigner } from '../announce/envelope.ts'
import { HostService } from '../host-service.ts'
import type { Protocols, RequestProtocol } from '../protocols.ts'

export const DUPLICATE_IDENTITY_PROTOCOL: RequestProtocol<DuplicateIdentityMessage> = {
  id: PROTOCOL_IDS.twin,
  maxStreams: 8,
  maxFrameBytes: MAX_DUPLICATE_IDENTITY_FRAME_BYTES,
  timeoutMs: 5_000,
  encode: encodeDuplicateIdentityMessage,
  decode: decodeDuplicateIdentityMessage
}
export const DUPLICATE_IDENTITY_PROOF_ENVELOPE: EnvelopeKind = {
  domain: 'p2pnode-twin',
  payloadType: new TextEncoder().encode('/p2pnode/twin/1')
}
/** The interval between rechecks of the connections on which a duplicate identity was detected, in ms. */
const RECHECK_MS = 3_000
const REQUEST_RATE = { burst: 20, perSecond: 2 }
const MAX_LIMITED_PEERS = 512

export interface DuplicateIdentityDetectorOptions {
  host: Libp2p
  protocols: Protocols
  privateKey: PrivateKey
  /** Called when a duplicate identity is detected while none was known. */
  onDuplicateDetected(): void
  /** Called when no other node with the same identity responds any more. */
  onDuplicateGone(): void
}

export class DuplicateIdentityDetector extends HostService<DuplicateIdentityDetectorOptions> {
  readonly #signer: EnvelopeSigner
  readonly #rates = new PeerTokenBuckets(REQUEST_RATE, MAX_LIMITED_PEERS)
  /** The nonce of each duplicate identity check in progress. */
  readonly #checks = new Map<Connection, Buffer>()
  /** Connections on which the last check found a duplicate identity. */
  readonly #witnesses = new Set<Connection>()
  readonly #rechecks = new OnDemandInterval(systemClock, {
    intervalMs: RECHECK_MS,
    task: () => {
      for (const connection of this.#witnesses) void this.#check(connection)
    },
    hasWork: () => this.hasDuplicate
  })

  constructor(options: DuplicateIdentityDetectorOptions) {
    super(options)
    this.#signer = new EnvelopeSigner(options.privateKey, DUPLICATE_IDENTITY_PROOF_ENVELOPE)
  }

  get hasDuplicate(): boolean {
    return this.#witnesses.size > 0
  }

  async start(): Promise<void> {
    const { host, protocols } = this.options
    await this.respond(protocols, DUPLICATE_IDENTITY_PROTOCOL, async (message, { peer, connection }) => {
      const proof = await this.#handleMessage(message, peer, connection)
      return { type: 'answer' as const, proof }
    })
    this.listen(host, 'connection:open', this.#onOpen)
    this.#rechecks.start()
    this.stopped.addEventListener('abort', () => this.#rechecks.stop())
  }

  readonly #onOpen = ({ detail: connection }: CustomEvent<Connection>): void => {
    const others = this.#siblingsOf(connection)
    if (others.length === 0) return
    for (const each of [connection, ...others]) void this.#request(each, { type: 'notice' })
  }

  async #handleMessage(
    message: DuplicateIdentityMessage,
    peer: PeerKey,
    connection: Connection
  ): Promise<Uint8Array | undefined> {
    if (message.type === 'answer') throw new WireError({ code: 'unknown-message', field: 'frame' })
    const now = performance.now()
    if (!this.#rates.forPeer(peer, now).take(1, now)) return undefined
    if (message.type === 'notice') return void this.#check(connection)
    const { nonce } = message
    if (message.type === 'prove')
      return this.#checks.values().some(own => own.equals(nonce)) ? undefined : await this.#signer.sign(nonce)
    const proofs = this.#siblingsOf(connection).map(other => this.#request(other, { type: 'prove', nonce }))
    return (await Promise.all(proofs)).find(proof => proof !== undefined)
  }

  /** Checks for a duplicate identity through one connection. Never rejects. */
  async #check(connection: Connection): Promise<void> {
    if (this.#checks.has(connection)) return
    const nonce = randomBytes(DUPLICATE_IDENTITY_NONCE_BYTES)
    this.#checks.set(connection, nonce)
    const proof = await this.#request(
      connection,
      { type: 'ask', nonce },
      2 * DUPLICATE_IDENTITY_PROTOCOL.timeoutMs
    )
    const opened = proof && (await this.#signer.open(proof))
    this.#checks.delete(connection)
    if (opened?.signer !== this.options.host.peerId.toString() || !nonce.equals(opened.payload)) {
      if (this.#witnesses.delete(connection) && !this.hasDuplicate) this.options.onDuplicateGone()
      return
    }
    if (!this.hasDuplicate) this.options.onDuplicateDetected()
    this.#witnesses.add(connection)
    this.#rechecks.wake()
  }

  /**
   * Sends a duplicate identity message, and returns the unverified signature in the response, if any. Never
   * rejects.
   */
  async #request(
    connection: Connection,
    message: DuplicateIdentityMessage,
    timeoutMs = DUPLICATE_IDENTITY_PROTOCOL.timeoutMs
  ): Promise<Uint8Array | undefined> {
    using limit = timeLimit(systemClock, timeoutMs, this.stopped)
    try {
      const response = await this.options.protocols.request(
        connection,
        DUPLICATE_IDENTITY_PROTOCOL,
        message,
        limit.signal
      )
      return response.type === 'answer' ? response.proof : undefined
    } catch {
      // `request` has logged the error.
      return undefined
    }
  }

  #siblingsOf(connection: Connection): Connection[] {
    return this.options.host
      .getConnections(connection.remotePeer)
      .filter(other => other !== connection && other.status === 'open')
  }
}
