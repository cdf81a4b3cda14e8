/**
 * The RESERVE request of Circuit Relay v2. https://github.com/libp2p/specs/blob/master/relay/circuit-v2.md
 *
 * The library's client compares the relay's expiry time with the local clock: it renews too late when the
 * relay's clock is ahead, and rejects the reservation when it is behind. It also never retries a relay after
 * certain errors.
 */
import type { Connection } from '@libp2p/interface'
import { lpStream } from '@libp2p/utils'
import { reader } from 'protons-runtime'
import { HOP_PROTOCOL } from './circuits.ts'

/** A HopMessage of type RESERVE. */
const RESERVE = Uint8Array.of(0x08, 0x00)
/** Field 5 of a HopMessage, a varint. */
const STATUS_TAG = 5 << 3
const STATUS_OK = 100
const MAX_RESPONSE_BYTES = 4_096

/**
 * Makes or renews a reservation.
 *
 * @throws if the relay refuses the reservation
 */
export async function reserveRelaySlot(connection: Connection, signal: AbortSignal): Promise<void> {
  const stream = await connection.newStream(HOP_PROTOCOL, { signal })
  try {
    const frames = lpStream(stream, { maxDataLength: MAX_RESPONSE_BYTES })
    await frames.write(RESERVE, { signal })
    const status = statusIn((await frames.read({ signal })).subarray())
    if (status !== STATUS_OK) throw new Error(`the relay refused the reservation with status ${status}`)
    await stream.close({ signal })
  } catch (error) {
    stream.abort(error as Error)
    throw error
  }
}

function statusIn(message: Uint8Array): number | undefined {
  const fields = reader(message)
  while (fields.pos < fields.len) {
    const tag = fields.uint32()
    if (tag === STATUS_TAG) return fields.uint32()
    fields.skipType(tag & 7)
  }
  return undefined
}
