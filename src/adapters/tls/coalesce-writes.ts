/**
 * Coalesces the socket writes of one tick into one system call. The muxer writes each frame's header, its
 * content, pings and window updates separately, and each write would be a TLS record and a packet that wakes
 * the peer.
 */
import type { Writable } from 'node:stream'
import type { MessageStream } from '@libp2p/interface'

/** Larger chunks are not coalesced, because copying them costs more than a system call. */
const MAX_JOINED_BYTES = 256 * 1024

/**
 * @param transport - the connection under `socket`. libp2p closes it directly, so buffered writes are flushed
 * first
 */
export function coalesceWrites(socket: Writable, transport: Pick<MessageStream, 'close' | 'abort'>): void {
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
    // Flushes so that only a full kernel buffer causes backpressure, because libp2p drops its queued data
    // when it closes the connection.
    flush()
    return socket.writableLength < socket.writableHighWaterMark
  }
}
