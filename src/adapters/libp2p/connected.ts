/**
 * Opens streams on existing connections, so that a request never waits for a dial.
 */

import type { Connection, Libp2p } from '@libp2p/interface'
import type { PeerKey } from '../../base/ports.ts'
import { systemClock } from '../../node/timing/system-clock.ts'
import { timeLimit } from '../../node/timing/time-limit.ts'
import { toPeerId } from './peer-ids.ts'
import type { Protocol } from './protocols.ts'
import { FrameStream, StreamError } from './streams.ts'

const OPEN_TIMEOUT_MS = 10_000

type Connected = Pick<Libp2p, 'getConnections'>

/** Returns an open connection to `peer`, preferring a direct one to a relayed one. */
export function directConnection(host: Connected, peer: PeerKey): Connection | undefined {
  const open = host.getConnections(toPeerId(peer)).filter(({ status }) => status === 'open')
  return open.find(({ limits }) => limits == null) ?? open[0]
}

/**
 * Opens a stream on an existing connection to `peer`.
 *
 * @throws StreamError `closed` if the peer is not connected
 */
export async function openStream(
  host: Connected,
  peer: PeerKey,
  { id, maxStreams, maxFrameBytes }: Protocol,
  signal: AbortSignal
): Promise<FrameStream> {
  const connection = directConnection(host, peer)
  if (connection === undefined) throw new StreamError({ code: 'closed', message: `not connected to ${peer}` })
  using limit = timeLimit(systemClock, OPEN_TIMEOUT_MS, signal)
  const stream = await connection.newStream(id, {
    signal: limit.signal,
    maxOutboundStreams: maxStreams,
    runOnLimitedConnection: true
  })
  return new FrameStream(stream, { maxFrameBytes })
}
