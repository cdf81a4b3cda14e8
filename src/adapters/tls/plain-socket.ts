/**
 * Detaches the TCP socket from a libp2p connection, if that is possible without losing data.
 */
import { Socket } from 'node:net'
import { TLSSocket } from 'node:tls'
import type { MessageStream } from '@libp2p/interface'

/**
 * Detaches the socket from the connection, which then receives no more data. The connection still gets the
 * socket's end, error and timeout events, and can close or reset it.
 *
 * Must be called in the same event-loop tick in which the connection is handed over, or bytes that arrive in
 * between are lost.
 *
 * @returns undefined if the connection is not plain TCP (WebSocket, in-memory, TCP with a pre-shared key), or
 *   has buffered data in either direction; the connection is then unchanged
 */
export function takeSocket(connection: MessageStream): Socket | undefined {
  const { socket } = connection as { socket?: unknown }
  if (!(socket instanceof Socket) || socket instanceof TLSSocket) return undefined
  // A pipe has no remote address, and a different kind of handle.
  if (socket.remoteAddress === undefined || socket.destroyed || socket.writableEnded) return undefined
  if (connection.status !== 'open' || connection.readBufferLength > 0 || connection.writeBufferLength > 0)
    return undefined
  if (socket.readableLength > 0 || socket.writableLength > 0) return undefined
  socket.pause()
  socket.removeAllListeners('data')
  return socket
}
