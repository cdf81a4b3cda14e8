/**
 * Additions to the Markdown parser: formulas, and the HTML that READMEs use for layout. Other HTML stays
 * text. Pure.
 */
import type { MarkdownIt, StateBlock, StateInline } from 'markdown-it'

const DISPLAYED_FORMULA = /\$\$((?:\\[\s\S]|[^\\$]|\$(?!\$))+?)\$\$/y
/**
 * A closing sign before a digit or capitals starts a price or a variable, and an opening sign after a digit
 * ends a price.
 */
const INLINE_FORMULA = /(?<![\d$])\$((?:\\[\s\S]|[^\\$`])+)\$(?!\d|[A-Z]{2})/y
/** LaTeX's delimiters, and GitHub's. The former are also how Markdown escapes brackets. */
const BRACKETED_FORMULA = /\\\((.+?)\\\)|\\\[(.+?)\\\]|\$`([^`]+)`\$/sy
/** A command or operator that prose lacks. */
const TEX = /\\[a-z]|(?<!\\)[\^_={]/i
const PROSE = /\p{L}{2} \p{L}{2}|^ ?\d.* \p{L}{2,}(?: |$)/su
/** A word, an abbreviation or a year, which are usual in escaped parentheses. */
const WORD = /\p{L}{3}|\p{L}\.\p{L}\.|^\d{4}\b/u
const ARITHMETIC = /[\w)](?:[*+]|\s[*+-]\s)[\w(]/
/** A code span, or a formula that may continue on further lines. */
const CODE_OR_FORMULA = /(`+).*?\1|\\\\|\\\((.+?)\\\)|\\\[(.+?)\\\]|\$\$(.+?)\$\$/gs
const MAX_FORMULA_LINES = 100
/** Stands for a vertical bar in a formula, which would otherwise divide a table's cells. */
const BAR = '\ufdd0'

const CLOSINGS: Readonly<Record<string, string>> = { '<!--': '-->', '\\[': '\\]' }
const COMMENT = /<!--[\s\S]*?-->/y
const TAG = /<(\/?)([a-z][a-z\d]*)((?:\s+(?:open|[\w:-]+\s*=\s*(?:"[^"]*"|'[^']*'|[^\s"'<>]+)))*)\s*\/?>/y
/** These tags change what their text means, so they are shown as formatting. */
const MEANINGFUL = /<(sub|sup|s|del)>([^<$]*)<\/\1>/y
const INLINE_TAGS = new Set(
  'a abbr b big center code em font i kbd mark picture small source span strong u'.split(' ')
)
const BLOCK_TAGS = new Set(
  'blockquote br caption dd details div dl dt figcaption figure h1 h2 h3 h4 h5 h6 hr li ol p section summary table tbody tfoot thead tr ul'.split(
    ' '
  )
)
const CELL_TAGS = new Set(['td', 'th'])
const VOID_TAGS = new Set(['br', 'hr', 'source'])

export function addRules(parser: MarkdownIt, text: string): void {
  const closed = new Set(Array.from(text.matchAll(/<\/([a-z\d]+)>/g), ([, name]) => name))
  const options = { alt: ['paragraph', 'blockquote', 'list'] }

  parser.block.ruler.before('table', 'verbatim', verbatimBlock, options)
  parser.block.ruler.before('reference', 'footnote', footnote)
  parser.block.ruler.before('lheading', 'formula_paragraph', formulaParagraph)
  parser.inline.ruler.before('escape', 'formula', formula)
  parser.inline.ruler.before('escape', 'layout', (state, isSilent) => layoutTag(state, isSilent, closed))
}

/**
 * Takes a formula or comment that fills whole lines, which could otherwise read as lists, headings or
 * paragraphs.
 */
function verbatimBlock(state: StateBlock, first: number, end: number, isSilent: boolean): boolean {
  const lineAt = (line: number): string => state.getLines(line, line + 1, state.blkIndent, false).trim()
  const [opening, environment] = /^(?:\$\$|\\\[|<!--|\\begin(\{[a-zA-Z*]+\}))/.exec(lineAt(first)) ?? []
  if (opening === undefined || (state.sCount[first] ?? 0) - state.blkIndent >= 4) return false

  const isComment = opening === '<!--'
  const closing = environment ? `\\end${environment}` : (CLOSINGS[opening] ?? opening)
  for (let line = first; line < end && (isComment || !state.isEmpty(line)); line++) {
    const rest = lineAt(line).slice(line === first ? opening.length : 0)
    if (!rest.includes(closing)) continue
    if (rest.indexOf(closing) !== rest.length - closing.length) return false

    const source = state.getLines(first, line + 1, state.blkIndent, false).trim()
    if (opening === '\\[' && !isFormula(source, source.slice(2, -2))) return false
    if (isSilent) return true

    if (!isComment) pushFormula(state, source, environment ? source : source.slice(2, -2), true)
    state.line = line + 1
    return true
  }
  return false
}

/**
 * Takes a paragraph in which a formula starts within a line, and continues on lines that could read as lists
 * or headings.
 */
function formulaParagraph(state: StateBlock, first: number, end: number): boolean {
  const terminators = state.md.block.ruler.getRules('paragraph')
  const endsBefore = (line: number): boolean =>
    line >= end || state.isEmpty(line) || terminators.some(rule => rule(state, line, end, true))
  let hasFormula = false
  let line = first

  do {
    const last = lastLineOfFormulas(state, line, end)
    hasFormula ||= last > line
    line = last + 1
  } while (!endsBefore(line) && !/^\s*=+\s*$/.test(state.getLines(line, line + 1, 0, false)))

  if (hasFormula) pushParagraph(state, first, line)
  return hasFormula
}

/**
 * Returns the line on which the formulas that start on `first` end, including any that start where another
 * ends.
 */
function lastLineOfFormulas(state: StateBlock, first: number, end: number): number {
  if (!/\\[[(]|\$\$/.test(state.getLines(first, first + 1, 0, false))) return first

  let limit = first + 1
  while (limit < Math.min(end, first + MAX_FORMULA_LINES) && !state.isEmpty(limit)) limit++
  const text = state.getLines(first, limit, state.blkIndent, false)
  const lineOf = (index: number): number => first + text.slice(0, index).split('\n').length - 1

  let last = first
  for (const match of text.matchAll(CODE_OR_FORMULA)) {
    if (lineOf(match.index) > last) break

    const [source, tex] = [match[0], match.slice(2).join('')]
    if (tex !== '' && isFormula(source, tex)) last = lineOf(match.index + source.length)
  }
  return last
}

function formula(state: StateInline, isSilent: boolean): boolean {
  if (!'$\\'.includes(state.src[state.pos] ?? ' ')) return false

  const match =
    matchAt(state, BRACKETED_FORMULA) ?? matchAt(state, DISPLAYED_FORMULA) ?? matchAt(state, INLINE_FORMULA)
  const [source, tex] = [match?.[0], match?.slice(1).join('') ?? '']
  if (source === undefined || !isFormula(source, tex)) return false

  const isWordEnding = /[a-z]/i.test(state.src[state.pos - 1] ?? '') && /^\\\([a-z]+\\\)$/.test(source)
  if (isWordEnding) return false

  if (!isSilent) pushFormula(state, source, tex, /^(?:\$\$|\\\[)/.test(source))
  state.pos += source.length
  return true
}

/** Tells a formula from prices, shell variables and escaped brackets. */
function isFormula(source: string, tex: string): boolean {
  if (TEX.test(tex)) return true
  if (source.startsWith('\\')) return isBracketedFormula(source, tex)
  if (PROSE.test(tex)) return false
  return source.startsWith('$$') || tex === tex.trim() || /^ .*[a-z*].* $/i.test(tex)
}

/**
 * Escaped square brackets are common around numbers and letters, as in `[2]` and `[x]`, but are not padded.
 */
function isBracketedFormula(source: string, tex: string): boolean {
  if (tex.trim() === '') return false
  if (/^ *\n.*\n *$/s.test(tex)) return true
  if (PROSE.test(tex)) return false

  const isPadded = /^\s.*\s$/s.test(tex)
  return ARITHMETIC.test(tex) || ((isPadded || source.startsWith('\\(')) && !WORD.test(tex))
}

/** Hides the bars of the formulas in table rows from the parser. */
export function hideBars(text: string): string {
  const hide = (source: string, tex: string): string =>
    isFormula(source, tex) && !/^\$[\d.,]* \|/.test(source) ? source.replaceAll('|', BAR) : source

  return text
    .replace(/^[ >]*\|.*/gm, row => row.replace(/(?<![\d\\])\$([^\s$](?:[^$]*[^\s$])?)\$(?!\d)/g, hide))
    .replace(/\\\([^`\n]{1,500}?\\\)|\\\[[^`\n]{1,500}?\\\]/g, source => hide(source, source.slice(2, -2)))
}

export function restoreBars(text: string): string {
  return text.replaceAll(BAR, '|')
}

/** Keeps a footnote as a paragraph. One of a single word would otherwise define a link, and disappear. */
function footnote(state: StateBlock, line: number, _end: number, isSilent: boolean): boolean {
  const content = state.getLines(line, line + 1, state.blkIndent, false).trim()
  if (!/^\[\^[^\]]+\]:/.test(content)) return false
  if (isSilent) return true

  pushParagraph(state, line, line + 1)
  return true
}

function pushParagraph(state: StateBlock, first: number, end: number): void {
  const content = state.getLines(first, end, state.blkIndent, false).trim()
  state.push('paragraph_open', 'p', 1)
  Object.assign(state.push('inline', '', 0), { content, children: [] })
  state.push('paragraph_close', 'p', -1)
  state.line = end
}

function pushFormula(
  state: StateBlock | StateInline,
  source: string,
  tex: string,
  isDisplayed: boolean
): void {
  Object.assign(state.push('formula', isDisplayed ? 'div' : 'span', 0), { content: tex, markup: source })
}

/**
 * @param closed - the tags that the text closes somewhere. Any other is rather a word, as in `List<table>`.
 */
function layoutTag(state: StateInline, isSilent: boolean, closed: ReadonlySet<string | undefined>): boolean {
  if (state.src[state.pos] !== '<') return false

  const take = (source: string, type?: string, fields: object = {}): true => {
    if (!isSilent && type !== undefined) Object.assign(state.push(type, '', 0), fields)
    state.pos += source.length
    return true
  }
  const comment = matchAt(state, COMMENT)
  if (comment) return take(comment[0])
  const meaningful = matchAt(state, MEANINGFUL)
  if (meaningful) return take(meaningful[0], 'styled', { tag: meaningful[1], content: meaningful[2] })

  const [source = '', , name = '', attributes = ''] = matchAt(state, TAG) ?? []
  const attribute = (key: string): string =>
    new RegExp(`\\s${key}\\s*=\\s*(?:"([^"]*)"|'([^']*)'|(\\S+))`).exec(attributes)?.slice(1).join('') ?? ''
  if (name === 'img' && attributes !== '')
    return take(source, 'image', { content: attribute('alt'), attrs: [['src', attribute('src')]] })

  if (!closed.has(name) && !VOID_TAGS.has(name)) return false
  if (INLINE_TAGS.has(name)) return take(source)
  if (CELL_TAGS.has(name)) return take(source, 'softbreak')
  return BLOCK_TAGS.has(name) && take(source, 'layout_break')
}

function matchAt({ src, pos, posMax }: StateInline, pattern: RegExp): RegExpExecArray | undefined {
  pattern.lastIndex = pos
  const match = pattern.exec(src)
  return match !== null && pattern.lastIndex <= posMax ? match : undefined
}
