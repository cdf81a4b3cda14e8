/**
 * The only access to the private members of a libp2p connection.
 */
import type { Connection, MultiaddrConnection, StreamMuxer } from '@libp2p/interface'

export interface ConnectionInternals {
  /** The transport's connection, below encryption. Only our own transports count `bytesRead`. */
  maConn?: MultiaddrConnection & { socket?: unknown; bytesRead?: number }
  muxer?: StreamMuxer
}

export function internalsOf(connection: Connection): ConnectionInternals {
  return connection as ConnectionInternals
}
