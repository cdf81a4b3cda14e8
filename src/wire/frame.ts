/**
 * Converts between bytes and the objects of the generated codecs, and wraps their errors in WireError.
 */

import { type DecodeOptions, MaxLengthError } from 'protons-runtime'
import { WireError } from './errors.ts'
import { checkLength } from './fields.ts'
import type { FieldCodec } from './form.ts'

/** The codec of one message type in `generated/`. */
export interface GeneratedCodec<T> {
  encode(message: Partial<T>): Uint8Array
  decode(bytes: Uint8Array, options?: DecodeOptions<T>): T
}

export interface FrameRules<T> {
  /** The name used in errors. */
  field: string
  maxBytes: number
  /**
   * The maximum list lengths, in protons' format: `list` for a list's own items, `list$` for the lists nested
   * in them.
   */
  lists?: DecodeOptions<T>['limits']
}

/** Parses `bytes`. Checks the frame length first, and each list's length during decoding. */
export function parseFrame<T>(codec: GeneratedCodec<T>, bytes: Uint8Array, rules: FrameRules<T>): T {
  checkLength(bytes, rules.field, rules.maxBytes)
  try {
    return codec.decode(bytes, rules.lists === undefined ? {} : { limits: rules.lists })
  } catch (cause) {
    if (cause instanceof MaxLengthError) throw tooManyError(cause, rules)
    // Also covers a stack overflow in the generated code, caused by protobuf groups nested thousands deep.
    throw new WireError({ code: 'malformed', field: rules.field }, { cause })
  }
}

/**
 * Encodes a message whose fields have been validated. Throws `too-long` if the result exceeds the frame
 * limit.
 */
export function writeFrame<T>(
  codec: GeneratedCodec<T>,
  message: Partial<T>,
  rules: FrameRules<T>
): Uint8Array {
  const bytes = codec.encode(message)
  checkLength(bytes, rules.field, rules.maxBytes)
  return bytes
}

/** Converts a MaxLengthError to a WireError. protons reports the list's name only in the error message. */
function tooManyError<T>(cause: MaxLengthError, rules: FrameRules<T>): WireError {
  const field = /"(\w+)"/.exec(cause.message)?.[1] ?? rules.field
  const limit = findLimit(rules.lists ?? {}, field)
  return new WireError(
    limit === undefined ? { code: 'too-many', field } : { code: 'too-many', field, limit },
    { cause }
  )
}

function findLimit(limits: object, list: string): number | undefined {
  for (const [name, value] of Object.entries(limits)) {
    if (name === list && typeof value === 'number') return value
    const inner = typeof value === 'object' && value !== null ? findLimit(value, list) : undefined
    if (inner !== undefined) return inner
  }
  return undefined
}

/** Returns the encoder and decoder of a declared message. @param field - the message's name in errors */
export function codecOf<Value, Wire>(
  generated: GeneratedCodec<NoInfer<Wire>>,
  form: FieldCodec<Value, Wire>,
  maxBytes: number,
  field = 'frame'
): [encode: (value: Value) => Uint8Array, decode: (bytes: Uint8Array) => Value] {
  const rules = { field, maxBytes, lists: form.limits } as FrameRules<Wire>
  return [
    value => writeFrame(generated, form.toWire(value, field), rules),
    bytes => form.fromWire(parseFrame(generated, bytes, rules), field)
  ]
}
