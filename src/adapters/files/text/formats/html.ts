/**
 * Extracts the visible text of HTML.
 */
import { ListCounter } from './list-labels.ts'
import { ancestor, type Dialect, type Element, markupText, walk } from './markup.ts'
import { checkBox, type Look, UNREAD_FORMULA } from './notation.ts'
import type { TextBuilder } from './text-builder.ts'

const HIDDEN = new Set('script style template rt rp datalist'.split(' '))
const INLINE = new Set(
  `a abbr acronym b bdi bdo big cite code data del dfn em font i input ins kbd label mark nobr rb ruby s samp small
  span strike strong sub sup time tt u var wbr`.split(/\s+/)
)
const HIDING_STYLE = /(?<![\w-])(?:display\s*:\s*none|visibility\s*:\s*hidden)/i
/** The style that browsers give these elements. */
const DEFAULT_STYLES = new Map([
  ['sup', 'vertical-align:super'],
  ['sub', 'vertical-align:sub'],
  ...['s', 'strike', 'del'].map(name => [name, 'text-decoration:line-through'] as const)
])
const MEANINGFUL_STYLE = /vertical-align|line-through|symbol|dings|list-style/i
const LIST_FORMATS = Object.entries({
  ...{ a: /list-style[^;]*lower-(?:alpha|latin)/, A: /list-style[^;]*upper-(?:alpha|latin)/ },
  ...{ i: /list-style[^;]*lower-roman/, I: /list-style[^;]*upper-roman/ }
})
/** The types of input whose value is not shown. */
const WITHOUT_VALUE = /^(?:hidden|password|file|image|range|color)$/i

interface StyleSheets {
  hidden: Set<string>
  /** The declarations that may change what a text says, by their selector. */
  declarations: Map<string, string>
}

export function htmlText(html: string, options: Pick<Dialect, 'isPreview' | 'isXhtml'> = {}): string {
  const sheets = styleSheetsOf(html)
  const lists = new HtmlLists(html)

  return markupText(html, {
    ...options,
    isHtml: true,
    separatorOf(name) {
      if (INLINE.has(name)) return undefined
      return name === 'td' || name === 'th' ? '\t' : '\n'
    },
    onOpen(element, output) {
      // The parser leaves a cell open while an element inside it is unclosed.
      const row =
        /^t[dhr]$/.test(element.name) &&
        ancestor(element, element.name === 'tr' ? 'tbody' : 'tr', 'thead', 'tfoot', 'table')
      if (row) element.isHidden = row.isHidden

      element.isHidden ||= isHidden(element, sheets.hidden)
      if (element.isHidden) return

      const style = styleOf(element, sheets.declarations)
      if (style !== '' || element.name === 'font') Object.assign(element, lookOf(element, style))
      // A reading system raises the references to notes by itself.
      if ((element.attributes['epub:type'] ?? element.attributes.role)?.includes('noteref')) element.shift = 1
      lists.onOpen(element, style, output)
      addReplacedContent(element, output)
    },
    onClose({ name }, output) {
      if (name === 'li' || name === 'option') output.label = ''
    }
  })
}

/** Adds what a form control shows, and the source of a formula that is a picture. */
function addReplacedContent({ name, attributes }: Element, output: TextBuilder): void {
  const { type = '', value, checked, selected, alt, class: classes = '' } = attributes

  if (name === 'option') output.label = selected === undefined ? '' : `${checkBox(true)} `
  if (name === 'img' && /math|latex|equation|formula/i.test(classes)) output.add(alt || UNREAD_FORMULA)
  if (name !== 'input' || WITHOUT_VALUE.test(type)) return

  if (/^(?:checkbox|radio)$/i.test(type)) output.add(checkBox(checked !== undefined))
  else output.addParagraph(value)
}

class HtmlLists {
  /** The number of items of each `ol`, in order. Only a reversed list needs it. */
  readonly #sizes: Array<{ size: number }> = []
  readonly #open = new WeakMap<Element, { next: number; step: number; format: string }>()

  constructor(html: string) {
    if (!/<ol\b[^<>]*\breversed/i.test(html)) return

    const sizes = new WeakMap<Element, { size: number }>()
    const onOpen = (element: Element): void => {
      if (element.name === 'ol' && 'reversed' in element.attributes)
        this.#sizes.push(sizes.getOrInsert(element, { size: 0 }))

      const list = element.name === 'li' && element.parent && sizes.get(element.parent)
      if (list) list.size++
    }
    walk(html, { isHtml: true, onOpen })
    this.#sizes.reverse()
  }

  onOpen(element: Element, style: string, output: TextBuilder): void {
    const { start, type = '1', value, reversed } = element.attributes

    if (element.name === 'ol') {
      const first = reversed === undefined ? 1 : (this.#sizes.pop()?.size ?? 1)
      const [format = type] = LIST_FORMATS.find(([, pattern]) => pattern.test(style)) ?? []
      this.#open.set(element, { next: numberOr(start, first), step: reversed === undefined ? 1 : -1, format })
    }

    const list = element.name === 'li' && this.#open.get(ancestor(element, 'ol', 'ul') ?? element)
    if (!list) return

    const number = numberOr(value, list.next)
    list.next = number + list.step
    output.label = new ListCounter().next([{ start: number, format: list.format, label: '%1.' }], 0)
  }
}

function numberOr(text: string | undefined, otherwise: number): number {
  const number = Number.parseInt(text ?? '', 10)
  return Number.isNaN(number) ? otherwise : number
}

function selectorsOf({ name, attributes: { id, class: classes } }: Element): string[] {
  const names = classes?.split(/\s+/) ?? []
  return [name, `#${id}`, ...names.flatMap(each => [`.${each}`, `${name}.${each}`])]
}

function styleOf(element: Element, declarations: ReadonlyMap<string, string>): string {
  const rules =
    declarations.size === 0 ? [] : selectorsOf(element).flatMap(each => declarations.get(each) ?? [])
  return [DEFAULT_STYLES.get(element.name), ...rules, element.attributes.style].filter(Boolean).join(';')
}

function lookOf({ attributes, shift, isStruck, font }: Element, style: string): Look {
  const [, family = attributes.face] = /.*font-family\s*:\s*["']?([^"',;]*)/is.exec(style) ?? []
  const [, position] = /vertical-align\s*:\s*(super|sub)/i.exec(style) ?? []

  return {
    shift: position === undefined ? shift : /super/i.test(position) ? 1 : -1,
    isStruck: isStruck || /line-through/i.test(style),
    font: family?.split(',', 1)[0]?.trim() ?? font
  }
}

function isHidden(element: Element, selectors: ReadonlySet<string>): boolean {
  const { name, attributes } = element
  // Some pages hide their whole body until a script has run.
  if (name === 'html' || name === 'body') return false

  const { hidden, open, style = '', class: classes } = attributes
  if (HIDDEN.has(name) || HIDING_STYLE.test(style) || (name === 'dialog' && open === undefined)) return true
  // KaTeX follows each formula with a copy that only its style sheet can arrange.
  if (classes === 'katex-html') return true
  if (hidden !== undefined) return hidden !== 'until-found'

  return (
    selectors.size > 0 &&
    selectorsOf(element)
      .slice(1)
      .some(each => selectors.has(each))
  )
}

/**
 * Reads the rules of the page's own style sheets that always apply. Classes and ids that another rule displays,
 * such as tabs and slides, do not count as hidden.
 */
function styleSheetsOf(html: string): StyleSheets {
  const hidden = new Set<string>()
  const displayed = new Set<string>()
  const declarations = new Map<string, string>()

  for (const [, attributes = '', sheet = ''] of html.matchAll(/<style\b([^<>]*)>(.*?)(?:<\/style|$)/gis)) {
    let depth = /media\s*=\s*["']?(?!all|screen)\w/i.test(attributes) ? 1 : 0

    for (const rule of sheet.replace(/\/\*.*?(?:\*\/|$)|<!--|<!\[CDATA\[/gs, '').split('}')) {
      const pieces = rule.split('{')
      const [head = '', body = ''] = pieces.slice(-2)
      depth += pieces.length - 2

      // A statement such as `@import` may precede the selectors.
      const list = head.slice(head.lastIndexOf(';') + 1)
      const selectors = depth === 0 ? list.split(',').map(each => each.trim()) : []
      if (MEANINGFUL_STYLE.test(body)) for (const each of selectors) declarations.set(each, body)

      if (HIDING_STYLE.test(body)) for (const each of selectors) hidden.add(each)
      else if (/display|visibility/i.test(body))
        for (const name of list.match(/[.#][\w-]+/g) ?? []) displayed.add(name)
    }
  }
  return {
    hidden: new Set(hidden.values().filter(each => !displayed.has(each.replace(/^\w+/, '')))),
    declarations
  }
}
