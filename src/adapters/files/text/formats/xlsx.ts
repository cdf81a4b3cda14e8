/**
 * Extracts the text of an Excel workbook, sheet by sheet (ECMA-376, part 1, 18).
 */
import { MAX_TEXT_LENGTH, type Section, UnreadError } from '../extraction.ts'
import type { Archive } from './archive.ts'
import { type Element, elementsNamed, prefixed, walk } from './markup.ts'
import { builtInFormat, needsPlain, numberSpellings, type Spellings } from './number-format.ts'
import { isTrue, Part } from './office-xml.ts'
import { Table } from './table.ts'
import { TextBuilder } from './text-builder.ts'

export const WORKSHEET = /^xl\/(?:work|chart)sheets\/[^/]+\.xml$/
const MAX_COLUMNS = 16_384
/** The number format that hides a cell's value. */
const INVISIBLE = ';;;'
const MARGIN = /^(?:odd|even|first)(?:Header|Footer)$/
/** The codes in a header or footer: a font, a size, a colour, or one character. */
const MARGIN_CODE = /&(?:"[^"]*"|\d+|K[\dA-F+-]{6}|(.))/gi

interface Workbook {
  strings: string[]
  /** The number format of each cell style. */
  formats: string[]
  isFrom1904: boolean
}

export function* xlsxSections(archive: Archive, isPreview: boolean): Generator<Section> {
  const main = new Part(archive, 'xl/workbook.xml')
  const xml = archive.optional(main.name)
  const workbook: Workbook = {
    strings: sharedStrings(archive.optional('xl/sharedStrings.xml')),
    formats: numberFormats(archive.optional('xl/styles.xml')),
    isFrom1904: elementsNamed(xml, 'workbookPr').some(({ attributes }) => isTrue(attributes.date1904))
  }

  // Without the list of sheets, their cells are still readable.
  const sheets = elementsNamed(xml, 'sheet')
  if (xml === '' && archive.failure === undefined)
    for (const name of archive.names(WORKSHEET))
      yield { text: sheetText(new Part(archive, name), workbook, isPreview) }

  for (const sheet of sheets) {
    const { name = '', state = 'visible' } = sheet.attributes
    if (state !== 'visible') continue

    const part = main.related(prefixed(sheet, 'id'))
    if (part === undefined) archive.failure ??= new UnreadError('damaged')
    else yield { text: `${unescaped(name)}\n${sheetText(part, workbook, isPreview)}` }
  }
}

/** For a search, a row's cells are followed by the plain spellings of its formatted numbers. */
function sheetText(sheet: Part, workbook: Workbook, isPreview: boolean): string {
  const output = new TextBuilder()
  const table = isPreview ? new Table(output) : undefined
  const content = new TextBuilder()
  const hiddenColumns = new Uint8Array(MAX_COLUMNS + 1)
  const plainSpellings: string[] = []
  let column = 0

  const addCell = (text: string): void => {
    if (text === '') return

    // Many cells can refer to one long string.
    if (output.length > MAX_TEXT_LENGTH) sheet.archive.failure ??= new UnreadError('too-large')
    else output.add(text)
    output.endBlock('\t')
  }

  const onOpen = (element: Element): void => {
    const { name, attributes } = element
    applyStringRules(element)

    if (name === 'c') {
      column = attributes.r === undefined ? column + 1 : columnOf(attributes.r)
      element.isHidden ||= hiddenColumns[column] === 1
    } else if (name === 'row') {
      column = 0
      element.isHidden = isTrue(attributes.hidden)
    } else if (name === 'col' && isTrue(attributes.hidden))
      hiddenColumns.fill(1, Number(attributes.min), Number(attributes.max) + 1)
    else if (name === 'v' || MARGIN.test(name)) element.isText = true
    else if (name === 'customSheetViews' || name === 'extLst') element.isHidden = true
    else sheet.addGraphic(element, output)
  }

  const onClose = (element: Element): void => {
    if (element.name === 'c') {
      const spellings = cellSpellings(element, content.take(), workbook)
      if (table === undefined) addCell(spellings.shown)
      else table.addCell(column, spellings.shown)
      if (!isPreview && needsPlain(spellings)) plainSpellings.push(spellings.plain)
    } else if (element.name === 'row') {
      for (const plain of plainSpellings.splice(0)) addCell(plain)
      table?.endRow()
      output.endBlock()
    } else if (element.name === 'sheetData') table?.end()
    else if (MARGIN.test(element.name)) output.addParagraph(marginText(content.take()))
  }

  walk(sheet.read(), { onOpen, onClose, onText: (text, element) => addVisible(content, text, element) })
  return output.take()
}

function cellSpellings({ attributes }: Element, value: string, workbook: Workbook): Spellings {
  const { t: type = 'n', s: style = '0' } = attributes
  const code = workbook.formats[Number(style)] ?? 'General'
  if (value === '' || code === INVISIBLE) return { shown: '', plain: '' }

  if (type === 'n' && Number.isFinite(Number(value)))
    return numberSpellings(Number(value), code, workbook.isFrom1904)

  let text = unescaped(value)
  if (type === 's') text = workbook.strings[Number(value)] ?? ''
  if (type === 'b') text = isTrue(value) ? 'TRUE' : 'FALSE'
  return { shown: text, plain: text }
}

function sharedStrings(xml: string): string[] {
  const strings: string[] = []
  const content = new TextBuilder()

  walk(xml, {
    onOpen: applyStringRules,
    onText: (text, element) => addVisible(content, text, element),
    onClose: ({ name }) => void (name === 'si' && strings.push(unescaped(content.take())))
  })
  return strings
}

function applyStringRules(element: Element): void {
  const { name, attributes, parent } = element
  element.isText = name === 't'
  if (name === 'rPh') element.isHidden = true
  if (name === 'vertAlign' && parent?.parent) parent.parent.isRaised = attributes.val === 'superscript'
}

function addVisible(content: TextBuilder, text: string, { isText, isHidden, isRaised }: Element): void {
  if (isText && !isHidden) content.add(text, isRaised)
}

function numberFormats(styles: string): string[] {
  const codes = new Map<string | undefined, string | undefined>()
  const formats: string[] = []

  walk(styles, {
    onOpen({ attributes: { numFmtId = '0', formatCode }, parent }) {
      if (parent?.name === 'numFmts') codes.set(numFmtId, formatCode)
      if (parent?.name === 'cellXfs') formats.push(codes.get(numFmtId) || builtInFormat(numFmtId))
    }
  })
  return formats
}

/** Returns the number, from 1, of the column in a reference such as `AB12`. */
function columnOf(reference: string): number {
  let column = 0
  for (let i = 0; reference.charCodeAt(i) >= 65; i++) column = 26 * column + (reference.charCodeAt(i) & 31)
  return column
}

function marginText(source: string): string {
  return unescaped(source).replace(MARGIN_CODE, (_, code = 'B') => {
    if (code === '&') return code
    // The other codes start a section or insert a value, such as the page number.
    return 'BEHIOSUXY'.includes(code) ? '' : ' '
  })
}

/** Decodes the characters that are written as `_x000D_`. */
function unescaped(text: string): string {
  return text.replace(/_x([\dA-Fa-f]{4})_/g, (_, hex: string) =>
    String.fromCharCode(Number.parseInt(hex, 16))
  )
}
