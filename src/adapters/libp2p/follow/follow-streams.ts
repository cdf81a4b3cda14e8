/**
 * `/p2pnode/follow/1.0.0` over libp2p: one request and one response per stream.
 */

import type { Libp2p } from '@libp2p/interface'
import { peerIdFromString } from '@libp2p/peer-id'
import type { PeerKey } from '../../../base/ports.ts'
import { MAX_FOLLOWS } from '../../../node/features/follow/follows.ts'
import type { VersionClient } from '../../../node/files/versions/ports.ts'
import { WireError } from '../../../wire/errors.ts'
import type { RetainedCidsPage } from '../../../wire/follow-message.ts'
import {
  decodeFollowMessage,
  encodeFollowMessage,
  type FollowMessage,
  type VersionRequest,
  type VersionResponse
} from '../../../wire/follow-message.ts'
import { MAX_FOLLOW_FRAME_BYTES } from '../../../wire/limits.ts'
import { PROTOCOL_IDS } from '../../../wire/protocol-ids.ts'
import { HostService } from '../host-service.ts'
import type { Protocols, RequestProtocol } from '../protocols.ts'

export const FOLLOW_PROTOCOL: RequestProtocol<FollowMessage> = {
  id: PROTOCOL_IDS.follow,
  maxStreams: MAX_FOLLOWS,
  maxFrameBytes: MAX_FOLLOW_FRAME_BYTES,
  encode: encodeFollowMessage,
  decode: decodeFollowMessage,
  timeoutMs: 30_000
}

export interface FollowStreamsOptions {
  protocols: Protocols
  onRequest(
    request: VersionRequest,
    requester: PeerKey,
    signal: AbortSignal
  ): Promise<VersionResponse | RetainedCidsPage>
}

export class FollowStreams extends HostService<FollowStreamsOptions> {
  /** Handles a peer's storage receipt. Set by the group folders feature. */
  onReceipt: ((from: PeerKey, share: string, stored: Uint8Array) => Promise<void>) | undefined

  async start(): Promise<void> {
    await this.respond(this.options.protocols, FOLLOW_PROTOCOL, async (message, { peer, signal }) => {
      if (message.type !== 'ask') throw new WireError({ code: 'unknown-message', field: 'frame' })
      if (message.stored === undefined) return await this.options.onRequest(message, peer, signal)
      if ('share' in message.folder) await this.onReceipt?.(peer, message.folder.share, message.stored)
      return { type: 'no-newer', reason: 'unknown' } as const
    })
  }
}

export class FollowClient implements VersionClient {
  readonly #dial: Libp2p['dialProtocol']
  readonly #protocols: Protocols

  constructor(dial: Libp2p['dialProtocol'], protocols: Protocols) {
    this.#dial = dial
    this.#protocols = protocols
  }

  async request(
    peer: PeerKey,
    request: VersionRequest,
    signal: AbortSignal
  ): ReturnType<VersionClient['request']> {
    const dial = this.#dial
    const remotePeer = peerIdFromString(peer)
    const newStream = (): ReturnType<typeof dial> => dial(remotePeer, FOLLOW_PROTOCOL.id, { signal })
    try {
      const response = await this.#protocols.request(
        { remotePeer, newStream },
        FOLLOW_PROTOCOL,
        { type: 'ask', ...request },
        signal
      )
      if (response.type === 'ask') throw new WireError({ code: 'unknown-message', field: 'frame' })
      return response
    } catch (error) {
      if ((error as Error).name === 'UnsupportedProtocolError') return { type: 'unsupported' }
      throw error
    }
  }
}
