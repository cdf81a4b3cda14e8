/**
 * Exact arbitrary-precision decimals: an integer and the number of its digits after the decimal point.
 */

/**
 * Default limit on the total digits of a value, before and after the point. No real measurement needs more.
 */
export const MAX_VALUE_DIGITS = 1_000
/**
 * The number of fractional digits, beyond those of the dividend, to which a non-terminating quotient is
 * rounded.
 */
export const QUOTIENT_DIGITS = 20
/** The most fractional digits that an exact division by a safe integer adds. */
const MAX_TERMINATING_DIGITS = 52

/**
 * `unscaled / 10 ** scale`, normalised so that equal numbers are deeply equal: the fraction has no trailing
 * zeros.
 */
export interface Decimal {
  readonly unscaled: bigint
  readonly scale: number
}

export const ZERO: Decimal = { unscaled: 0n, scale: 0 }

export type DecimalFault = { code: 'malformed' } | { code: 'too-long'; limit: number }

/** Thrown for text that is not a decimal or has too many digits. */
export class DecimalError extends Error {
  override readonly name = 'DecimalError'
  readonly fault: DecimalFault

  constructor(fault: DecimalFault) {
    super(fault.code === 'malformed' ? 'not a decimal number' : `has more than ${fault.limit} digits`)
    this.fault = fault
  }
}

/** Characters that do not count towards the digit limit: a sign, the point and a 0 before it. */
const MAX_EXTRA_CHARS = 3

/**
 * Parses `12`, `-3.5`, `+.5`, `007.0`. Exponents and thousands separators are not supported.
 *
 * @param maxDigits - the digit limit of the normalised form; text padded well beyond it with zeros is also
 * rejected
 * @throws DecimalError
 */
export function parseDecimal(text: string, maxDigits = MAX_VALUE_DIGITS): Decimal {
  if (text.length > maxDigits + MAX_EXTRA_CHARS) throw overlongTextError(text, maxDigits)
  const [, sign, integer = '', fraction = ''] = /^([+-]?)(\d*)(?:\.(\d*))?$/.exec(text) ?? []
  if (sign === undefined || integer + fraction === '') throw new DecimalError({ code: 'malformed' })
  const before = integer.replace(/^0+/, '')
  const after = fraction.replace(/0+$/, '')
  if (before.length + after.length > maxDigits) throw new DecimalError({ code: 'too-long', limit: maxDigits })
  const magnitude = BigInt(before + after)
  return { unscaled: sign === '-' ? -magnitude : magnitude, scale: after.length }
}

/** Formats a decimal in its shortest form: `-3.5`, `0.05`, `12`. The inverse of `parseDecimal`. */
export function formatDecimal({ unscaled, scale }: Decimal): string {
  const sign = unscaled < 0n ? '-' : ''
  const digits = (unscaled < 0n ? -unscaled : unscaled).toString()
  if (scale === 0) return sign + digits
  const padded = digits.padStart(scale + 1, '0')
  return `${sign}${padded.slice(0, -scale)}.${padded.slice(-scale)}`
}

export function addDecimals(a: Decimal, b: Decimal): Decimal {
  const scale = Math.max(a.scale, b.scale)
  return normalize(atScale(a, scale) + atScale(b, scale), scale)
}

/**
 * Returns a negative number if `a` is smaller, a positive number if it is larger, and 0 if they are equal.
 */
export function compareDecimals(a: Decimal, b: Decimal): number {
  const scale = Math.max(a.scale, b.scale)
  const [left, right] = [atScale(a, scale), atScale(b, scale)]
  return left < right ? -1 : left > right ? 1 : 0
}

/** @param times - an integer */
export function multiplyDecimal({ unscaled, scale }: Decimal, times: number): Decimal {
  return normalize(unscaled * BigInt(times), scale)
}

export interface Quotient {
  value: Decimal
  /**
   * False if the quotient does not terminate, and was rounded half to even to `QUOTIENT_DIGITS` more digits
   * than the dividend has.
   */
  exact: boolean
}

/** @param by - a positive safe integer */
export function divideDecimal({ unscaled, scale }: Decimal, by: number): Quotient {
  const divisor = BigInt(by)
  const widened = unscaled * 10n ** BigInt(MAX_TERMINATING_DIGITS)
  if (widened % divisor === 0n)
    return { value: normalize(widened / divisor, scale + MAX_TERMINATING_DIGITS), exact: true }

  // A quotient that does not terminate is never halfway between two roundings.
  const doubled = 2n * unscaled * 10n ** BigInt(QUOTIENT_DIGITS)
  const rounded = (doubled + (unscaled < 0n ? -divisor : divisor)) / (2n * divisor)
  return { value: normalize(rounded, scale + QUOTIENT_DIGITS), exact: false }
}

/**
 * Returns `too-long` if overlong text starts like a number, otherwise `malformed`. Checks only a prefix, to
 * avoid scanning megabytes.
 */
function overlongTextError(text: string, limit: number): DecimalError {
  const start = text.slice(0, limit)
  return new DecimalError(
    /^[+-]?\d*\.?\d*$/.test(start) ? { code: 'too-long', limit } : { code: 'malformed' }
  )
}

function atScale({ unscaled, scale }: Decimal, wanted: number): bigint {
  return scale === wanted ? unscaled : unscaled * 10n ** BigInt(wanted - scale)
}

function normalize(unscaled: bigint, scale: number): Decimal {
  let [rest, digits] = [unscaled, scale]
  while (digits > 0 && rest % 10n === 0n) {
    rest /= 10n
    digits--
  }
  return { unscaled: rest, scale: digits }
}
