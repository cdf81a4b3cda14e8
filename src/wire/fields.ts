/**
 * Converts message fields between their wire and in-memory forms, and enforces their limits.
 */
import { bytes as multiBytes } from 'multiformats'
import { WireError } from './errors.ts'
import { HASH_BYTES, MAX_PAGES } from './limits.ts'

/** Bytes backed by a non-shared ArrayBuffer, as the generated codecs require. */
export type Bytes = Uint8Array<ArrayBuffer>

const encoder = new TextEncoder()
// protons would replace invalid UTF-8, so two different byte strings could decode to the same text.
const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })

/** Largest number of a 32-bit field. */
export const MAX_UINT32 = 0xffff_ffff

/** Returns `value` if it is an integer from `min` to `max`; throws `out-of-range` otherwise. */
export function checkedInteger(value: number, field: string, min: number, max: number): number {
  if (Number.isSafeInteger(value) && value >= min && value <= max) return value
  throw new WireError({ code: 'out-of-range', field, limit: value < min ? min : max })
}

/** Returns `value` if it is a non-negative safe integer; throws `out-of-range` otherwise. */
export function checkedCount(value: number, field: string): number {
  return checkedInteger(value, field, 0, Number.MAX_SAFE_INTEGER)
}

export function textToBytes(text: string, field: string, maxBytes: number): Bytes {
  checkText(text, field, maxBytes)
  return encoder.encode(text)
}

export function checkText(text: string, field: string, maxBytes: number): void {
  // A UTF-16 unit takes at least one byte, and at most three.
  if (text.length > maxBytes) throw new WireError({ code: 'too-long', field, limit: maxBytes })
  if (!text.isWellFormed()) throw new WireError({ code: 'malformed', field })
  if (text.length * 3 > maxBytes && Buffer.byteLength(text) > maxBytes)
    throw new WireError({ code: 'too-long', field, limit: maxBytes })
}

export function textFromBytes(bytes: Uint8Array, field: string, maxBytes: number): string {
  checkLength(bytes, field, maxBytes)
  try {
    return decoder.decode(bytes)
  } catch (cause) {
    throw new WireError({ code: 'malformed', field }, { cause })
  }
}

/** Decodes hex digests and concatenates them. */
export function hashesToBytes(hashes: readonly string[]): Bytes {
  checkCount(hashes, 'hashes', MAX_PAGES)
  const bytes = new Uint8Array(hashes.length * HASH_BYTES)
  hashes.forEach((hash, i) => {
    bytes.set(hexToBytes(hash, 'hashes', HASH_BYTES), i * HASH_BYTES)
  })
  return bytes
}

export function hashesFromBytes(bytes: Uint8Array): string[] {
  if (bytes.length % HASH_BYTES !== 0) throw new WireError({ code: 'malformed', field: 'hashes' })
  const length = bytes.length / HASH_BYTES
  if (length > MAX_PAGES) throw new WireError({ code: 'too-many', field: 'hashes', limit: MAX_PAGES })
  return Array.from({ length }, (_, i) => bytesToHex(bytes.subarray(i * HASH_BYTES, (i + 1) * HASH_BYTES)))
}

/** Encodes bytes as lower-case hex. */
export function bytesToHex(bytes: Uint8Array): string {
  return multiBytes.toHex(bytes)
}

export function hexToBytes(hex: string, field: string, length: number): Bytes {
  if (hex.length !== 2 * length || !/^[0-9a-f]*$/.test(hex)) throw new WireError({ code: 'malformed', field })
  return multiBytes.fromHex(hex)
}

/**
 * Returns the wire number of an enum value: its 1-based position in `words`. Such lists are therefore
 * append-only.
 */
export function encodeEnum<Word extends string>(words: readonly Word[], word: Word, field: string): number {
  return checkedInteger(words.indexOf(word) + 1, field, 1, words.length)
}

export function decodeEnum<Word extends string>(words: readonly Word[], number: number, field: string): Word {
  return words[checkedInteger(number, field, 1, words.length) - 1] as Word
}

/**
 * Returns a copy of `bytes`, which must have exactly this length. A view would keep the entire frame in
 * memory.
 */
export function fixedBytes(bytes: Uint8Array, field: string, length: number): Bytes {
  if (bytes.length !== length) throw new WireError({ code: 'malformed', field })
  return new Uint8Array(bytes)
}

/** Returns a copy of `bytes`, whose length must be from 1 to `max`. */
export function nonEmptyBytes(bytes: Uint8Array, field: string, max: number): Bytes {
  if (bytes.length === 0) throw new WireError({ code: 'malformed', field })
  checkLength(bytes, field, max)
  return new Uint8Array(bytes)
}

export function checkLength(bytes: Uint8Array, field: string, max: number): void {
  if (bytes.length > max) throw new WireError({ code: 'too-long', field, limit: max })
}

export function checkCount(list: readonly unknown[], field: string, max: number): void {
  if (list.length > max) throw new WireError({ code: 'too-many', field, limit: max })
}
