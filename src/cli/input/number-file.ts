/**
 * Numbers in a text file: one a line, or several with dashes between them.
 */

import { parseDecimal } from '../../base/decimal.ts'
import { CliError } from '../../client/errors.ts'
import { readText } from './text-file.ts'

/** @throws CliError with the line that is wrong */
export async function numbersIn(path: string): Promise<string[]> {
  const text = await readText(path).catch(cause => {
    throw new CliError('bad-input', `${path} cannot be read: ${(cause as Error).message}`, {
      field: 'file',
      cause
    })
  })
  const numbers = text.split('\n').flatMap((line, i) => numbersOf(line.trim(), `${path}, line ${i + 1}`))
  if (numbers.length === 0) throw new CliError('bad-input', `${path} holds no numbers`, { field: 'file' })
  return numbers
}

/** A dash behind a digit parts two numbers, and any other one is a minus. */
function numbersOf(line: string, place: string): string[] {
  if (line === '') return []
  return line.split(/(?<=[\d.]\s*)-/).map(part => {
    const number = part.trim()
    try {
      parseDecimal(number)
      return number
    } catch (cause) {
      const message = `${place}: ${JSON.stringify(number.slice(0, 80))} is no number; write one a line, or 12-7-30`
      throw new CliError('bad-input', message, { field: 'file', cause })
    }
  })
}
