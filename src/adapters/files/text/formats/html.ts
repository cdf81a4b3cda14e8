/**
 * Extracts the visible text of HTML.
 */
import { type Element, markupText } from './markup.ts'

const HIDDEN = new Set('script style template del rt rp datalist annotation'.split(' '))
const INLINE = new Set(
  `a abbr acronym b bdi bdo big cite code data dfn em font i ins kbd mark nobr rb ruby s samp small span strike
  strong sub sup time tt u var wbr`.split(/\s+/)
)
const HIDING_STYLE = /(?<![\w-])(?:display\s*:\s*none|visibility\s*:\s*hidden)/i
const RAISING_STYLE = /vertical-align\s*:\s*super/i
/** The types of input whose value is not shown. */
const WITHOUT_VALUE = /^(?:hidden|password|checkbox|radio|file|image|range|color)$/i

export function htmlText(html: string, isPreview = false): string {
  const hiddenSelectors = hiddenSelectorsOf(html)

  return markupText(html, {
    isHtml: true,
    isPreview,
    separatorOf(name) {
      if (INLINE.has(name)) return undefined
      return name === 'td' || name === 'th' ? '\t' : '\n'
    },
    onOpen(element, output) {
      const { name, attributes } = element
      element.isHidden ||= isHidden(element, hiddenSelectors)
      element.isRaised ||= name === 'sup' || RAISING_STYLE.test(attributes.style ?? '')

      if (name === 'input' && !element.isHidden && !WITHOUT_VALUE.test(attributes.type ?? ''))
        output.addParagraph(attributes.value)
    }
  })
}

function isHidden({ name, attributes }: Element, selectors: ReadonlySet<string>): boolean {
  // Some pages hide their whole body until a script has run.
  if (name === 'html' || name === 'body') return false

  const { hidden, style = '', id, class: classes = '' } = attributes
  if (HIDDEN.has(name) || HIDING_STYLE.test(style)) return true
  if (hidden !== undefined) return hidden !== 'until-found'
  if (selectors.size === 0) return false

  return selectors.has(`#${id}`) || classes.split(/\s+/).some(each => selectors.has(`.${each}`))
}

/**
 * Returns the classes and ids that the page's own style sheets always hide. Those that another rule displays,
 * such as tabs and slides, are left out, and so are rules for certain media.
 */
function hiddenSelectorsOf(html: string): Set<string> {
  const hidden = new Set<string>()
  const displayed = new Set<string>()

  for (const [, attributes = '', sheet = ''] of html.matchAll(/<style\b([^<>]*)>((?:<!--)?[^<]*)/gi)) {
    let depth = /media\s*=\s*["']?(?!all|screen)\w/i.test(attributes) ? 1 : 0

    for (const rule of sheet.replace(/\/\*.*?(?:\*\/|$)|<!--/gs, '').split('}')) {
      const pieces = rule.split('{')
      const [selectors = '', declarations = ''] = pieces.slice(-2)
      depth += pieces.length - 2

      if (HIDING_STYLE.test(declarations)) {
        if (depth === 0) for (const selector of selectors.split(',')) hidden.add(selector.trim())
      } else if (/display|visibility/i.test(declarations))
        for (const name of selectors.match(/[.#][\w-]+/g) ?? []) displayed.add(name)
    }
  }
  return hidden.difference(displayed)
}
