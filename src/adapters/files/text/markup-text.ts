/**
 * Extracts the visible text of HTML and of the XML inside office documents.
 */
import { Parser } from 'htmlparser2'

export interface Dialect {
  isXml: boolean
  /** Elements that are not text, and what an author has deleted or does not expect readers to see. */
  hidden: RegExp
  /** Elements whose tags do not end a word. */
  inline: RegExp
  /** If set, only these elements contain text. */
  text?: RegExp
}

export const HTML: Dialect = {
  isXml: false,
  hidden: /^(?:script|style|template|del|rt|rp)$/,
  inline: /^(?:a|abbr|b|big|code|em|font|i|ins|kbd|mark|rb|rp|rt|ruby|s|samp|small|span|strong|tt|u|var|wbr)$/
}

export const OFFICE_OPEN_XML: Dialect = {
  isXml: true,
  hidden: /^(?:\w+:)?(?:del|moveFrom|Fallback|rPh|rt)$/,
  inline: /^(?!(?:\w+:)?(?:p|tab|br|cr|noBreakHyphen|footnoteReference)$)/,
  text: /^(?:\w+:)?t$/
}

export const OPEN_DOCUMENT: Dialect = {
  isXml: true,
  hidden:
    /^(?:text:(?:tracked-changes|ruby-text)|table:tracked-changes|\w+:annotation|presentation:notes|office:(?:binary-data|scripts|automatic-styles))$/,
  inline: /^text:(?:span|a|bookmark.*|change.*|soft-page-break|ruby.*|.*-mark.*)$/
}

/**
 * @param section - the elements whose texts are returned separately; by default, the result is the whole text
 */
export function markupTexts(markup: string, dialect: Dialect, section?: RegExp): string[] {
  const sections: string[] = []
  let pieces: string[] = []
  let hiddenDepth = 0
  let textDepth = dialect.text === undefined ? 1 : 0

  const onTag = (name: string, step: 1 | -1): void => {
    if (dialect.hidden.test(name)) hiddenDepth += step
    else if (dialect.text?.test(name)) textDepth += step
    else if (hiddenDepth === 0 && !dialect.inline.test(name) && pieces.at(-1) !== ' ') pieces.push(' ')

    if (!section?.test(name)) return
    if (step === -1) sections.push(pieces.join(''))
    pieces = []
  }

  new Parser(
    {
      onopentagname: name => onTag(name, 1),
      onclosetag: name => onTag(name, -1),
      ontext: text => void (hiddenDepth === 0 && textDepth > 0 && pieces.push(text))
    },
    { xmlMode: dialect.isXml, recognizeSelfClosing: true }
  ).end(markup)

  return section === undefined ? [pieces.join('')] : sections
}

export function markupText(markup: string, dialect: Dialect): string {
  return markupTexts(markup, dialect).join('')
}

/** Returns the attributes of each XML element with this name, in any namespace. */
export function attributesOf(xml: string, localName: string): Array<Record<string, string>> {
  const found: Array<Record<string, string>> = []
  const onopentag = (name: string, attributes: Record<string, string>): void => {
    if (name.slice(name.indexOf(':') + 1) === localName) found.push(attributes)
  }

  new Parser({ onopentag }, { xmlMode: true }).end(xml)
  return found
}

/** Returns the values of a worksheet's cells, row by row. */
export function cellsOf(sheet: string, sharedStrings: readonly string[]): string[] {
  const cells: string[] = []
  const cell = { type: '', value: '', isInValue: false, isPhonetic: false }

  const onTag = (tag: string, attributes?: Record<string, string>): void => {
    const name = tag.slice(tag.indexOf(':') + 1)
    const isOpening = attributes !== undefined
    if (name === 'v' || name === 't') cell.isInValue = isOpening
    if (name === 'rPh') cell.isPhonetic = isOpening
    if (name !== 'c') return

    if (isOpening) Object.assign(cell, { type: attributes.t, value: '' })
    else if (cell.value !== '')
      cells.push(cell.type === 's' ? (sharedStrings[Number(cell.value)] ?? '') : cell.value)
  }
  const ontext = (text: string): void => {
    if (cell.isInValue && !cell.isPhonetic) cell.value += text
  }

  new Parser({ onopentag: onTag, onclosetag: tag => onTag(tag), ontext }, { xmlMode: true }).end(sheet)
  return cells
}
