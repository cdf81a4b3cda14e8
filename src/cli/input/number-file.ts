/**
 * Reads numbers from a text file, separated by newlines, spaces, tabs, semicolons, commas or dashes.
 */

import { readText } from '../../adapters/files/common/text-file.ts'
import { parseDecimal } from '../../base/decimal.ts'
import { CliError } from '../../client/errors.ts'
import { MAX_VALUES_BODY_BYTES } from '../../node/api/limits.ts'

type Form = [pattern: RegExp, reason: string]

/** Formats that would parse as several numbers but may mean a single number, or none. */
const AMBIGUOUS: readonly Form[] = [
  [/^\d+[.)]\s+\S/, 'looks like a numbered list item; remove the list number'],
  [/^[+-]?[\d.]+e[+-]?\d+$/i, 'has an exponent; use plain decimal notation'],
  [
    /^[+-]?\d{1,3}([ ,\u00a0\u202f]\d{3})+([.,]\d+)?$/,
    'may be one number with thousands separators; remove them, or separate numbers with semicolons'
  ],
  [
    /^[^,]*,(?<=\d,)\d[^,]*$/,
    'may have a decimal comma; use a decimal point (1.5), or separate numbers with semicolons'
  ],
  [
    /^((19|20)\d\d-(0\d|1[0-2])-[0-3]\d|[0-3]\d-[0-3]\d-(19|20)\d\d)$/,
    'looks like a date; separate numbers with semicolons'
  ]
]

const TRAILING_MINUS: Form = [
  /(^|,)[\d.]+-(,|$)/,
  'may have a trailing minus sign; move it before the number, or remove it'
]

/** @throws CliError that names the invalid line */
export async function readNumberFile(path: string): Promise<string[]> {
  const text = await readText(path, MAX_VALUES_BODY_BYTES).catch(cause => {
    throw new CliError('bad-input', `${path} cannot be read: ${(cause as Error).message}`, {
      field: 'file',
      cause
    })
  })
  // `#N/A` and `#DIV/0!` are spreadsheet error values, not comments.
  const lines = text.split('\n').map(line =>
    line
      .replace(/(^|\s)#(?![A-Z]).*/, '')
      .replaceAll('\u2212', '-')
      .trim()
  )
  const nonEmpty = lines.filter(line => line !== '')
  const hasOnlyDashes = nonEmpty.every(
    (line, i) => !/[;,\t]/.test(line) && (line.endsWith('-') || i === nonEmpty.length - 1)
  )
  const forms = hasOnlyDashes ? AMBIGUOUS : [...AMBIGUOUS, TRAILING_MINUS]
  const numbers = lines.flatMap((line, i) => numbersOf(line, forms, `${path}, line ${i + 1}`))
  if (numbers.length === 0) throw new CliError('bad-input', `${path} contains no numbers`, { field: 'file' })
  return numbers
}

function numbersOf(text: string, forms: readonly Form[], location: string): string[] {
  const refuse = (text: string, reason: string, cause?: unknown): never => {
    throw new CliError('bad-input', `${location}: ${JSON.stringify(text.slice(0, 80))} ${reason}`, {
      field: 'file',
      reason: 'invalid-number',
      cause
    })
  }
  const check = (text: string): string => {
    const [, reason] = forms.find(([pattern]) => pattern.test(text)) ?? []
    return reason === undefined ? text : refuse(text, reason)
  }
  // Commas inside quotes are not separators.
  for (const [, quoted = ''] of text.matchAll(/"([^"]*)"/g)) check(quoted)
  const cells = text
    .replace(/"\s*,?/g, ';')
    .split(/[;\t]|,(?=\s|$)/)
    .map(cell => check(cell.trim()))
  const words = cells
    .flatMap(cell => cell.split(/\s+/).map(word => (word.endsWith('-') ? word : check(word))))
    .flatMap(word => word.split(','))
  // A dash right after a digit is a separator. So is a lone one between two numbers, as in `12 - 7`.
  const isSeparator = (word: string, i: number): boolean =>
    word === '-' && cells.length === 1 && /[\d.]$/.test(words[i - 1] ?? '')
  const numbers = words.flatMap((word, i) => (isSeparator(word, i) ? [] : word.split(/(?<=[\d.])-/)))
  return numbers
    .filter(number => number !== '')
    .map(number => {
      try {
        parseDecimal(number)
        return number
      } catch (cause) {
        return refuse(
          number,
          'is not a number; write one number per line, or separate numbers with dashes',
          cause
        )
      }
    })
}
