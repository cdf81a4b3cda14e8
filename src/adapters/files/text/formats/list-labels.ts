/**
 * Counts the items of automatic lists, and writes their numbers and bullets.
 */
import { inFont } from './notation.ts'

/** Word has nine levels, and OpenDocument ten. */
export const MAX_LEVEL = 9
const ROMAN = Object.entries({
  m: 1000,
  cm: 900,
  d: 500,
  cd: 400,
  c: 100,
  xc: 90,
  l: 50,
  xl: 40,
  x: 10,
  ix: 9,
  v: 5,
  iv: 4,
  i: 1
})
/** Larger numbers are written in digits, whatever their format. */
const MAX_SPELLED = 3_999

export interface ListLevel {
  start?: number
  /** The first number as it is written: `1`, `01`, `a`, `A`, `i` or `I`. Empty for none, and `•` for bullets. */
  format?: string
  /** Whether `z` is followed by `aa`, `bb` instead of `aa`, `ab`. */
  repeatsLetter?: boolean
  /** The label, in which `%1` is the number of the first level. */
  label?: string
  font?: string
  /** Whether the numbers continue after an item of an outer level. */
  continues?: boolean
}

export class ListCounter {
  /** The number of the last item of each level. */
  readonly #numbers: Array<number | undefined> = []
  readonly #restarts = new Map<number, number>()
  /** The kind of the last paragraph of each level in a shape. */
  readonly #kinds: Array<string | undefined> = []

  /** Gives the next item of a level this number. */
  restart(level: number, number: number): void {
    this.#restarts.set(level, number)
  }

  /** Like `next`, for the text of a shape, where a list ends at any other kind of paragraph of its level. */
  nextInShape(levels: ReadonlyArray<ListLevel | undefined>, level: number): string {
    const kind = JSON.stringify(levels[level] ?? {})
    if (this.#kinds[level] !== kind) this.#numbers[level] = undefined
    this.#kinds.length = level
    this.#kinds[level] = kind

    return this.next(levels, level)
  }

  /** Counts an item, and returns its label with a final space, or nothing if it has no label. */
  next(levels: ReadonlyArray<ListLevel | undefined>, level: number): string {
    const numbers = this.#numbers
    const { start = 1, format, label = '', font = '' } = levels[level] ?? {}

    for (let i = 0; i < level; i++) numbers[i] ??= levels[i]?.start ?? 1
    numbers[level] = this.#restarts.get(level) ?? (numbers[level] ?? start - 1) + 1
    this.#restarts.delete(level)
    for (let i = level + 1; i < numbers.length; i++) if (!levels[i]?.continues) numbers[i] = undefined

    // Word's second bullet is the letter o.
    const text =
      format === '•'
        ? inFont(label, font).replace(/^[o\p{Co}]$/u, '•')
        : label.replace(/%(10|[1-9])/g, (_, n: string) =>
            spelled(numbers[Number(n) - 1], levels[Number(n) - 1])
          )
    const namesItsParents = /%.*%/.test(label)
    return text.trim() && `${namesItsParents ? '' : '  '.repeat(level)}${text.trim()} `
  }
}

function spelled(number = 1, { format = '1', repeatsLetter }: ListLevel = {}): string {
  if (format === '' || format === '•') return ''
  if (!/^[ai]$/i.test(format) || !(number >= 1 && number <= MAX_SPELLED))
    return String(number).padStart(format === '01' ? 2 : 1, '0')

  const text = /a/i.test(format) ? letters(number, repeatsLetter) : roman(number)
  return /[AI]/.test(format) ? text.toUpperCase() : text
}

function letters(number: number, isRepeated = false): string {
  const [rounds, letter] = [Math.floor((number - 1) / 26), String.fromCharCode(97 + ((number - 1) % 26))]
  return isRepeated || rounds === 0 ? letter.repeat(rounds + 1) : letters(rounds) + letter
}

function roman(number: number): string {
  const [digits, value] = ROMAN.find(([, value]) => value <= number) ?? []
  return value === undefined ? '' : digits + roman(number - value)
}

/** Returns a level from 0, within the levels that a list can have. */
export function levelOf(value: string | number | undefined): number {
  return Math.max(0, Math.min(Math.trunc(Number(value)) || 0, MAX_LEVEL))
}
