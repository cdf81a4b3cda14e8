/**
 * Converts Markdown to markup. HTML stays text, a picture becomes its description, and only absolute links are kept.
 */
import MarkdownIt, { type Token } from 'markdown-it'
import { highlight } from './highlight.ts'
import { element, type Markup, type MarkupElement, tokenMarkup } from './markup.ts'

/** Below the depth at which the parser silently drops content. */
const MAX_DEPTH = 30
const FRONT_MATTER = /^---\n(\w+:.*?)\n---\n/s
/** The level of the heading that names the file. */
const TITLE_LEVEL = 2

/** @throws RangeError if the text is nested too deeply */
export function markdownBlocks(text: string): Markup[] {
  const tokens = new MarkdownIt({ html: false, linkify: true }).parse(
    text.replace(FRONT_MATTER, '~~~yaml\n$1\n~~~\n'),
    {}
  )
  const root = element('div')
  const open = [root]
  const headings: string[] = []

  for (const token of tokens.flatMap(each => (each.type === 'inline' ? (each.children ?? []) : each))) {
    if (token.hidden) continue

    const { children } = open.at(-1) ?? root
    if (token.nesting === 0) children.push(leafOf(token))
    else if (token.nesting === -1) open.pop()
    else {
      const container = token.type === 'heading_open' ? headingOf(token, headings) : containerOf(token)
      children.push(container)
      if (open.push(container) > MAX_DEPTH) throw new RangeError('the text is nested too deeply')
    }
  }
  return root.children
}

/** Continues the page's outline without a gap. @param above - the tags of the enclosing headings; updated in place */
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
  const isAbsolute = /^(?:https?:\/\/|mailto:)/i.test(href)
  return isAbsolute
    ? element('a', [], { href, target: '_blank', rel: 'noopener noreferrer' })
    : element('span', [], { title: href })
}

function leafOf(token: Token): Markup {
  const { type, tag, content, info } = token
  switch (type) {
    case 'fence':
    case 'code_block':
      return element('pre', Array.from(highlight(content, /[\w+#]+/.exec(info)?.[0] ?? ''), tokenMarkup))
    case 'code_inline':
      return element('code', [content])
    case 'image':
      return element('em', [`[${content || String(token.attrGet('src')).slice(0, 100)}]`])
    case 'hardbreak':
    case 'hr':
      return element(tag)
    case 'softbreak':
      return '\n'
    default:
      return content
  }
}
