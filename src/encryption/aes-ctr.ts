/**
 * AES-256 in counter mode (NIST SP 800-38A, 6.5), starting at any byte offset, so that a range of a file can
 * be read without the preceding bytes.
 *
 * The counter starts at 0, which is safe because each key encrypts only one file. CTR provides
 * confidentiality but not integrity; the cid of the ciphertext provides integrity.
 */
import { createCipheriv } from 'node:crypto'

export const KEY_BYTES = 32
const BLOCK_BYTES = 16

/**
 * Returns a function that encrypts or decrypts (the same operation in CTR mode) consecutive bytes from a
 * position.
 *
 * @param position - the file offset of the first byte
 * @param first - the counter value at the start of the file
 */
export function createCtrCipher(
  key: Uint8Array,
  position = 0,
  first = 0n
): (bytes: Uint8Array) => Uint8Array {
  const counter = (first + BigInt(Math.floor(position / BLOCK_BYTES))) % 2n ** 128n
  const cipher = createCipheriv(
    'aes-256-ctr',
    key,
    Buffer.from(counter.toString(16).padStart(32, '0'), 'hex')
  )
  cipher.update(new Uint8Array(position % BLOCK_BYTES))
  return bytes => cipher.update(bytes)
}
