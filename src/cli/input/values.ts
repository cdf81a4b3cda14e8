/**
 * Reading what people type: durations, whole numbers and percentages. The values of settings are in `node/api/typed-values.ts`.
 *
 * Every refusal names the field, the value and a right one.
 */
import { badValue } from '../../node/api/errors.ts'

const MS_BY_UNIT: Readonly<Record<string, number>> = {
  '': 1_000,
  ms: 1,
  s: 1_000,
  m: 60_000,
  h: 3_600_000,
  d: 86_400_000
}

/** Milliseconds of `10`, `10s`, `1.5m`, `1h`: a bare number is seconds. */
export function parseDurationMs(field: string, text: string, maxMs: number): number {
  const [, number = '', unit = ''] = /^(\d+(?:\.\d+)?)\s*(ms|s|m|h|d)?$/i.exec(text.trim()) ?? []
  const ms = Math.round(Number(number) * (MS_BY_UNIT[unit.toLowerCase()] as number))
  if (number === '' || ms < 1 || ms > maxMs) {
    throw badValue(field, text, `a duration of at most ${maxMs / 1_000} s`, '10s, 2m or 1h')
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
    throw badValue(field, text, `a whole number from ${min} to ${max}`, String(Math.min(min + 3, max)))
  }
  return value
}

/** A part of a whole, 0 to 1, of `10%` or `10`. */
export function parsePercent(field: string, text: string): number {
  const percent = Number(/^(\d+(?:\.\d+)?)\s*%?$/.exec(text.trim())?.[1] ?? Number.NaN)
  if (!(percent <= 100)) throw badValue(field, text, 'a percentage from 0% to 100%', '10%')
  return percent / 100
}

/** For commander: the values of a flag that may be given several times. */
export function collect(value: string, before: string[] = []): string[] {
  return [...before, value]
}
