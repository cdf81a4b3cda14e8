/**
 * Forwards new member removals to every connected peer, and closes the connections of removed members.
 */

import type { Connection, Libp2p } from '@libp2p/interface'
import type { PeerKey } from '../../../base/ports.ts'
import type { Membership } from '../../../node/network/group/membership.ts'
import { systemClock } from '../../../node/timing/system-clock.ts'
import { timeLimit } from '../../../node/timing/time-limit.ts'
import {
  decodeGroupMessage,
  encodeGroupMessage,
  type GroupMessage,
  MAX_GROUP_FRAME_BYTES
} from '../../../wire/group-message.ts'
import { isOwnProtocol, PROTOCOL_IDS } from '../../../wire/protocol-ids.ts'
import { HostService } from '../host-service.ts'
import type { Protocols, RequestProtocol } from '../protocols.ts'
import type { GroupAdmission } from './admission.ts'

const GROUP: RequestProtocol<GroupMessage> = {
  id: PROTOCOL_IDS.group,
  maxStreams: 8,
  maxFrameBytes: MAX_GROUP_FRAME_BYTES,
  timeoutMs: 10_000,
  encode: encodeGroupMessage,
  decode: decodeGroupMessage
}
/**
 * The time that a removed member has to receive the removal list, in ms. It is served nothing in the
 * meantime.
 */
const NOTICE_MS = 1_000
const RETRY_MS = 2_000

export interface MemberRemovalExchangeOptions {
  host: Libp2p
  protocols: Protocols
  membership: Membership
  admission: GroupAdmission
}

export class MemberRemovalExchange extends HostService<MemberRemovalExchangeOptions> {
  /** The digest of the removal list that each peer is known to have. */
  readonly #digests = new Map<PeerKey, string>()
  readonly #pushing = new Set<PeerKey>()

  async start(): Promise<void> {
    const { host, protocols, membership, admission } = this.options
    admission.onAdmitted = (peer, digest) => this.#recordDigest(peer, digest)
    membership.onChange(change => change === 'removals' && this.#syncAll())
    this.listen(host, 'connection:open', ({ detail }) => this.#sync(detail))
    this.listen(host, 'peer:disconnect', ({ detail }) => this.#digests.delete(detail.toString()))
    this.runEvery(RETRY_MS, () => this.#syncAll())
    await this.respond(protocols, GROUP, async ({ digest, removals }, { peer }) => {
      if (digest !== undefined) this.#digests.set(peer, digest)
      await membership.mergeRemovalLists(removals)
      if (digest !== undefined) membership.recordRemovalsDigest(peer, digest)
      // Saves the received member removals before responding, because the sender treats the response as their
      // confirmation.
      await membership.waitForSaves()
      return { digest: membership.removalsDigest, removals: [] }
    })
  }

  #recordDigest(peer: PeerKey, digest: string): void {
    this.#digests.set(peer, digest)
    this.options.membership.recordRemovalsDigest(peer, digest)
  }

  #syncAll(): void {
    for (const connection of this.options.host.getConnections()) this.#sync(connection)
  }

  #sync(connection: Connection): void {
    const { membership } = this.options
    if (connection.status !== 'open' || this.stopped.aborted) return
    const peer = connection.remotePeer.toString()
    if (!membership.isMember(peer)) {
      for (const stream of connection.streams)
        if (stream.protocol && !isOwnProtocol(stream.protocol))
          stream.abort(new Error('removed from the group'))
      void this.#push(connection, NOTICE_MS).then(() => connection.abort(new Error('removed from the group')))
    } else if (this.#digests.get(peer) !== membership.removalsDigest && !this.#pushing.has(peer)) {
      this.#pushing.add(peer)
      void this.#push(connection, GROUP.timeoutMs).then(isDone => {
        this.#pushing.delete(peer)
        if (isDone) this.#sync(connection)
      })
    }
  }

  async #push(connection: Connection, timeoutMs: number): Promise<boolean> {
    const { protocols, membership } = this.options
    const { removalsDigest, removalLists } = membership
    using limit = timeLimit(systemClock, timeoutMs, this.stopped)
    try {
      await protocols.request(
        connection,
        GROUP,
        { digest: removalsDigest, removals: removalLists },
        limit.signal
      )
      this.#recordDigest(connection.remotePeer.toString(), removalsDigest)
      return true
    } catch {
      // `request` has logged the error. A timer sends the removal list again later.
      return false
    }
  }
}
