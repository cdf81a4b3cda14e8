/**
 * Hands the library all TLS records of one turn of the event loop together. Node emits each 16 KiB by itself, and the library
 * makes an event, two lists and an attempt at a frame of each: garbage that makes V8's young generation grow (decision 19).
 */
import type { TLSSocket } from 'node:tls'
import type { MessageStream } from '@libp2p/interface'
import { toMessageStream } from '@libp2p/tls/utils'
import type { AbstractMessageStream } from '@libp2p/utils'
import { Uint8ArrayList } from 'uint8arraylist'
import { noteRecord } from '../../base/read-buffers.ts'

/** A shorter record ends what the peer wrote, so nothing is gained by waiting (RFC 8446, 5.1). */
const FULL_RECORD_BYTES = 16 * 1024

export function gatheringStream(connection: MessageStream, socket: TLSSocket): MessageStream {
  const stream = toMessageStream(connection, socket) as AbstractMessageStream
  let records: Uint8Array[] = []
  const flush = (): void => {
    const gathered = Uint8ArrayList.fromUint8Arrays(records)
    records = []
    stream.onData(gathered)
  }
  socket.removeAllListeners('data').on('data', (record: Buffer) => {
    noteRecord(record)
    records.push(record)
    if (record.length < FULL_RECORD_BYTES) flush()
    else if (records.length === 1) setImmediate(flush)
  })
  socket.on('end', flush)
  return stream
}
