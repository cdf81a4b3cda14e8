/**
 * Additions to the Markdown parser: formulas, and the HTML that READMEs use for layout. Other HTML stays text. Pure.
 */
import type { MarkdownIt, StateBlock, StateInline } from 'markdown-it'

const DISPLAYED_FORMULA = /\$\$((?:\\[\s\S]|[^\\$]|\$(?!\$))+?)\$\$/y
/** A closing sign before a digit or capitals starts a price or a variable, and an opening sign after a digit ends a price. */
const INLINE_FORMULA = /(?<![\d$])\$((?:\\[\s\S]|[^\\$`])+)\$(?!\d|[A-Z]{2})/y
/** What shows that text with a space beside its dollar signs is a formula. */
const TEX = /[\\^_={]|^ .*\*.* $/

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
  parser.inline.ruler.before('escape', 'formula', formula)
  parser.inline.ruler.before('escape', 'layout', (state, isSilent) => layoutTag(state, isSilent, closed))
}

/** Takes a formula or comment that fills whole lines, which could otherwise read as lists, headings or paragraphs. */
function verbatimBlock(state: StateBlock, first: number, end: number, isSilent: boolean): boolean {
  const lineAt = (line: number): string => state.getLines(line, line + 1, state.blkIndent, false).trim()
  const [opening, environment] = /^(?:\$\$|<!--|\\begin(\{[a-zA-Z*]+\}))/.exec(lineAt(first)) ?? []
  if (opening === undefined || (state.sCount[first] ?? 0) - state.blkIndent >= 4) return false

  const isComment = opening === '<!--'
  const closing = isComment ? '-->' : environment ? `\\end${environment}` : '$$'
  for (let line = first; line < end && (isComment || !state.isEmpty(line)); line++) {
    const rest = lineAt(line).slice(line === first ? opening.length : 0)
    if (!rest.includes(closing)) continue
    if (rest.indexOf(closing) !== rest.length - closing.length) return false
    if (isSilent) return true

    const source = state.getLines(first, line + 1, state.blkIndent, false).trim()
    if (!isComment) pushFormula(state, source, environment ? source : source.slice(2, -2), true)
    state.line = line + 1
    return true
  }
  return false
}

function formula(state: StateInline, isSilent: boolean): boolean {
  if (state.src[state.pos] !== '$') return false

  const displayed = matchAt(state, DISPLAYED_FORMULA)
  const [source, tex = ''] = displayed ?? matchAt(state, INLINE_FORMULA) ?? []
  if (source === undefined || (!displayed && tex !== tex.trim() && !TEX.test(tex))) return false

  if (!isSilent) pushFormula(state, source, tex, displayed !== undefined)
  state.pos += source.length
  return true
}

function pushFormula(
  state: StateBlock | StateInline,
  source: string,
  tex: string,
  isDisplayed: boolean
): void {
  Object.assign(state.push('formula', isDisplayed ? 'div' : 'span', 0), { content: tex, markup: source })
}

/** @param closed - the tags that the text closes somewhere. Any other is rather a word, as in `List<table>`. */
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

  const [source = '', isClosing, name = '', attributes = ''] = matchAt(state, TAG) ?? []
  const attribute = (key: string): string =>
    new RegExp(`\\s${key}\\s*=\\s*(?:"([^"]*)"|'([^']*)'|(\\S+))`).exec(attributes)?.slice(1).join('') ?? ''
  if (name === 'img' && attributes !== '')
    return take(source, 'image', { content: attribute('alt'), attrs: [['src', attribute('src')]] })

  if (!closed.has(name) && !VOID_TAGS.has(name)) return false
  if (INLINE_TAGS.has(name)) return take(source)
  if (CELL_TAGS.has(name)) return take(source, 'softbreak')
  return BLOCK_TAGS.has(name) && take(source, isClosing || VOID_TAGS.has(name) ? 'layout_break' : 'softbreak')
}

function matchAt({ src, pos, posMax }: StateInline, pattern: RegExp): RegExpExecArray | undefined {
  pattern.lastIndex = pos
  const match = pattern.exec(src)
  return match !== null && pattern.lastIndex <= posMax ? match : undefined
}
