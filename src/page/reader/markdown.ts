/**
 * Converts Markdown to markup. A picture at another address becomes its description, and a link leads to the
 * web or into the share.
 */
import MarkdownIt, { type Token } from 'markdown-it'
import { highlight } from './highlight.ts'
import { addRules, hideBars, restoreBars } from './markdown-rules.ts'
import { element, type Markup, type MarkupElement, tokenMarkup } from './markup.ts'

/** Below the depth at which the parser silently drops content. */
const MAX_DEPTH = 30
const FRONT_MATTER = /^---\n(\w+:.*?)\n---\n/s
/** The level of the heading that names the file. */
const TITLE_LEVEL = 2

/** A path without a scheme or host. */
const RELATIVE_ADDRESS = /^(?![a-z][\w+.-]*:|[/\\]{2})[^#?]/i
const EMBEDDED_PICTURE = /^data:(image\/(?:png|jpeg));base64,([\s\S]*)/

export interface MarkdownContext {
  /** Returns undefined for a formula that has to be shown as written. */
  typeset?: ((tex: string, isDisplayed: boolean) => Markup | undefined) | undefined
  /** The tags of the enclosing headings, for a text that continues another. Updated in place. */
  headings?: string[]
  /** Returns the data URL of a notebook's attachment. */
  attachment?(name: string): string | undefined
}

/** @throws RangeError if the text is nested too deeply */
export function markdownBlocks(text: string, context: MarkdownContext = {}): Markup[] {
  const parser = new MarkdownIt({ html: false, linkify: true })
  addRules(parser, text)
  const tokens = parser.parse(hideBars(text).replace(FRONT_MATTER, '~~~yaml\n$1\n~~~\n'), {})
  const root = element('div')
  const open = [root]
  const { headings = [] } = context

  for (const token of tokens.flatMap(each => (each.type === 'inline' ? (each.children ?? []) : each))) {
    if (token.hidden) continue

    const { children } = open.at(-1) ?? root
    if (token.type === 'layout_break') breakLine(children)
    else if (token.nesting === 0) children.push(leafOf(token, context))
    else if (token.nesting === -1) open.pop()
    else {
      const container = token.type === 'heading_open' ? headingOf(token, headings) : containerOf(token)
      children.push(container)
      if (open.push(container) > MAX_DEPTH) throw new RangeError('the text is nested too deeply')
    }
  }
  return root.children.filter(
    block => typeof block === 'string' || block.tag !== 'p' || !block.children.every(isBlank)
  )
}

/** Ends the current line, unless it is empty. */
function breakLine(siblings: Markup[]): void {
  const last = siblings.findLast(each => !isBlank(each))
  if (last !== undefined && (typeof last === 'string' || last.tag !== 'br')) siblings.push(element('br'))
}

function isBlank(markup: Markup): boolean {
  return typeof markup === 'string' && markup.trim() === ''
}

/**
 * Continues the page's outline without a gap.
 * @param above - the tags of the enclosing headings; updated in place
 */
function headingOf({ tag }: Token, above: string[]): MarkupElement {
  above.length = above.findLastIndex(each => each < tag) + 1
  return element(`h${Math.min(6, TITLE_LEVEL + above.push(tag))}`)
}

function containerOf(token: Token): MarkupElement {
  const { tag } = token
  if (tag === 'ol') return element(tag, [], { start: Number(token.attrGet('start') ?? 1) })
  if (tag === 'table') return element(tag, [], { tabIndex: 0 })
  if (tag !== 'a') return element(tag)

  const href = String(token.attrGet('href'))
  if (RELATIVE_ADDRESS.test(href)) return element('shared-link', [], { address: href })

  const isAbsolute = /^(?:https?:\/\/|mailto:)/i.test(href)
  return isAbsolute
    ? element('a', [], { href, target: '_blank', rel: 'noopener noreferrer' })
    : element('span', [], { title: href })
}

function leafOf(token: Token, context: MarkdownContext): Markup {
  const { type, tag, info } = token
  const content = restoreBars(token.content)
  const formula = (isDisplayed: boolean, source: string): Markup => {
    const math = context.typeset?.(content, isDisplayed)
    const className = isDisplayed ? 'formula displayed' : 'formula'
    return math === undefined
      ? element('code', [source], { class: className })
      : element('span', [math], { class: className })
  }
  if (type === 'fence' && info.trim() === 'math') return formula(true, content)

  switch (type) {
    case 'formula':
      return formula(tag === 'div', restoreBars(token.markup))
    case 'styled':
      return element(tag, [content])
    case 'fence':
    case 'code_block':
      return element('pre', Array.from(highlight(content, /[\w+#]+/.exec(info)?.[0] ?? ''), tokenMarkup))
    case 'code_inline':
      return element('code', [content])
    case 'image':
      return pictureOf(String(token.attrGet('src')), content, context)
    case 'hardbreak':
    case 'hr':
      return element(tag)
    case 'softbreak':
      return '\n'
    default:
      return content
  }
}

function pictureOf(address: string, description: string, { attachment }: MarkdownContext): Markup {
  const alt = description || address.slice(0, 100)
  const attached = address.startsWith('attachment:')
    ? attachment?.(address.slice('attachment:'.length))
    : undefined
  const [, type, base64] = EMBEDDED_PICTURE.exec(attached ?? address) ?? []

  if (type !== undefined) return element('embedded-picture', [], { type, base64, alt: description })
  return RELATIVE_ADDRESS.test(address)
    ? element('shared-picture', [], { address, alt })
    : element('em', [`[${alt}]`])
}
