/**
 * Multibase base32 (`b`, lower case, no padding), the text form of a CIDv1. multiformats builds the text
 * character by character, which V8 stores as a 1,500-byte rope per cid. This encoder produces a flat string,
 * in a third of the time.
 */
const PREFIX = 'b'
const ALPHABET = Buffer.from('abcdefghijklmnopqrstuvwxyz234567', 'latin1')
const BITS = 5
const NO_DIGIT = 0xff
const DIGITS = new Uint8Array(128).fill(NO_DIGIT)
ALPHABET.forEach((character, digit) => {
  DIGITS[character] = digit
})

/** Encodes bytes as base32, including the multibase prefix. */
export function base32Encode(bytes: Uint8Array): string {
  const text = Buffer.allocUnsafe(1 + Math.ceil((bytes.length * 8) / BITS))
  text[0] = PREFIX.charCodeAt(0)
  let at = 1
  let accumulator = 0
  let bits = 0
  for (let i = 0; i < bytes.length; i++) {
    accumulator = ((accumulator & 0x1f) << 8) | (bytes[i] as number)
    for (bits += 8; bits >= BITS;) {
      bits -= BITS
      text[at++] = ALPHABET[(accumulator >>> bits) & 0x1f] as number
    }
  }
  if (bits > 0) text[at++] = ALPHABET[(accumulator << (BITS - bits)) & 0x1f] as number
  return text.toString('latin1', 0, at)
}

/** Decodes base32 text. Returns undefined for any text that `base32Encode` could not have produced. */
export function base32Decode(text: string): Uint8Array<ArrayBuffer> | undefined {
  if (!text.startsWith(PREFIX)) return undefined
  const bytes = new Uint8Array(Math.floor(((text.length - 1) * BITS) / 8))
  let at = 0
  let accumulator = 0
  let bits = 0
  for (let i = 1; i < text.length; i++) {
    const digit = DIGITS[text.charCodeAt(i)] ?? NO_DIGIT
    if (digit === NO_DIGIT) return undefined
    accumulator = ((accumulator & 0x7f) << BITS) | digit
    bits += BITS
    if (bits < 8) continue
    bits -= 8
    bytes[at++] = (accumulator >>> bits) & 0xff
  }
  // The leftover bits must be fewer than one character's worth, and all zero.
  return bits >= BITS || (accumulator & ((1 << bits) - 1)) !== 0 ? undefined : bytes
}
