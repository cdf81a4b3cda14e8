/**
 * Sends what is written to a socket in one go as one system call. The muxer writes the header of each frame, its content, pings
 * and window updates separately, and each write would be a TLS record and a packet that wakes the peer.
 */
import type { Writable } from 'node:stream'
import type { MessageStream } from '@libp2p/interface'

/** Joining copies the pieces, which costs more than a system call above this size. */
const MAX_JOINED_BYTES = 256 * 1024

/** @param transport - the connection under `socket`. The library ends it directly, so what is held back must go first */
export function joinWrites(socket: Writable, transport: Pick<MessageStream, 'close' | 'abort'>): void {
  const write = socket.write.bind(socket) as (bytes: Uint8Array) => boolean
  const flush = (): void => socket.uncork()
  const [close, abort] = [transport.close.bind(transport), transport.abort.bind(transport)]
  transport.close = options => {
    flush()
    return close(options)
  }
  transport.abort = error => {
    flush()
    abort(error)
  }
  socket.write = (bytes: Uint8Array): boolean => {
    if (bytes.length > MAX_JOINED_BYTES) flush()
    else if (socket.writableCorked === 0) {
      socket.cork()
      process.nextTick(flush)
    }
    if (write(bytes)) return true
    // Only a full kernel buffer may hold the sender back: the library drops what it has queued when it closes.
    flush()
    return socket.writableLength < socket.writableHighWaterMark
  }
}
