/**
 * Converts CSV to tables, whatever its separator.
 */
import Papa, { type ParseResult } from 'papaparse'
import { element, inParts, type Markup } from './markup.ts'

/** In order of preference. A comma comes last, because it is also a decimal separator. */
const SEPARATORS = ['\t', ';', '|', ',']
/** One heading above numbers such as `7,5` or `1.200,5`. */
const ONE_DECIMAL_COLUMN = /^[^#,;|\t\n][^,;|\t\n]*(?:\n-?(?:[1-9]\d{0,2}(?:\.\d{3})+|\d*)(?:,\d*)?)+$/
const COMMENT_LINES = /^(?:#.*\n)+(?=.)/
const SAMPLE_LENGTH = 4_096
const SAMPLE_ROWS = 100
const MAX_COLUMNS = 1_000
/** Short rows are padded, so a small file could otherwise describe a huge table. */
const MAX_CELLS = 600_000
const MAX_COLUMN_CHARACTERS = 48
const PADDING_CHARACTERS = 3

/**
 * @param isCut - whether the last row may be incomplete, and is left out
 * @throws SyntaxError if a quote is unbalanced, which would merge rows
 */
export function parseRows(text: string, isCut: boolean): string[][] {
  // Excel names the separator in an extra line.
  const [hint = '', named] = /^"?sep=(.)"?\n/i.exec(text) ?? []
  const body = text.slice(hint.length)
  const { data, errors } = parse(body, named ?? separatorOf(body), { isCut })

  const error = errors.find(({ code }) => !isCut || code !== 'MissingQuotes')
  if (error !== undefined) throw new SyntaxError(error.message)
  return isCut && data.length > 1 ? data.slice(0, -1) : data
}

/**
 * Each part is a table of its own, so fixed widths align their columns.
 * @param contentOf - returns the content of a cell, if that is more than its text
 * @throws RangeError if a row is too large
 */
export function tableParts(
  rows: readonly string[][],
  contentOf = (row: number, column: number): Markup[] => [rows[row]?.[column] ?? '']
): Markup[][] {
  const widths: number[] = []
  for (const row of rows)
    for (const [i, { length }] of row.entries())
      widths[i] = Math.max(widths[i] ?? 0, Math.min(length, MAX_COLUMN_CHARACTERS) + PADDING_CHARACTERS)
  if (widths.length > MAX_COLUMNS || widths.length * rows.length > MAX_CELLS)
    throw new RangeError('the table is too large')

  const sized = (width: number) => ({ style: { width: `${width}ch` } })
  const columns = element(
    'colgroup',
    widths.map(width => element('col', [], sized(width)))
  )
  const total = sized(widths.reduce((sum, width) => sum + width, 0))
  const cellsOf = (row: string[], index: number): Markup[] =>
    widths.map((_, i) => element(index === 0 && row[i] ? 'th' : 'td', contentOf(index, i)))

  const lines = rows.map((row, i) => element('tr', cellsOf(row, i)))
  return Array.from(inParts(lines), part => [element('table', [columns, element('tbody', part)], total)])
}

/** Chooses the separator that splits the most rows into equally many cells. */
function separatorOf(text: string): string {
  if (ONE_DECIMAL_COLUMN.test(text.slice(0, SAMPLE_LENGTH))) return ';'

  const rows = text.replace(COMMENT_LINES, '')
  const scores = SEPARATORS.map(separator => {
    const { data, errors } = parse(rows, separator, { preview: SAMPLE_ROWS })
    const split = data.filter(({ length }) => length > 1)
    if (2 * split.length <= data.length || errors.some(({ code }) => code === 'InvalidQuotes')) return 0

    const alike = Array.from(Map.groupBy(split, ({ length }) => length).values(), ({ length }) => length)
    return (split.length + Math.max(...alike)) / data.length
  })
  const best = Math.max(...scores)
  return best === 0 ? ',' : (SEPARATORS[scores.indexOf(best)] as string)
}

/** Many programs write tab-separated values without quoting, so there a stray quote is text. */
function parse(text: string, delimiter: string, { preview = 0, isCut = false }): ParseResult<string[]> {
  const options = { delimiter, newline: '\n', skipEmptyLines: true, preview } as const
  const result = Papa.parse<string[]>(text, options)
  const isUnquoted =
    delimiter === '\t' && result.errors.some(({ code }) => !isCut || code !== 'MissingQuotes')
  return isUnquoted ? Papa.parse(text, { ...options, fastMode: true }) : result
}
