/**
 * Group admission: both peers present their membership tickets after the encryption handshake and before the
 * muxer starts.
 */

import {
  type ConnectionEncrypter,
  type MessageStream,
  type SecuredConnection,
  serviceCapabilities
} from '@libp2p/interface'
import { byteStream } from '@libp2p/utils'
import type { PeerKey } from '../../../base/ports.ts'
import type { Membership, MembershipVerdict } from '../../../node/network/group/membership.ts'
import { systemClock } from '../../../node/timing/system-clock.ts'
import { timeLimit } from '../../../node/timing/time-limit.ts'
import {
  decodeGroupMessage,
  encodeGroupMessage,
  type GroupMessage,
  MAX_GROUP_FRAME_BYTES,
  MAX_TICKET_FRAME_BYTES
} from '../../../wire/group-message.ts'
import { encodeFrame } from '../streams.ts'

/**
 * The prefix of each encrypter's protocol id, so that a membership ticket is never sent to a peer that does
 * not expect one.
 */
export const ADMISSION_PREFIX = '/p2pnode/admission/1.0.0'
const OTHER_NETWORK = '/p2pnode/other-network/1.0.0'
const ADMISSION_TIMEOUT_MS = 15_000
/** The time that a refused peer has to read the reason and disconnect, in ms. */
const REFUSAL_GRACE_MS = 2_000
const MAX_LENGTH_BYTES = 3

export type EncrypterFactory<Components> = (components: Components) => ConnectionEncrypter

/**
 * Returns the encrypter that is negotiated last, when a group member and a node of the open network connect.
 * Its only purpose is to give the dialer a precise error.
 */
export function networkMismatchEncrypter(isInGroup: boolean): () => ConnectionEncrypter {
  const refuse = async (): Promise<never> => {
    throw new Error(
      isInGroup
        ? 'it is in the open network, and this node is in a group'
        : 'it is in a private group; ask the founder of that group for an invitation'
    )
  }
  return () => ({ protocol: OTHER_NETWORK, secureInbound: refuse, secureOutbound: refuse })
}

export class GroupAdmission {
  readonly #membership: Membership
  /** Called when a peer is admitted, with the digest of the member removals that the peer knows. */
  onAdmitted: (peer: PeerKey, digest: string) => void = () => {}

  constructor(membership: Membership) {
    this.#membership = membership
  }

  wrap<Components>(factory: EncrypterFactory<Components>): EncrypterFactory<Components> {
    return components => {
      const inner = factory(components)
      const wrapped: ConnectionEncrypter = {
        protocol: ADMISSION_PREFIX + inner.protocol,
        secureInbound: async (connection, options) =>
          await this.#admit(await inner.secureInbound(connection, options), 'listener', options?.signal),
        secureOutbound: async (connection, options) =>
          await this.#admit(await inner.secureOutbound(connection, options), 'dialer', options?.signal)
      }
      return Object.assign(wrapped, { [serviceCapabilities]: ['@libp2p/connection-encryption'] })
    }
  }

  /**
   * Exchanges membership tickets. Returns `secured` unchanged, so that no wrapper remains in the data path.
   */
  async #admit<Secured extends SecuredConnection>(
    secured: Secured,
    role: 'dialer' | 'listener',
    signal?: AbortSignal
  ): Promise<Secured> {
    using limit = timeLimit(systemClock, ADMISSION_TIMEOUT_MS, ...(signal ? [signal] : []))
    const frames = new AdmissionFrames(secured.connection, limit.signal)
    const peer = secured.remotePeer.toString()
    try {
      const digest = await (role === 'dialer' ? this.#asDialer(frames, peer) : this.#asListener(frames, peer))
      this.onAdmitted(peer, digest)
      frames.release()
      return secured
    } catch (error) {
      secured.connection.abort(error as Error)
      throw error
    }
  }

  async #asDialer(frames: AdmissionFrames, peer: PeerKey): Promise<string> {
    const own = this.#membership
    this.#refuseIfRemoved()
    await frames.write({ ticket: own.ticket, digest: own.removalsDigest, removals: [] })
    const response = await frames.read(MAX_GROUP_FRAME_BYTES)
    await own.mergeRemovalLists(response.removals)
    this.#refuseIfRemoved()
    if (response.isRefused)
      throw new Error(
        response.removals.length > 0
          ? 'it was removed from the group'
          : 'it is in another group, or does not accept the invitation that this node joined with'
      )
    await this.#enforce(frames, await own.admit(peer, response.ticket))
    const { removalsDigest } = own
    await frames.write({ digest: removalsDigest, removals: this.#removalsFor(response) })
    return removalsDigest
  }

  async #asListener(frames: AdmissionFrames, peer: PeerKey): Promise<string> {
    const own = this.#membership
    const hello = await frames.read(MAX_TICKET_FRAME_BYTES)
    const verdict = await own.admit(peer, hello.ticket)
    await this.#enforce(frames, verdict === 'member' && own.view().isRemoved ? 'removed' : verdict)
    await frames.write({ ticket: own.ticket, digest: own.removalsDigest, removals: this.#removalsFor(hello) })
    const last = await frames.read(MAX_GROUP_FRAME_BYTES)
    await own.mergeRemovalLists(last.removals)
    this.#refuseIfRemoved()
    if (last.isRefused || !own.isMember(peer)) throw new Error('the admission was refused')
    return last.digest ?? ''
  }

  #removalsFor({ digest }: GroupMessage): Uint8Array[] {
    return digest === this.#membership.removalsDigest ? [] : this.#membership.removalLists
  }

  /**
   * Refuses a non-member. A removed member receives the signed removal list as the reason; an unknown peer
   * learns nothing.
   */
  async #enforce(frames: AdmissionFrames, verdict: MembershipVerdict): Promise<void> {
    if (verdict === 'member') return
    await frames.write({
      isRefused: true,
      removals: verdict === 'removed' ? this.#membership.removalLists : []
    })
    await frames.untilClosed()
    throw new Error(
      verdict === 'removed' ? 'it was removed from the group' : 'it is not a member of the group'
    )
  }

  #refuseIfRemoved(): void {
    const { isRemoved, name } = this.#membership.view()
    if (isRemoved) throw new Error(`this node was removed from the group ${name}`)
  }
}

/** Reads and writes length-prefixed messages. Unlike with `lpStream`, each read has its own size limit. */
class AdmissionFrames {
  readonly #connection: MessageStream
  readonly #bytes: ReturnType<typeof byteStream<MessageStream>>
  readonly #signal: AbortSignal

  constructor(connection: MessageStream, signal: AbortSignal) {
    this.#connection = connection
    this.#bytes = byteStream(connection, { maxBufferSize: 2 * MAX_GROUP_FRAME_BYTES })
    this.#signal = signal
  }

  async write(message: GroupMessage): Promise<void> {
    await this.#bytes.write(encodeFrame(encodeGroupMessage(message)), { signal: this.#signal })
  }

  async read(maxBytes: number): Promise<GroupMessage> {
    const signal = this.#signal
    let length = 0
    for (let index = 0; index < MAX_LENGTH_BYTES; index++) {
      const byte = (await this.#bytes.read({ bytes: 1, signal })).get(0)
      length |= (byte & 0x7f) << (7 * index)
      if (byte >= 0x80) continue
      if (length === 0 || length > maxBytes) break
      return decodeGroupMessage((await this.#bytes.read({ bytes: length, signal })).slice())
    }
    throw new Error('it sent no proof of membership')
  }

  /**
   * Waits for the peer to disconnect, because an abort could discard the refusal before the peer has read it.
   */
  async untilClosed(): Promise<void> {
    using limit = timeLimit(systemClock, REFUSAL_GRACE_MS, this.#signal)
    if (this.#connection.status !== 'open' || limit.signal.aborted) return
    await new Promise(resolve => {
      this.#connection.addEventListener('close', resolve, { once: true })
      limit.signal.addEventListener('abort', resolve, { once: true })
    })
  }

  /** Pushes any bytes received after the last frame back onto the connection, for the muxer to read. */
  release(): void {
    this.#bytes.unwrap()
  }
}
