/**
 * Closes the connections of outdated peers, before any stream on them is used.
 */

import type { Connection, IdentifyResult, StreamMiddleware } from '@libp2p/interface'
import type { OutdatedPeers } from '../../../node/network/peers/outdated-peers.ts'
import { ipOf, isCircuit } from '../host/addresses.ts'
import { BEFORE_VERDICT } from '../host/identify.ts'

export class VersionGuard {
  readonly #outdated: OutdatedPeers
  readonly #isRefused = new WeakMap<Connection, Promise<boolean>>()

  constructor(outdated: OutdatedPeers) {
    this.#outdated = outdated
  }

  /** A peer that cannot be identified, such as a client without identify, is not refused. */
  onIdentifying(connection: Connection, result: Promise<IdentifyResult>): void {
    const { remotePeer, remoteAddr } = connection
    const judge = ({ agentVersion }: IdentifyResult): boolean => {
      const ip = isCircuit(remoteAddr) ? undefined : ipOf(remoteAddr)
      const isRefused = this.#outdated.onIdentified(remotePeer.toString(), agentVersion, ip)
      if (isRefused) connection.abort(new Error('the peer is outdated'))
      return isRefused
    }
    this.#isRefused.set(
      connection,
      result.then(judge, () => false)
    )
  }

  /** The wait adds no round trip, because identify runs while the first stream's protocol is negotiated. */
  readonly guard: StreamMiddleware = async (stream, connection, next) => {
    if (!BEFORE_VERDICT.has(stream.protocol) && (await this.#isRefused.get(connection)))
      throw new Error('the peer is outdated')
    next(stream, connection)
  }
}
