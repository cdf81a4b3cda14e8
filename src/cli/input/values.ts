/**
 * Parses durations, integers and percentages that the user has entered. Parsers for setting values are in
 * `node/api/typed-values.ts`.
 *
 * Every error names the field, the rejected value and a valid example.
 */
import { badValueError } from '../../node/api/errors.ts'

const MS_BY_UNIT: Readonly<Record<string, number>> = {
  '': 1_000,
  ms: 1,
  s: 1_000,
  m: 60_000,
  h: 3_600_000,
  d: 86_400_000
}

/** Parses a duration such as `10`, `10s`, `1.5m` or `1h` into ms. A bare number is in seconds. */
export function parseDurationMs(field: string, text: string, maxMs: number): number {
  const [, number = '', unit = ''] = /^(\d+(?:\.\d+)?)\s*(ms|s|m|h|d)?$/i.exec(text.trim()) ?? []
  const ms = Math.round(Number(number) * (MS_BY_UNIT[unit.toLowerCase()] as number))
  if (number === '' || ms < 1 || ms > maxMs) {
    throw badValueError(field, text, `a duration of at most ${maxMs / 1_000} s`, '10s, 2m or 1h')
  }
  return ms
}

export function parseInteger(
  field: string,
  text: string,
  { min, max }: { min: number; max: number }
): number {
  const value = /^-?\d+$/.test(text) ? Number(text) : Number.NaN
  if (!(value >= min && value <= max)) {
    throw badValueError(field, text, `a whole number from ${min} to ${max}`, String(Math.min(min + 3, max)))
  }
  return value
}

/** Parses a percentage such as `10%` or `10` into a fraction from 0 to 1. */
export function parsePercent(field: string, text: string): number {
  const percent = Number(/^(\d+(?:\.\d+)?)\s*%?$/.exec(text.trim())?.[1] ?? Number.NaN)
  if (!(percent <= 100)) throw badValueError(field, text, 'a percentage from 0% to 100%', '10%')
  return percent / 100
}

/** Collects the values of a repeatable flag, as a commander argument parser. */
export function collectRepeatedFlag(value: string, previous: string[] = []): string[] {
  return [...previous, value]
}

/** Converts to lower case and removes accents, which some keyboards cannot type. */
export function foldCaseAndAccents(word: string): string {
  return word.normalize('NFKD').replace(/\p{M}/gu, '').toLowerCase()
}
