/**
 * The seed of a test network, and the bytes that it determines.
 */
import { createCipheriv, hash } from 'node:crypto'
import { inspect } from 'node:util'

/** A number, or its digits, as from a command line or the environment. */
export type Seed = number | string

/** The counter block of AES, which can start at zero because each key is used for one stream. */
const COUNTER_BYTES = 16

/** @throws TypeError unless the seed is a finite number, or the text of one */
export function checkSeed(seed: Seed): void {
  const isText = typeof seed === 'string' && seed.trim() !== ''
  if (!Number.isFinite(isText ? Number(seed) : seed))
    throw new TypeError(`the option "seed" must be a number; got ${inspect(seed)}`)
}

/**
 * Returns the start of an AES key stream.
 *
 * @param label - a name or the number of a call; the name '1' and the number 1 give different bytes
 */
export function seededBytes(seed: Seed, label: string | number, size: number): Buffer {
  const key = hash('sha256', `p2pnode testnet bytes ${seed} ${JSON.stringify(label)}`, 'buffer')
  return createCipheriv('aes-256-ctr', key, Buffer.alloc(COUNTER_BYTES)).update(Buffer.alloc(size))
}
