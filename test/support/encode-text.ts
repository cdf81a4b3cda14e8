/** Encodes a text in a legacy encoding by inverting its decoder, for characters of one or two bytes. */
export function encodeText(text: string, encoding: string): Uint8Array {
  const decoder = new TextDecoder(encoding)
  const codes = new Map<string, number[]>()
  for (let code = 0; code < 0x10000; code = code === 0xff ? 0x8140 : code + 1) {
    const bytes = code > 0xff ? [code >> 8, code & 0xff] : [code]
    const character = decoder.decode(Uint8Array.from(bytes))
    if (!codes.has(character)) codes.set(character, bytes)
  }
  return Uint8Array.from([...text].flatMap(character => codes.get(character)!))
}
