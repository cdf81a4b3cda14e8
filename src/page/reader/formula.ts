/**
 * Typesets a TeX formula as MathML markup. Only known elements, attributes and styles are kept. Pure.
 */
import temml from 'temml'
import { element, type Markup, type MarkupElement, unescapeHtml } from './markup.ts'

const TAGS = new Set(
  `math menclose mfrac mi mmultiscripts mn mo mover mpadded mphantom mprescripts mroot mrow mspace msqrt mstyle msub msubsup msup
  mtable mtd mtext mtr munder munderover none span`.split(/\s+/)
)
const ATTRIBUTES = new Set(
  `accent accentunder class columnalign columnspan depth display displaystyle fence form height largeop linethickness lspace
  mathbackground mathcolor mathsize mathvariant maxsize minsize movablelimits notation rspace scriptlevel separator stretchy style
  symmetric voffset width`.split(/\s+/)
)
/** Without parentheses, a style cannot load a picture. */
const PLAIN_VALUE = /^[\w\s#%+,.:;-]*$/
const TAG_OR_TEXT = /<(\/?)(\w+)([^>]*)>|[^<]+/g
const MAX_LENGTH = 5_000
const MAX_ELEMENTS = 3_000
const MAX_DEPTH = 40
/** The largest size that a formula may request, in em and in pt. */
const MAX_SIZE: [number, number] = [20, 240]

/** Returns undefined if the formula is invalid or too large, or if typesetting would hide some of it. */
export function typeset(tex: string, isDisplayed: boolean): Markup | undefined {
  // In one line, `%` is rather a percent sign than a comment.
  if (tex.length > MAX_LENGTH || (!tex.trim().includes('\n') && /(?<!\\)%/.test(tex))) return undefined

  // The library lacks `eqnarray`, which is an array of three columns in display style.
  const supported = tex
    .replace(/\\begin\{eqnarray\*?\}/g, '\\begin{darray}{rcl}')
    .replace(/\\end\{eqnarray\*?\}/g, '\\end{darray}')

  try {
    return markupOf(
      temml.renderToString(supported, { displayMode: isDisplayed, throwOnError: true, maxSize: MAX_SIZE })
    )
  } catch (error) {
    console.debug('the formula could not be typeset', error)
    return undefined
  }
}

/** The library returns well-formed XML, which never reaches the browser as HTML. */
function markupOf(xml: string): Markup | undefined {
  const root = element('div')
  const open = [root]
  let count = 0

  for (const [text, isClosing, tag, attributes = ''] of xml.matchAll(TAG_OR_TEXT)) {
    const { children } = open.at(-1) ?? root
    if (tag === undefined) children.push(unescapeHtml(text))
    else if (isClosing) open.pop()
    else {
      const child = elementOf(tag, attributes)
      children.push(child)
      if (open.push(child) > MAX_DEPTH || ++count > MAX_ELEMENTS)
        throw new RangeError('the formula is too large')
    }
  }
  return root.children[0]
}

function elementOf(tag: string, source: string): MarkupElement {
  if (!TAGS.has(tag)) throw new SyntaxError(`a formula cannot contain ${tag}`)

  const attributes = Array.from(
    source.matchAll(/([\w-]+)="([^"]*)"/g),
    ([, name = '', value = '']) => [name, value] as const
  )
  return element(
    tag,
    [],
    Object.fromEntries(attributes.filter(([name, value]) => ATTRIBUTES.has(name) && PLAIN_VALUE.test(value)))
  )
}
