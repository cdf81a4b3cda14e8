/**
 * Sends what is written to a socket in one go as one system call. The muxer writes the header of each frame, its content, pings
 * and window updates separately, and each write would be a TLS record and a packet that wakes the peer.
 */
import type { Writable } from 'node:stream'

/** Joining copies the pieces, which costs more than a system call above this size. */
const MAX_JOINED_BYTES = 256 * 1024

export function joinWrites(socket: Writable): void {
  const write = socket.write.bind(socket) as (bytes: Uint8Array) => boolean
  const flush = (): void => socket.uncork()
  socket.write = (bytes: Uint8Array): boolean => {
    if (bytes.length > MAX_JOINED_BYTES) flush()
    else if (socket.writableCorked === 0) {
      socket.cork()
      process.nextTick(flush)
    }
    return write(bytes)
  }
}
