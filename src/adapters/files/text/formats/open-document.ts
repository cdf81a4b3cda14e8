/**
 * Extracts the text of an OpenDocument text, spreadsheet or presentation (ODF 1.3, part 3).
 */
import { type Section, UnreadError } from '../extraction.ts'
import { type Archive, resolveName } from './archive.ts'
import { ancestor, type Dialect, type Element, markupText, prefixed } from './markup.ts'
import { checkBox, type Look, UNREAD_FORMULA } from './notation.ts'
import { lacksSign, otherSpelling, plainNumber } from './number-format.ts'
import { fontOf, OpenDocumentLists } from './open-document-lists.ts'
import { inheritedStyle, type Style } from './styles.ts'
import { joinDistinct, type TextBuilder } from './text-builder.ts'

const HIDDEN = new Set(
  `tracked-changes ruby-text annotation notes binary-data scripts script desc help-message error-message
  handout-master page-number page-count sheet-name`.split(/\s+/)
)
const SEPARATORS = new Map<string, '\n' | '\t'>([
  ['p', '\n'],
  ['h', '\n'],
  ['table-row', '\n'],
  ['table-cell', '\t']
])
const CHARACTERS = new Map([
  ['s', ' '],
  ['tab', '\t'],
  ['line-break', '\n']
])
/** The form controls whose value or label is visible. */
const CONTROLS = /^(?:text|textarea|formatted-text|number|date|time|combobox|button|fixed-text)$/
/** The texts that a presentation declares once for several slides. */
const DECLARATIONS = ['header', 'footer', 'date-time']
/** The family of the style that an element names. */
const FAMILIES = new Map([
  ['p', 'paragraph'],
  ['h', 'paragraph'],
  ['span', 'text'],
  ['a', 'text'],
  ['table', 'table'],
  ['table-cell', 'table-cell'],
  ['custom-shape', 'graphic'],
  ['page', 'drawing-page']
])
const HIDING_ATTRIBUTE =
  /:(?:display=(?:none|false)|visibility=(?:collapse|filter)|(?:is-hidden|placeholder)=true)$/
const MAX_COLUMNS = 16_384
/** In percent of the font size. A smaller shift only aligns the text. */
const MIN_POSITION = 10

interface OpenStyle extends Style {
  master?: string
  showsMaster?: boolean
  list?: string
}

export function* openDocumentSections(archive: Archive, isPreview: boolean): Generator<Section> {
  const isEncrypted = /encryption-data|encrypted-package/.test(archive.optional('META-INF/manifest.xml'))
  if (isEncrypted) throw new UnreadError('encrypted')

  const reader = new OpenDocumentReader(archive, isPreview)
  markupText(archive.optional('styles.xml'), reader)
  const text = markupText(archive.required('content.xml'), reader)

  if (reader.slides.length > 0) yield* reader.slides.map((text, i) => ({ page: i + 1, text }))
  else yield { text: joinDistinct([text, ...reader.notes, ...reader.margins()]) }
}

/** Reads the styles and master pages, and then the content that uses them. */
class OpenDocumentReader implements Dialect {
  readonly isPreview: boolean
  readonly slides: string[] = []
  /** The footnotes and endnotes, which would otherwise interrupt their sentences. */
  readonly notes: string[] = []
  /** Undefined inside an embedded object, whose own objects are not read. */
  readonly #archive: Archive | undefined
  /** By family and name. */
  readonly #styles = new Map<string, OpenStyle>()
  /** The texts of master pages and declarations, by element and name. */
  readonly #templates = new Map<string, string>()
  /** The master pages that sheets and paragraphs use, and the one that follows each. */
  readonly #usedMasters = new Set<string | undefined>()
  readonly #nextMasters = new Map<string | undefined, string | undefined>()
  readonly #lists = new OpenDocumentLists()
  /** The text of each check box, by its id. */
  readonly #boxes = new Map<string | undefined, string>()
  readonly #columnStyles: Array<string | undefined> = new Array(MAX_COLUMNS)
  readonly #hiddenColumns = new Uint8Array(MAX_COLUMNS)
  #style: OpenStyle = {}
  #column = 0
  #lastParagraph: Element | undefined

  constructor(archive?: Archive, isPreview = false) {
    this.isPreview = isPreview
    this.#archive = archive
  }

  /** Returns the headers and footers. */
  margins(): string[] {
    const used = this.#usedMasters
    if (used.size === 0 || used.has(undefined))
      used.add(this.#nextMasters.has('Standard') ? 'Standard' : this.#nextMasters.keys().next().value)
    for (const name of used) used.add(this.#nextMasters.get(name))

    return [...used].map(name => this.#templates.get(`master-page ${name}`) ?? '')
  }

  separatorOf(name: string): '\n' | '\t' | undefined {
    return SEPARATORS.get(name)
  }

  onOpen(element: Element, output: TextBuilder): void {
    const { name, parent } = element
    if (name === 'style' || parent?.name === 'style') this.#define(element)

    const style = this.#styleOf(element)
    element.isHidden ||= style.isHidden === true || isHidden(element)
    applyLook(element, style)
    element.isText ||= name === 'p' || name === 'h' || name.endsWith('-decl')
    if (name === 'hidden-paragraph' && element.isHidden)
      (ancestor(element, 'p', 'h') ?? element).isHidden = true

    if (name.includes('table') && ancestor(element, 'spreadsheet')) this.#onSheetElement(element, output)
    this.#noteMissingText(element)
    if (element.isHidden) return

    // The first paragraph has the default master page, unless it names one.
    const isBlock = name === 'p' || name === 'h' || name === 'table'
    if (
      isBlock &&
      (style.master ||
        (this.#usedMasters.size === 0 && ancestor(element, 'body') && !ancestor(element, 'frame')))
    )
      this.#usedMasters.add(style.master || undefined)

    this.#lists.onOpen(element, output, style.list === undefined || style.list === 'Outline')
    this.#addCheckBox(element, output)
    output.add(CHARACTERS.get(name) ?? '')
    if (name === 'object') this.#addObject(element, output)
    if (parent?.name === 'form' && CONTROLS.test(name))
      output.addParagraph(prefixed(element, 'label') ?? prefixed(element, 'current-value'))
    if (name === 'option' && prefixed(element, 'current-selected') === 'true')
      output.addParagraph(prefixed(element, 'label'))
  }

  onClose(element: Element, output: TextBuilder): void {
    const { name } = element

    if (name === 'master-page' || /^(?:header|footer|date-time)-decl$/.test(name))
      this.#templates.set(`${name} ${prefixed(element, 'name')}`, output.take())
    else if (name === 'page') this.slides.push(this.#slideText(element, output.take()))
    else if (name === 'table-cell') this.#onCellEnd(element, output)
    else if (name === 'note-body') {
      this.notes.push(output.cut(element.start).trim())
      output.endBlock('')
    } else if (name === 'p' || name === 'h') {
      if (output.length > element.start) this.#lists.onParagraphWithText(element)
      this.#lastParagraph = element
      output.label = ''
    }

    if (name === 'master-page')
      this.#nextMasters.set(prefixed(element, 'name'), prefixed(element, 'next-style-name'))
  }

  /** A filter hides rows only for now, and only a word processor can tell whether a condition hides a section. */
  #noteMissingText(element: Element): void {
    const isFiltered = element.name === 'table-row' && prefixed(element, 'visibility') === 'filter'
    const isUndecided =
      element.name === 'section' &&
      prefixed(element, 'display') === 'condition' &&
      prefixed(element, 'is-hidden') === undefined
    if (!(isFiltered || isUndecided) || element.parent?.isHidden) return

    element.isHidden = true
    if (this.#archive) this.#archive.failure ??= new UnreadError('cut')
  }

  #addCheckBox(element: Element, output: TextBuilder): void {
    const { name, parent = element } = element
    const attribute = (key: string): string | undefined => prefixed(element, key)

    if (name === 'checkbox' || name === 'radio') {
      const isTicked = attribute('current-state') === 'checked' || attribute('current-selected') === 'true'
      this.#boxes.set(attribute('id'), `${checkBox(isTicked)} ${attribute('label') ?? ''}`)
    } else if (name === 'control') output.add(this.#boxes.get(attribute('control')) ?? '')
    else if (name === 'fieldmark' && attribute('type')?.endsWith('FORMCHECKBOX')) output.add(checkBox(false))
    else if (
      parent.name === 'fieldmark' &&
      attribute('name') === 'Checkbox_Checked' &&
      attribute('value') === 'true'
    )
      output.add(output.cut(parent.start).replace(checkBox(false), checkBox(true)))
  }

  #define(element: Element): void {
    if (element.name === 'style') {
      const family = prefixed(element, 'family')
      const parent = prefixed(element, 'parent-style-name')
      const list = prefixed(element, 'list-style-name')
      this.#style = { parent: parent && `${family} ${parent}`, master: prefixed(element, 'master-page-name') }
      if (list !== undefined) this.#style.list = list
      this.#styles.set(`${family} ${prefixed(element, 'name')}`, this.#style)
      return
    }

    const display = prefixed(element, 'display') ?? prefixed(element, 'visibility')
    const position = prefixed(element, 'text-position')
    const line = prefixed(element, 'text-line-through-style') ?? prefixed(element, 'text-line-through-type')
    const font = fontOf(element)
    if (display !== undefined) this.#style.isHidden = display !== 'true' && display !== 'visible'
    if (position !== undefined) this.#style.shift = shiftOf(position)
    if (line !== undefined) this.#style.isStruck = line !== 'none'
    if (font !== undefined) this.#style.font = font
    if (prefixed(element, 'background-objects-visible') === 'false') this.#style.showsMaster = false
  }

  #styleOf(element: Element): OpenStyle {
    const family = FAMILIES.get(element.name)
    const name = family && prefixed(element, 'style-name')
    return name ? inheritedStyle(this.#styles, `${family} ${name}`) : {}
  }

  /** Names sheets, and hides the cells of hidden columns. */
  #onSheetElement(element: Element, output: TextBuilder): void {
    const { name } = element
    const start = this.#column
    this.#column += Number(prefixed(element, 'number-columns-repeated') ?? 1)

    if (name === 'table-column') {
      this.#hiddenColumns.fill(Number(element.isHidden), start, this.#column)
      this.#columnStyles.fill(prefixed(element, 'default-cell-style-name'), start, this.#column)
    } else if (name.endsWith('table-cell')) {
      element.isHidden ||= this.#hiddenColumns[start] === 1
      if (prefixed(element, 'style-name') === undefined)
        applyLook(element, inheritedStyle(this.#styles, `table-cell ${this.#columnStyles[start]}`))
    } else this.#column = name === 'table' || name === 'table-row' ? 0 : start

    if (name !== 'table' || element.isHidden) return

    this.#hiddenColumns.fill(0)
    output.addParagraph(prefixed(element, 'name'))
  }

  /** A cell contains its formatted text, and has the plain value as an attribute. */
  #onCellEnd(cell: Element, output: TextBuilder): void {
    if (cell.isHidden || !ancestor(cell, 'spreadsheet')) return

    // A format that hides the value leaves an empty paragraph.
    if (this.#lastParagraph?.parent !== cell) output.addParagraph(bareValue(cell))

    const value = prefixed(cell, 'value')
    if (Number(value) < 0 && lacksSign(Number(value), output.since(cell.start)))
      output.addParagraph(`-${output.cut(cell.start).trim()}`)
    if (this.isPreview) return

    const shown = output.since(cell.start).trim()
    const number = value !== undefined && /\d/.test(shown) ? plainNumber(Number(value)) : undefined
    const plain = number ?? prefixed(cell, 'date-value')?.slice(0, 10)
    if (plain !== undefined) output.add(otherSpelling({ shown, plain }))
  }

  #slideText(slide: Element, text: string): string {
    if (slide.isHidden) return ''

    const keys = DECLARATIONS.map(kind => `${kind}-decl ${prefixed(slide, `use-${kind}-name`)}`)
    if (this.#styleOf(slide).showsMaster !== false)
      keys.push(`master-page ${prefixed(slide, 'master-page-name')}`)
    return joinDistinct([text, ...keys.map(key => this.#templates.get(key) ?? '')])
  }

  /** Adds an embedded chart or formula. Other objects may contain more than their frame shows. */
  #addObject(object: Element, output: TextBuilder): void {
    const xml = this.#archive?.optional(resolveName('', `${prefixed(object, 'href')}/content.xml`)) ?? ''

    if (/<\w+:chart[\s>]/.test(xml)) output.addParagraph(markupText(xml, new OpenDocumentReader()))
    else if (/<(?:\w+:)?math[\s>]/.test(xml))
      output.addWord(markupText(xml, new OpenDocumentReader()) || UNREAD_FORMULA)
  }
}

function shiftOf(position: string): number {
  const percent = position.startsWith('su')
    ? position.startsWith('super')
      ? 33
      : -33
    : Number.parseFloat(position)
  return Math.abs(percent) >= MIN_POSITION ? percent : 0
}

/** A note or a frame does not take the look of the text that anchors it. */
function applyLook(element: Element, style: Look): void {
  const outer: Look = element.name === 'note-body' || element.name === 'frame' ? {} : element

  element.shift = element.name === 'note-citation' ? 1 : (style.shift ?? outer.shift)
  element.isStruck = style.isStruck ?? outer.isStruck
  element.font = style.font ?? outer.font
}

/** Returns the value of a cell that has no paragraph, as a spreadsheet shows it without a format. */
function bareValue(cell: Element): string {
  const type = prefixed(cell, 'value-type')
  const value = prefixed(cell, 'value')
  if (value === undefined) return prefixed(cell, `${type}-value`) ?? ''
  return type === 'percentage' ? `${plainNumber(100 * Number(value))}%` : plainNumber(Number(value))
}

function isHidden(element: Element): boolean {
  const { name, attributes } = element
  if (HIDDEN.has(name) || (name === 'number' && element.parent?.name !== 'form')) return true

  // A merged cell covers its neighbours' text, but not the shapes that are anchored there.
  if (name === 'p' && element.parent?.name === 'covered-table-cell') return true

  // A shape's title is alternative text, unlike a chart's title and the field of that name.
  if (name === 'title') return !/^(?:chart|axis|p|h|span)$/.test(element.parent?.name ?? '')

  const role = prefixed(element, 'class')
  const isPrompt = role !== undefined && role !== 'footer' && ancestor(element, 'master-page')
  const isChartValue = name === 'table-cell' && prefixed(element, 'value') && ancestor(element, 'chart')
  if (isPrompt || isChartValue) return true

  return Object.entries(attributes).some(([key, value]) => HIDING_ATTRIBUTE.test(`${key}=${value}`))
}
