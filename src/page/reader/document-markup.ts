/**
 * Turns the extracted text of an office document into paragraphs and tables, and marks the passage that a
 * search found in it or in a text file. Pure.
 */

import { CELL_BREAK, CELL_END } from '../../base/table-text.ts'
import { tryOrUndefined } from '../../base/try-or-undefined.ts'
import type { Section } from '../../node/api/text-preview.ts'
import { splitByMatches } from '../ui/kinds.ts'
import { element, inParts, type Markup, type MarkupElement } from './markup.ts'
import { tableParts } from './table.ts'

/** A longer paragraph continues in another element. */
const PARAGRAPH = /[^\n]{1,20000}/gu
const CELL = new RegExp(`[^${CELL_END}]*${CELL_END}|[^${CELL_END}]+`, 'g')
/** A passage differs from its document in spacing, hyphens and ellipses, so only its letters and digits count. */
const SIGNIFICANT = /[\p{L}\p{N}]/gu
const BETWEEN = '[^\\p{L}\\p{N}]{0,200}'
/** A passage of Markdown has the addresses of its links, which the formatted text lacks. */
const LINK_ADDRESS = /\]\([^)]*/g

export interface Passage {
  text: string
  page?: number | undefined
  /** Marks another match of the query instead: the one that comes this many matches later. */
  later?: { query: string; steps: number } | undefined
}

/** A range of a section's text. It is empty if only the slide is known. */
interface Place {
  section: Section
  start: number
  end: number
}

/** A line or a cell, and its position in the section's text. */
interface Span {
  text: string
  index: number
}

export function documentMarkup(
  sections: readonly Section[],
  passage: Passage | undefined,
  slideTitle: (page: number) => string
): Markup[] {
  const place = passage && steppedPlace(placeOf(passage, sections), passage, sections)
  const blocks: Markup[] = []

  for (const section of sections) {
    if (section.page !== undefined) blocks.push(element('h3', [slideTitle(section.page)]))
    else if (blocks.length > 0) blocks.push(element('hr'))

    const here = section === place?.section ? place : undefined
    for (const rows of runsOf(section.text))
      for (const block of tableOf(rows, here) ?? paragraphsOf(rows, here)) blocks.push(block)
  }
  return blocks
}

/**
 * Marks a passage in the parts of a text file.
 * @param isCut - whether the passage may lie beyond the parts, so that some of its words prove nothing
 */
export function withPassage(parts: Markup[][], passage: Passage, isCut: boolean): Markup[][] {
  const { text } = passage
  const sections = [{ text: parts.flat().map(textOf).join('') }]
  const whole = find(text, sections) ?? find(text.replace(LINK_ADDRESS, ''), sections)
  const place = steppedPlace(whole ?? (isCut ? undefined : findLongestRun(text, sections)), passage, sections)

  let end = 0
  const visit = (markup: Markup): Markup => {
    if (typeof markup !== 'string')
      return isFormula(markup) ? markup : { ...markup, children: markup.children.map(visit) }

    const span = { text: markup, index: end }
    end += markup.length
    return isFound(span, place) ? marked('span', span, place) : markup
  }
  return parts.map(part => part.map(visit))
}

/** Returns the index of the part at which reading starts, or -1 if no passage or slide was found. */
export function foundPartOf(parts: readonly Markup[][]): number {
  return parts.findIndex(part => part.some(hasPassage))
}

function textOf(markup: Markup): string {
  if (typeof markup === 'string') return markup
  return isFormula(markup) ? '' : markup.children.map(textOf).join('')
}

/** A mark would break the layout of a formula. */
function isFormula({ attributes }: MarkupElement): boolean {
  return String(attributes.class).startsWith('formula')
}

/** Yields consecutive lines with equally many cells. */
function* runsOf(text: string): Generator<Span[]> {
  let run: Span[] = []
  let runWidth = 0

  for (const { 0: line, index } of text.matchAll(/[^\n]+/g)) {
    const width = line.split(CELL_END).length
    if (width !== runWidth) {
      yield run
      run = []
      runWidth = width
    }
    run.push({ text: line, index })
  }
  yield run
}

/** Returns undefined if the lines are not rows, or if the table would take too long to lay out. */
function tableOf(lines: readonly Span[], place: Place | undefined): Markup[] | undefined {
  if (!lines[0]?.text.includes(CELL_END)) return undefined

  const rows = lines.map(({ text, index }) =>
    Array.from(
      text.matchAll(CELL),
      (cell): Span => ({
        text: cell[0].replace(CELL_END, '').replaceAll(CELL_BREAK, '\n'),
        index: index + cell.index
      })
    )
  )
  const contentOf = (row: number, column: number): Markup[] => {
    const cell = rows[row]?.[column]
    return cell === undefined ? [] : isFound(cell, place) ? [marked('span', cell, place)] : [cell.text]
  }

  const texts = rows.map(cells => cells.map(({ text }) => text))
  return tryOrUndefined(RangeError, () => [...inParts(tableParts(texts, contentOf).flat())].flat())
}

function paragraphsOf(lines: readonly Span[], place: Place | undefined): Markup[] {
  return lines.flatMap(({ text, index }) =>
    Array.from(text.replaceAll(CELL_END, '\t').matchAll(PARAGRAPH), part =>
      marked('p', { text: part[0], index: index + part.index }, place)
    )
  )
}

function placeOf({ text, page }: Passage, sections: readonly Section[]): Place | undefined {
  const slide = page === undefined ? undefined : sections.find(section => section.page === page)
  const whole = find(text, slide ? [slide] : sections)
  if (whole !== undefined) return whole
  if (slide !== undefined) return { section: slide, start: 0, end: 0 }

  // A sheet's passage also has second spellings of numbers, and lacks repeated cells.
  const sheets = sections.filter(section => section.text.includes(CELL_END))
  return findLongestRun(text, sheets)
}

/** The first match follows the last. */
function steppedPlace(
  from: Place | undefined,
  { later }: Passage,
  sections: readonly Section[]
): Place | undefined {
  if (!later?.steps) return from

  const matches = matchesOf(later.query, sections)
  const reached = from ? sections.indexOf(from.section) : -1
  const passed = matches.filter(({ section, start }) =>
    section === from?.section ? start < from.end : sections.indexOf(section) < reached
  )
  return matches[(passed.length + later.steps - 1) % matches.length] ?? from
}

/** Returns the places at which the most words of a query follow each other. */
function matchesOf(query: string, sections: readonly Section[]): Place[] {
  const runs: Array<Place & { words: Set<string> }> = []

  for (const section of sections) {
    let [end, run] = [0, undefined as (typeof runs)[number] | undefined]
    for (const { part, isMatch } of splitByMatches(
      withoutAccents(section.text),
      withoutAccents(query),
      true
    )) {
      end += part.length
      if (!isMatch) {
        if (/[\p{L}\p{N}\n]/u.test(part)) run = undefined
        continue
      }

      run ??= { section, start: end - part.length, end, words: new Set() }
      if (runs.at(-1) !== run) runs.push(run)
      run.end = end
      run.words.add(part.toLowerCase())
    }
  }

  const most = runs.reduce((max, { words }) => Math.max(max, words.size), 0)
  return runs.filter(({ words }) => words.size === most)
}

/** Keeps the text's length, so that positions stay valid. */
function withoutAccents(text: string): string {
  return text.replace(/[\u00c0-\u04ff\u1e00-\u1fff]/g, letter => letter.normalize('NFD').charAt(0))
}

function findLongestRun(text: string, sections: readonly Section[]): Place | undefined {
  const words = text.split(' ')
  let longest: Place | undefined

  for (let start = 0, count = 1; start + count <= words.length;) {
    const place = find(words.slice(start, start + count).join(' '), sections)
    longest = place ?? longest
    if (place === undefined) start++
    else count++
  }
  return longest
}

function find(text: string, sections: readonly Section[]): Place | undefined {
  const pattern = new RegExp(text.match(SIGNIFICANT)?.join(BETWEEN) ?? '(?!)', 'u')

  for (const section of sections) {
    const match = pattern.exec(section.text)
    if (match !== null) return { section, start: match.index, end: match.index + match[0].length }
  }
  return undefined
}

function isFound({ text, index }: Span, place: Place | undefined): place is Place {
  return place !== undefined && place.start < index + text.length && place.end >= index
}

function marked(tag: string, span: Span, place: Place | undefined): Markup {
  const { text, index } = span
  if (!isFound(span, place)) return element(tag, [text], { dir: 'auto' })

  const [from, to] = [Math.max(0, place.start - index), place.end - index]
  const mark = element('mark', [text.slice(from, to)])
  const children = from === to || text === '' ? [text] : [text.slice(0, from), mark, text.slice(to)]
  return element(tag, children, { dir: 'auto', class: 'found-passage' })
}

function hasPassage(markup: Markup): boolean {
  return (
    typeof markup !== 'string' &&
    (markup.attributes.class === 'found-passage' || markup.children.some(hasPassage))
  )
}
