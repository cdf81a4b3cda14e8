/**
 * Numbers in a text file, separated by lines, spaces, tabs, semicolons, commas or dashes.
 */
import { parseDecimal } from '../../base/decimal.ts'
import { CliError } from '../../client/errors.ts'
import { MAX_VALUES_BYTES } from '../../node/api/limits.ts'
import { readText } from './text-file.ts'

/** Forms that would read as several numbers, but may mean one, or none. */
const AMBIGUOUS: readonly [pattern: RegExp, reason: string][] = [
  [
    /^[+-]?\d{1,3}([ ,\u00a0\u202f]\d{3})+([.,]\d+)?$/,
    'may be one number with thousands separators; remove them, or separate numbers with ;'
  ],
  [/^[^,]*,(?<=\d,)\d[^,]*$/, 'may have a decimal comma; write 1.5, or separate numbers with ;'],
  [
    /^((19|20)\d\d-(0\d|1[0-2])-[0-3]\d|[0-3]\d-[0-3]\d-(19|20)\d\d)$/,
    'looks like a date; separate numbers with ;'
  ]
]

/** @throws CliError with the line that is wrong */
export async function numbersIn(path: string): Promise<string[]> {
  const text = await readText(path, MAX_VALUES_BYTES).catch(cause => {
    throw new CliError('bad-input', `${path} cannot be read: ${(cause as Error).message}`, {
      field: 'file',
      cause
    })
  })
  const numbers = text.split('\n').flatMap((line, i) => numbersOf(line, `${path}, line ${i + 1}`))
  if (numbers.length === 0) throw new CliError('bad-input', `${path} contains no numbers`, { field: 'file' })
  return numbers
}

function numbersOf(line: string, place: string): string[] {
  const refuse = (text: string, reason: string, cause?: unknown): never => {
    throw new CliError('bad-input', `${place}: ${JSON.stringify(text.slice(0, 80))} ${reason}`, {
      field: 'file',
      cause
    })
  }
  const check = (text: string): string => {
    const [, reason] = AMBIGUOUS.find(([pattern]) => pattern.test(text)) ?? []
    return reason === undefined ? text : refuse(text, reason)
  }
  const text = line.replace(/#.*/, '').replaceAll('\u2212', '-').trim()
  // Commas inside quotes separate nothing.
  for (const [, quoted = ''] of text.matchAll(/"([^"]*)"/g)) check(quoted)
  const cells = text
    .replace(/"\s*,?/g, ';')
    .split(/[;\t]|,(?=\s|$)/)
    .map(cell => check(cell.trim()))
  const words = cells.flatMap(cell => cell.split(/\s+/).map(check)).flatMap(word => word.split(','))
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
        return refuse(number, 'is no number; write one on each line, or 12-7-30', cause)
      }
    })
}
