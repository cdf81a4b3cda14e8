/**
 * Turns the extracted text of an office document into paragraphs, and marks the passage that a search found.
 * Pure.
 */
import type { Section } from '../../node/api/text-preview.ts'
import { element, type Markup } from './markup.ts'

/** A longer paragraph continues in another element. */
const PARAGRAPH = /[^\n]{1,20000}/gu
/** A passage differs from its document in spacing, hyphens and ellipses, so only its letters and digits count. */
const SIGNIFICANT = /[\p{L}\p{N}]/gu
const BETWEEN = '[^\\p{L}\\p{N}]{0,200}'

interface Passage {
  text: string
  page?: number | undefined
}

/** A range of a section's text. It is empty if only the slide is known. */
interface Place {
  section: Section
  start: number
  end: number
}

/** @returns the blocks, and the one at which reading starts if the passage or its slide was found */
export function documentMarkup(
  sections: readonly Section[],
  passage: Passage | undefined,
  slideTitle: (page: number) => string
): { blocks: Markup[]; found: Markup | undefined } {
  const place = passage && placeOf(passage, sections)
  const blocks: Markup[] = []
  let found: Markup | undefined

  for (const section of sections) {
    if (section.page !== undefined) blocks.push(element('h3', [slideTitle(section.page)]))
    else if (blocks.length > 0) blocks.push(element('hr'))

    for (const { 0: text, index } of section.text.matchAll(PARAGRAPH)) {
      const isFound = section === place?.section && place.start < index + text.length && place.end >= index
      const children = isFound ? marked(text, place.start - index, place.end - index) : [text]

      blocks.push(element('p', children, { dir: 'auto', class: isFound ? 'found-passage' : undefined }))
      if (isFound) found ??= blocks.at(-1)
    }
  }
  return { blocks, found }
}

function placeOf({ text, page }: Passage, sections: readonly Section[]): Place | undefined {
  const slide = page === undefined ? undefined : sections.find(section => section.page === page)
  const pattern = new RegExp(text.match(SIGNIFICANT)?.join(BETWEEN) ?? '(?!)', 'u')

  for (const section of slide ? [slide] : sections) {
    const match = pattern.exec(section.text)
    if (match !== null) return { section, start: match.index, end: match.index + match[0].length }
  }
  return slide && { section: slide, start: 0, end: 0 }
}

function marked(text: string, start: number, end: number): Markup[] {
  const from = Math.max(0, start)
  if (from === end) return [text]

  return [text.slice(0, from), element('mark', [text.slice(from, end)]), text.slice(end)]
}
