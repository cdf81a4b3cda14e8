/**
 * A document as plain data, divided into parts that a browser lays out quickly. A file's text appears only in
 * strings, which become text nodes. Pure.
 */

export type Markup = string | MarkupElement
export interface MarkupElement {
  /**
   * An element's name, or one that the reader resolves: `shared-link`, `shared-picture`, `embedded-picture`
   * or `omitted`.
   */
  tag: string
  attributes: Record<string, unknown>
  children: Markup[]
}

/** A run of characters, and its highlighting class. */
export type Token = [text: string, className?: string | undefined]

/** The layout cost of a part, where an element or CHARACTERS_PER_COST characters count as 1. */
const PART_COST = 2_500
const MAX_BLOCK_COST = 4 * PART_COST
const MAX_PART_BLOCKS = 500
const CHARACTERS_PER_COST = 16
/** A longer line continues in another element. */
const MAX_LINE_LENGTH = 4_000
const SEGMENT = new RegExp(`\n|[^\n]{1,${MAX_LINE_LENGTH}}`, 'gu')

const ENTITIES: Record<string, string> = {
  '&amp;': '&',
  '&lt;': '<',
  '&gt;': '>',
  '&quot;': '"',
  '&#x27;': "'"
}

export function element(
  tag: string,
  children: Markup[] = [],
  attributes: Record<string, unknown> = {}
): MarkupElement {
  return { tag, attributes, children }
}

/** Restores text that a library has escaped. */
export function unescapeHtml(text: string): string {
  return text.replace(/&[#\w]+;/g, entity => ENTITIES[entity] ?? entity)
}

export function tokenMarkup([text, className]: Token): Markup {
  return className === undefined ? text : element('span', [text], { class: className })
}

/** Yields one element per line, with the line's number. */
export function* numberedLines(tokens: Iterable<Token>): Generator<Markup> {
  let number = 1
  let line = element('div', [], { 'data-line': number })
  let length = 0

  for (const [text, className] of tokens)
    for (const [segment] of text.matchAll(SEGMENT)) {
      const isLineEnd = segment === '\n'
      if (isLineEnd || length >= MAX_LINE_LENGTH) {
        // An empty element would be left out of copied text.
        yield length === 0 ? { ...line, children: ['\n'] } : line
        line = element('div', [], isLineEnd ? { 'data-line': ++number } : {})
        length = 0
      }
      if (isLineEnd) continue

      line.children.push(tokenMarkup([segment, className]))
      length += segment.length
    }
  if (length > 0) yield line
}

/** @throws RangeError if one block would take too long to lay out */
export function* inParts(blocks: Iterable<Markup>): Generator<Markup[]> {
  let part: Markup[] = []
  let partCost = 0

  for (const block of blocks) {
    const cost = costOf(block)
    if (cost > MAX_BLOCK_COST) throw new RangeError('a block is too large to format')

    part.push(block)
    partCost += cost
    if (partCost < PART_COST && part.length < MAX_PART_BLOCKS) continue

    yield part
    part = []
    partCost = 0
  }
  if (part.length > 0) yield part
}

function costOf(markup: Markup): number {
  if (typeof markup === 'string') return markup.length / CHARACTERS_PER_COST
  return markup.children.reduce((sum, child) => sum + costOf(child), 1)
}
