/**
 * Extracts the text of an Excel workbook, sheet by sheet (ECMA-376, part 1, 18).
 */
import { parseDate } from 'numfmt'
import { MAX_TEXT_LENGTH, type Section, UnreadError } from '../extraction.ts'
import { styleOf } from './docx-styles.ts'
import { type Element, elementsNamed, prefixed, walk } from './markup.ts'
import { isSymbolFont, type Look, marked, withNotation } from './notation.ts'
import {
  builtInFormat,
  formattedText,
  numberSpellings,
  otherSpelling,
  type Spellings
} from './number-format.ts'
import { isTrue, Part } from './office-xml.ts'
import { Table } from './table.ts'
import { TextBuilder } from './text-builder.ts'

export const WORKSHEET = /^xl\/(?:work|chart)sheets\/[^/]+\.xml$/
const MAX_COLUMNS = 16_384
const MERGE = /mergeCell\s+ref=["']([A-Z]+)(\d+):([A-Z]+)(\d+)/g
/** A filter's column with a condition, or an advanced filter. */
const ACTIVE_FILTER = /filterColumn\b[^<>]*[^/<>]>\s*<\w|filterMode=["'](?:1|true)/
const MARGIN = /^(?:odd|even|first)(?:Header|Footer)$/
/** The codes in a header or footer: a font, a size, a colour, or one character. */
const MARGIN_CODE = /&(?:"[^"]*"|\d+|K[\dA-F+-]{6}|(.))/gi

interface Workbook {
  strings: CellText[]
  styles: CellStyle[]
  isFrom1904: boolean
}

interface CellStyle {
  code: string
  font?: Look
}

/** The font of a cell applies only to `plain`, the text before the first run with a font of its own. */
type CellText = string | { plain: string; rest: string }

export function* xlsxSections(main: Part, isPreview: boolean): Generator<Section> {
  const { archive } = main
  const xml = main.readOptional()
  const read = (type: string): string => main.companion(type).readOptional()
  const workbook: Workbook = {
    strings: sharedStrings(read('sharedStrings')),
    styles: cellStyles(read('styles')),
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

function sheetText(sheet: Part, workbook: Workbook, isPreview: boolean): string {
  const xml = sheet.read()
  const output = new TextBuilder()
  const table = isPreview ? new Table(output) : undefined
  const content = new CellReader()
  const hiddenColumns = new Uint8Array(MAX_COLUMNS + 1)
  const isCovered = coveredCellsOf(xml)
  let [row, column, hasHiddenRow] = [0, 0, false]

  const addCell = (text: string): void => {
    if (text === '') return

    // Many cells can refer to one long string.
    if (output.length > MAX_TEXT_LENGTH) sheet.archive.failure ??= new UnreadError('too-large')
    else output.add(text)
    output.endBlock('\t')
  }

  const checkFilter = (source: string): void => {
    if (hasHiddenRow && ACTIVE_FILTER.test(source)) sheet.archive.failure ??= new UnreadError('cut')
  }

  const onOpen = (element: Element): void => {
    const { name, attributes, parent } = element
    content.onOpen(element)

    if (name === 'c') {
      column = attributes.r === undefined ? column + 1 : columnOf(attributes.r)
      element.isHidden ||= hiddenColumns[column] === 1 || isCovered(row, column)
    } else if (name === 'row') {
      ;[row, column] = [Number(attributes.r ?? row + 1), 0]
      element.isHidden = isTrue(attributes.hidden)
      hasHiddenRow ||= element.isHidden
    } else if (name === 'col' && isTrue(attributes.hidden))
      hiddenColumns.fill(1, Number(attributes.min), Number(attributes.max) + 1)
    else if (name === 'v') element.isText = true
    else if (MARGIN.test(name)) {
      const { differentFirst, differentOddEven } = parent?.attributes ?? {}
      element.isText =
        name.startsWith('odd') || isTrue(name.startsWith('even') ? differentOddEven : differentFirst)
    } else if (name === 'customSheetViews' || name === 'extLst') element.isHidden = true
    else if (name === 'tablePart' && hasHiddenRow)
      checkFilter(sheet.related(prefixed(element, 'id'))?.read() ?? '')
    else sheet.addGraphic(element, output)
  }

  const onClose = (element: Element): void => {
    if (element.name === 'c') {
      const spellings = cellSpellings(element, content.take(), workbook)
      if (table === undefined) addCell(spellings.shown + otherSpelling(spellings))
      else table.addCell(column, spellings.shown)
    } else if (element.name === 'row') {
      table?.endRow()
      output.endBlock()
    } else if (element.name === 'sheetData') table?.end()
    else if (MARGIN.test(element.name)) output.addParagraph(marginText(textIn(content.take())))
  }

  walk(xml, { onOpen, onClose, onText: (text, element) => content.onText(text, element) })
  checkFilter(xml)
  return output.take()
}

/** Returns a test for the cells under a merged cell. It must be called in the order of the rows. */
function coveredCellsOf(xml: string): (row: number, column: number) => boolean {
  const merges = Array.from(xml.matchAll(MERGE), ([, left = '', top, right = '', bottom]) => ({
    ...{ left: columnOf(left), right: columnOf(right) },
    ...{ top: Number(top), bottom: Number(bottom) }
  })).sort((a, b) => b.top - a.top)
  const lastByColumn: Array<(typeof merges)[number] | undefined> = new Array(merges.length && MAX_COLUMNS + 1)

  return (row, column) => {
    for (let next = merges.at(-1); next && next.top <= row; merges.pop(), next = merges.at(-1))
      lastByColumn.fill(next, next.left, next.right + 1)

    const merge = lastByColumn[column]
    return merge !== undefined && row <= merge.bottom && (row > merge.top || column > merge.left)
  }
}

function cellSpellings({ attributes }: Element, content: CellText, workbook: Workbook): Spellings {
  const { t: type = 'n', s: style = '0' } = attributes
  const { code = 'General', font } = workbook.styles[Number(style)] ?? {}
  const value = textIn(content)
  if (value === '') return { shown: '', plain: '' }

  const number =
    type === 'd' ? parseDate(value.replace('T', ' ').replace('Z', ''))?.value : type === 'n' && Number(value)
  if (typeof number === 'number' && Number.isFinite(number)) {
    const pattern = type === 'd' && code === 'General' ? 'yyyy-mm-dd' : code
    const { shown, plain } = numberSpellings(number, pattern, type === 'n' && workbook.isFrom1904)
    return { shown: textIn(shown, font), plain: shown === plain ? textIn(shown, font) : plain }
  }

  let text = content
  if (type === 's') text = workbook.strings[Number(value)] ?? ''
  if (type === 'b') text = isTrue(value) ? 'TRUE' : 'FALSE'
  const shown = formattedText(textIn(text, font), code)
  return { shown, plain: shown }
}

function textIn(text: CellText, font?: Look): string {
  if (typeof text !== 'string') return textIn(text.plain, font) + text.rest
  return font === undefined || text === '' ? text : withNotation(marked(text, font))
}

/** Collects the text of a cell or of a shared string. */
class CellReader {
  readonly #rest = new TextBuilder()
  #plain = ''
  #hasOwnFont = false

  onOpen(element: Element): void {
    const { name, parent } = element
    element.isText = name === 't'
    if (name === 'rPh') element.isHidden = true
    if (name === 'rPr') this.#hasOwnFont = true
    if (parent?.name === 'rPr' && parent.parent) Object.assign(parent.parent, styleOf(element))
  }

  onText(text: string, element: Element): void {
    if (!element.isText || element.isHidden) return

    if (this.#hasOwnFont) this.#rest.add(unescaped(text), element)
    else this.#plain += text
  }

  take(): CellText {
    const plain = unescaped(this.#plain)
    const text = this.#hasOwnFont ? { plain, rest: this.#rest.take() } : plain
    ;[this.#plain, this.#hasOwnFont] = ['', false]
    return text
  }
}

function sharedStrings(xml: string): CellText[] {
  const strings: CellText[] = []
  const content = new CellReader()

  walk(xml, {
    onOpen: element => content.onOpen(element),
    onText: (text, element) => content.onText(text, element),
    onClose: ({ name }) => void (name === 'si' && strings.push(content.take()))
  })
  return strings
}

function cellStyles(xml: string): CellStyle[] {
  const codes = new Map<string | undefined, string | undefined>()
  const fonts: Look[] = []
  const styles: CellStyle[] = []

  walk(xml, {
    onOpen(element) {
      const {
        attributes: { numFmtId = '0', formatCode, fontId = '0' },
        parent
      } = element
      if (parent?.name === 'numFmts') codes.set(numFmtId, formatCode)
      if (parent?.name === 'fonts') fonts.push({})
      if (parent?.parent?.name === 'fonts') Object.assign(fonts.at(-1) ?? {}, styleOf(element))
      if (parent?.name !== 'cellXfs') return

      const font = fonts[Number(fontId)] ?? {}
      const isPlain = !font.shift && !font.isStruck && !isSymbolFont(font.font)
      styles.push({ code: codes.get(numFmtId) || builtInFormat(numFmtId), font: isPlain ? undefined : font })
    }
  })
  return styles
}

/** Returns the number, from 1, of the column in a reference such as `AB12`. */
function columnOf(reference: string): number {
  let column = 0
  for (let i = 0; reference.charCodeAt(i) >= 65; i++) column = 26 * column + (reference.charCodeAt(i) & 31)
  return column
}

function marginText(source: string): string {
  const withLooks = source.replace(
    /&&|&([SXY])(.*?)(?=&[LCR]|$|&\1)(?:&\1)?/gs,
    (whole, code?: string, text = '') =>
      code ? textIn(text, { isStruck: code === 'S', shift: { X: 1, Y: -1 }[code] }) : whole
  )

  return withLooks.replace(MARGIN_CODE, (_, code = 'B') => {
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
