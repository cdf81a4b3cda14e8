/**
 * The seed of a test network, and the bytes that it determines.
 */
import { createCipheriv, createHash } from 'node:crypto'

/** The counter block of AES, which can start at zero because each key is used for one stream. */
const COUNTER_BYTES = 16

/**
 * Returns the start of an AES key stream.
 *
 * @param label - a name or the number of a call; the name '1' and the number 1 give different bytes
 */
export function seededBytes(seed: number, label: string | number, size: number): Buffer {
  const key = createHash('sha256')
    .update(`p2pnode testnet bytes ${seed} ${JSON.stringify(label)}`)
    .digest()
  return createCipheriv('aes-256-ctr', key, Buffer.alloc(COUNTER_BYTES)).update(Buffer.alloc(size))
}
