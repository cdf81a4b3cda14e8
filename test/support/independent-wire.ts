/**
 * Minimal framing, protobuf and cid codecs, written only from SPEC.md. They cover just the features that its
 * messages use.
 */
import { createHash } from 'node:crypto'
import type { Stream } from '@libp2p/interface'
import type { ByteStream } from '@libp2p/utils'

export async function sendFrame(bytes: ByteStream<Stream>, payload: Uint8Array): Promise<void> {
  await bytes.write(Buffer.concat([varint(payload.length), payload]))
}

/** Reads a length-prefixed frame. Returns undefined at the end of the stream. */
export async function readFrame(
  bytes: ByteStream<Stream>,
  maxBytes = 65_536
): Promise<Uint8Array | undefined> {
  let length = 0
  for (let factor = 1; ; factor *= 0x80) {
    const [byte] = (await bytes.read({ bytes: 1 }).catch(() => undefined))?.subarray() ?? []
    if (byte === undefined) return undefined
    length += (byte & 0x7f) * factor
    if (byte < 0x80) break
  }
  if (length > maxBytes) throw new Error('too long a frame')
  return (await bytes.read({ bytes: length })).subarray()
}

export type Fields = Map<number, Array<number | Uint8Array>>

export function message(member: number, fields: readonly Uint8Array[]): Uint8Array {
  return raw(member, Buffer.concat(fields))
}

export function varint(value: number): Uint8Array {
  const out: number[] = []
  let rest = value
  for (; rest >= 0x80; rest = Math.floor(rest / 0x80)) out.push((rest % 0x80) + 0x80)
  return Uint8Array.from([...out, rest])
}

/** Encodes a varint field, omitting it if it is zero. Use `uintAlways` for repeated fields. */
export function uint(field: number, value: number): Uint8Array {
  return value === 0 ? new Uint8Array() : uintAlways(field, value)
}

export function uintAlways(field: number, value: number): Uint8Array {
  return Buffer.concat([varint(field * 8), varint(value)])
}

export function raw(field: number, value: Uint8Array): Uint8Array {
  return Buffer.concat([varint(field * 8 + 2), varint(value.length), value])
}

export function fieldsOf(input: Uint8Array): Fields {
  const fields: Fields = new Map()
  let at = 0
  const next = (): number => {
    let value = 0
    for (let factor = 1; ; factor *= 0x80) {
      const byte = input[at++] as number
      value += (byte & 0x7f) * factor
      if (byte < 0x80) return value
    }
  }
  while (at < input.length) {
    const key = next()
    const value = next()
    const isBytes = (key & 7) === 2
    const list = fields.get(key >> 3) ?? []
    fields.set(key >> 3, [...list, isBytes ? input.subarray(at, at + value) : value])
    if (isBytes) at += value
  }
  return fields
}

export function parse(frame: Uint8Array): { member: number; fields: Fields } {
  const [[member, [body]]] = [...fieldsOf(frame)] as [[number, [Uint8Array]]]
  return { member, fields: fieldsOf(body) }
}

export function number(fields: Fields, field: number): number {
  return (fields.get(field)?.[0] as number | undefined) ?? 0
}

/** Returns the binary CIDv1 of `node`: version, codec, sha2-256 code, digest length and digest. */
export function cidOf(codec: number, node: Uint8Array): Buffer {
  return Buffer.concat([Buffer.of(1, codec, 0x12, 32), createHash('sha256').update(node).digest()])
}

const BASE32 = 'abcdefghijklmnopqrstuvwxyz234567'

export function text(cid: Uint8Array): string {
  const bits = [...cid].map(byte => byte.toString(2).padStart(8, '0')).join('')
  const digits = bits.match(/.{1,5}/g) ?? []
  return `b${digits.map(five => BASE32[Number.parseInt(five.padEnd(5, '0'), 2)]).join('')}`
}

export function binary(cid: string): Buffer {
  const bits = [...cid.slice(1)].map(digit => BASE32.indexOf(digit).toString(2).padStart(5, '0')).join('')
  return Buffer.from((bits.match(/.{8}/g) ?? []).map(byte => Number.parseInt(byte, 2)))
}
