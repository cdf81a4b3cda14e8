import { createCtrCipher } from '../../../encryption/index.ts'

/**
 * Converts between the plaintext on disk and the ciphertext that the cid identifies. Without a key, returns
 * the bytes unchanged.
 *
 * A download verifies each encrypted block and then decrypts it into the part file, which leaves no
 * ciphertext to clean up. Counter mode allows the blocks to arrive in any order.
 */
export function applyKeystream(bytes: Uint8Array, position: number, key: Uint8Array | undefined): Uint8Array {
  return key === undefined ? bytes : createCtrCipher(key, position)(bytes)
}
