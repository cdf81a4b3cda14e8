/**
 * A minimal DER (ITU-T X.690) codec, enough to locate the fields of a certificate that OpenSSL has already
 * parsed.
 */
import { InvalidCryptoExchangeError } from '@libp2p/interface'

export const DER_TAG = {
  bits: 0x03,
  octets: 0x04,
  object: 0x06,
  utcTime: 0x17,
  generalizedTime: 0x18,
  sequence: 0x30
} as const

export interface DerValue {
  tag: number
  content: Uint8Array
  /** The complete encoding including tag and length, as it was signed. */
  encoded: Uint8Array
}

/**
 * Parses consecutive DER values.
 * @throws InvalidCryptoExchangeError if a value extends past the end of `bytes`
 */
export function readDer(bytes: Uint8Array): DerValue[] {
  const values: DerValue[] = []
  for (let at = 0; at < bytes.length;) {
    const [tag = 0, short = 0] = bytes.subarray(at, at + 2)
    // Long form: if the high bit is set, the low bits give the number of length bytes that follow.
    const lengthBytes = short < 0x80 ? [] : [...bytes.subarray(at + 2, at + 2 + (short & 0x7f))]
    const start = at + 2 + lengthBytes.length
    const end = start + (short < 0x80 ? short : lengthBytes.reduce((sum, byte) => sum * 256 + byte, 0))
    if (end > bytes.length) throw new InvalidCryptoExchangeError('the peer certificate is malformed')
    values.push({ tag, content: bytes.subarray(start, end), encoded: bytes.subarray(at, end) })
    at = end
  }
  return values
}

/** Encodes one value of less than 64 KiB. */
export function writeDer(tag: number, ...parts: Uint8Array[]): Buffer {
  const content = Buffer.concat(parts)
  const { length } = content
  const size = length < 0x80 ? [length] : length < 0x100 ? [0x81, length] : [0x82, length >> 8, length & 0xff]
  return Buffer.concat([Buffer.of(tag, ...size), content])
}
