/**
 * Declarative message codecs: each field declares its wire form and limits once, for both encoding and
 * decoding.
 */
import { WireError } from './errors.ts'
import * as fields from './fields.ts'
import { cidFromBytes, cidToBytes, peerFromBytes, peerToBytes } from './ids.ts'
import { MAX_ADDRESS_BYTES, MAX_NICKNAME_BYTES, QUERY_ID_BYTES } from './limits.ts'

/** Converts and checks a value. Both directions throw a WireError that names `field`. */
export interface FieldCodec<Value, Wire> {
  toWire: (value: Value, field: string) => Wire
  fromWire: (wire: Wire, field: string) => Value
  /**
   * The maximum length, if the value is a list. The generated decoder enforces it before allocating the
   * items.
   */
  maxItems?: number | undefined
  /** The maximum lengths of nested lists, in the format that the generated decoder expects. */
  limits?: object | undefined
}

type Bytes = fields.Bytes
type AnyForm = FieldCodec<unknown, unknown>
type Fields<Value, Wire> = { [Key in keyof Required<Value>]: FieldCodec<Value[Key], Wire[Key & keyof Wire]> }
type Camel<Name> = Name extends `${infer First}-${infer Rest}` ? `${First}${Capitalize<Camel<Rest>>}` : Name
export type MessageBody<Message, Type> = Message extends { type: infer Own }
  ? Type extends Own
    ? Omit<Message, 'type'>
    : never
  : never
type Variants<Message extends { type: string }, Wire> = {
  [Type in Message['type']]: FieldCodec<
    MessageBody<Message, Type>,
    NonNullable<Wire[Camel<Type> & keyof Wire]>
  >
}

/**
 * Returns the codec of a message with named fields. Undefined fields are omitted, so that a decoded message
 * equals the one that was sent.
 */
export function record<Value, Wire>(
  forms: NoInfer<Fields<Value, Wire>>,
  check?: NoInfer<(value: Value) => void>
): FieldCodec<Value, Wire> {
  const named = Object.entries(forms as Record<string, AnyForm>)
  const convert = <To>(from: unknown, direction: 'toWire' | 'fromWire'): To => {
    const to: Record<string, unknown> = {}
    for (const [name, form] of named) {
      const value = form[direction]((from as typeof to)[name], name)
      if (value !== undefined) to[name] = value
    }
    return to as To
  }
  const form: FieldCodec<Value, Wire> = {
    toWire: value => convert(value, 'toWire'),
    fromWire: wire => convert(wire, 'fromWire'),
    limits: limitsOf(named)
  }
  return check === undefined ? form : checked(form, check)
}

/**
 * Returns the codec of a `oneof`; e.g. the type `get-pages` maps to the field `getPages`.
 * @param unknown - the result of decoding an unknown type
 */
export function oneOf<Message extends { type: string }, Wire>(
  forms: Variants<Message, Wire>,
  unknown?: Message
): FieldCodec<Message, Wire> {
  const variants = Object.entries(forms as object).map(
    ([type, form]: [string, FieldCodec<object, unknown>]) => {
      return { type, form, name: type.replace(/-(.)/g, (_, letter) => letter.toUpperCase()) }
    }
  )
  return {
    toWire(message, field) {
      for (const { type, name, form } of variants)
        if (type === message.type) return { [name]: form.toWire(message, name) } as Wire
      throw new WireError({ code: 'unknown-message', field })
    },
    fromWire(wire, field) {
      for (const { type, name, form } of variants) {
        const body = wire[name as keyof Wire]
        if (body != null) return { type, ...form.fromWire(body, name) } as Message
      }
      if (unknown !== undefined) return unknown
      throw new WireError({ code: 'unknown-message', field })
    },
    limits: Object.fromEntries(variants.map(({ name, form }) => [name, form.limits]))
  }
}

function limitsOf(named: Array<[string, AnyForm]>): object {
  const all: Record<string, unknown> = {}
  for (const [name, { maxItems, limits }] of named) {
    all[name] = maxItems ?? limits
    if (maxItems !== undefined) all[`${name}$`] = limits
  }
  return all
}

export function list<Value, Wire>(
  item: FieldCodec<Value, Wire>,
  max: number,
  min = 0
): FieldCodec<Value[], Wire[]> {
  const counted = <Item>(items: Item[], field: string): Item[] => {
    fields.checkCount(items, field, max)
    fields.checkedInteger(items.length, field, min, max)
    return items
  }
  return {
    toWire: (values, field) => counted(values, field).map(value => item.toWire(value, field)),
    fromWire: (wires, field) => counted(wires, field).map(wire => item.fromWire(wire, field)),
    maxItems: max,
    limits: item.limits
  }
}

/** Returns the codec of a list that is encoded with one byte for each item. */
export function byteList<Value>(item: FieldCodec<Value, number>, max: number) {
  const { toWire, fromWire } = list(item, max)
  return {
    toWire: (values: readonly Value[], field: string): Bytes => Uint8Array.from(toWire([...values], field)),
    fromWire: (wire: Bytes, field: string): Value[] => fromWire([...wire.subarray(0, max + 1)], field)
  }
}

/** Returns a codec that allows undefined, for a nested message or a protobuf `optional` field. */
export function optional<Value, Wire>(
  form: FieldCodec<Value, Wire>
): FieldCodec<Value | undefined, Wire | undefined> {
  return {
    ...form,
    toWire: (value, field) => (value === undefined ? undefined : form.toWire(value, field)),
    fromWire: (wire, field) => (wire === undefined ? undefined : form.fromWire(wire, field))
  }
}

/**
 * Returns a codec that allows undefined, for a plain protobuf field, which is 0 or empty when the value is
 * absent.
 */
export function optionalAsEmpty<Value, Wire extends number | { length: number }>(
  form: FieldCodec<Value, Wire>,
  empty: NoInfer<Wire>
): FieldCodec<Value | undefined, Wire> {
  const isEmpty = (wire: Wire): boolean => (typeof wire === 'number' ? wire : wire.length) === 0
  return {
    ...form,
    toWire: (value, field) => (value === undefined ? empty : form.toWire(value, field)),
    fromWire: (wire, field) => (isEmpty(wire) ? undefined : form.fromWire(wire, field))
  }
}

/** Adds a validation rule to a codec. `check` throws, or returns false for a malformed value. */
export function checked<Value, Wire>(
  form: FieldCodec<Value, Wire>,
  check: (value: Value) => unknown
): FieldCodec<Value, Wire> {
  const valid = (value: Value, field: string): Value => {
    if (check(value) === false) throw new WireError({ code: 'malformed', field })
    return value
  }
  return {
    ...form,
    toWire(value, field) {
      const wire = form.toWire(value, field)
      valid(value, field)
      return wire
    },
    fromWire: (wire, field) => valid(form.fromWire(wire, field), field)
  }
}

/** Returns a codec that passes a value through the same function in both directions. */
export function symmetric<Value, Wire extends Value = Value>(
  pass: (value: Value, field: string) => Wire
): FieldCodec<Value, Wire> {
  return { toWire: pass, fromWire: pass }
}

export function integer(min: number, max: number): FieldCodec<number, number> {
  return symmetric((value, field) => fields.checkedInteger(value, field, min, max))
}

/** Returns the codec of a byte string of 1 to `max` bytes. */
export function bytes(max: number): FieldCodec<Uint8Array, Bytes> {
  return symmetric((value, field) => fields.nonEmptyBytes(value, field, max))
}

export function fixedBytes(length: number): FieldCodec<Uint8Array, Bytes> {
  return symmetric((value, field) => fields.fixedBytes(value, field, length))
}

export function text(maxBytes: number): FieldCodec<string, Bytes> {
  return {
    toWire: (value, field) => fields.textToBytes(value, field, maxBytes),
    fromWire: (wire, field) => fields.textFromBytes(wire, field, maxBytes)
  }
}

export function hex(length: number): FieldCodec<string, Bytes> {
  return {
    toWire: (value, field) => fields.hexToBytes(value, field, length),
    fromWire: (wire, field) => fields.bytesToHex(fields.fixedBytes(wire, field, length))
  }
}

export function enumOf<Word extends string>(words: readonly Word[]): FieldCodec<Word, number> {
  return {
    toWire: (value, field) => fields.encodeEnum(words, value, field),
    fromWire: (wire, field) => fields.decodeEnum(words, wire, field)
  }
}

/** Returns the codec of a peer with its addresses. */
export function contact(
  maxAddresses: number
): FieldCodec<{ peer: string; addresses: string[] }, { peer: Bytes; addresses: Bytes[] }> {
  return record({ peer, addresses: list(address, maxAddresses) })
}

export const NO_BYTES = new Uint8Array()
export const bool = symmetric<boolean>(value => value)
/** A flag that is true or absent, encoded as a plain `bool`. */
export const flag = {
  toWire: (value?: boolean) => value === true,
  fromWire: (wire: boolean) => wire || undefined
}
/**
 * A flag that is true or absent, encoded as an `optional bool`. False is omitted, because it would take up
 * bytes.
 */
export const optionalFlag = { toWire: trueOrAbsent, fromWire: trueOrAbsent }
export const count = symmetric(fields.checkedCount)
export const uint32 = integer(0, fields.MAX_UINT32)
export const cid: FieldCodec<string, Bytes> = { toWire: cidToBytes, fromWire: cidFromBytes }
export const peer: FieldCodec<string, Bytes> = { toWire: peerToBytes, fromWire: peerFromBytes }
export const nickname = text(MAX_NICKNAME_BYTES)
export const queryId = hex(QUERY_ID_BYTES)
/** A multiaddr. It is parsed only when it is dialled. */
export const address = checked(text(MAX_ADDRESS_BYTES), value => value.startsWith('/'))

function trueOrAbsent(value: boolean | undefined): true | undefined {
  return value || undefined
}
