/**
 * Extracts the text of an OpenDocument text, spreadsheet or presentation (ODF 1.3, part 3).
 */
import { type Section, UnreadError } from '../extraction.ts'
import { type Archive, resolveName } from './archive.ts'
import { ancestor, type Dialect, type Element, markupText, prefixed } from './markup.ts'
import { needsPlain, plainNumber } from './number-format.ts'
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
const CONTROLS =
  /^(?:text|textarea|formatted-text|number|date|time|combobox|button|checkbox|radio|fixed-text)$/
/** The texts that a presentation declares once for several slides. */
const DECLARATIONS = ['header', 'footer', 'date-time']
/** The family of the style that an element names. */
const FAMILIES = new Map([
  ['p', 'paragraph'],
  ['h', 'paragraph'],
  ['span', 'text'],
  ['a', 'text'],
  ['table', 'table'],
  ['page', 'drawing-page']
])
const HIDING_ATTRIBUTE =
  /:(?:display=(?:none|false)|visibility=(?:collapse|filter)|(?:is-hidden|placeholder)=true)$/
const MAX_COLUMNS = 16_384

interface OpenStyle extends Style {
  master?: string
  showsMaster?: boolean
}

export function* openDocumentSections(archive: Archive, isPreview: boolean): Generator<Section> {
  const isEncrypted = /encryption-data|encrypted-package/.test(archive.optional('META-INF/manifest.xml'))
  if (isEncrypted) throw new UnreadError('encrypted')

  const reader = new OpenDocumentReader(archive, isPreview)
  markupText(archive.optional('styles.xml'), reader)
  const text = markupText(archive.required('content.xml'), reader)

  if (reader.slides.length > 0) yield* reader.slides.map((text, i) => ({ page: i + 1, text }))
  else yield { text: joinDistinct([text, ...reader.margins()]) }
}

/** Reads the styles and master pages, and then the content that uses them. */
class OpenDocumentReader implements Dialect {
  readonly isPreview: boolean
  readonly slides: string[] = []
  /** Undefined inside an embedded object, whose own objects are not read. */
  readonly #archive: Archive | undefined
  /** By family and name. */
  readonly #styles = new Map<string, OpenStyle>()
  /** The texts of master pages and declarations, by element and name. */
  readonly #templates = new Map<string, string>()
  readonly #sheetMasters = new Set<string>()
  readonly #hiddenColumns = new Uint8Array(MAX_COLUMNS)
  readonly #plainSpellings: string[] = []
  #style: OpenStyle = {}
  #column = 0

  constructor(archive?: Archive, isPreview = false) {
    this.isPreview = isPreview
    this.#archive = archive
  }

  /** Returns the headers and footers. */
  margins(): string[] {
    const keys = this.#sheetMasters.size > 0 ? this.#sheetMasters : this.#templates.keys()
    return [...keys].map(key => this.#templates.get(key) ?? '')
  }

  separatorOf(name: string): '\n' | '\t' | undefined {
    return SEPARATORS.get(name)
  }

  onOpen(element: Element, output: TextBuilder): void {
    const { name, parent } = element
    if (name === 'style' || parent?.name === 'style') this.#define(element)

    const style = this.#styleOf(element)
    element.isHidden ||= style.isHidden === true || isHidden(element)
    element.isRaised = style.isRaised ?? (name === 'note-citation' || (element.isRaised && name !== 'p'))
    element.isText ||= name === 'p' || name === 'h' || name.endsWith('-decl')
    if (name === 'hidden-paragraph' && element.isHidden)
      (ancestor(element, 'p', 'h') ?? element).isHidden = true

    if (name.includes('table') && ancestor(element, 'spreadsheet'))
      this.#onSheetElement(element, style, output)
    if (element.isHidden) return

    output.add(CHARACTERS.get(name) ?? '')
    if (name === 'object') output.addParagraph(this.#objectText(element))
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
    else if (name === 'table-cell' && !this.isPreview) this.#onCellEnd(element, output)
    else if (name === 'table-row') output.add(this.#plainSpellings.splice(0).join('\t'))
  }

  #define(element: Element): void {
    if (element.name === 'style') {
      const family = prefixed(element, 'family')
      const parent = prefixed(element, 'parent-style-name')
      this.#style = { parent: parent && `${family} ${parent}`, master: prefixed(element, 'master-page-name') }
      this.#styles.set(`${family} ${prefixed(element, 'name')}`, this.#style)
      return
    }

    const display = prefixed(element, 'display') ?? prefixed(element, 'visibility')
    const position = prefixed(element, 'text-position')
    if (display !== undefined) this.#style.isHidden = display !== 'true' && display !== 'visible'
    if (position !== undefined)
      this.#style.isRaised = position.startsWith('super') || Number.parseFloat(position) > 0
    if (prefixed(element, 'background-objects-visible') === 'false') this.#style.showsMaster = false
  }

  #styleOf(element: Element): OpenStyle {
    const family = FAMILIES.get(element.name)
    const name = family && prefixed(element, 'style-name')
    return name ? inheritedStyle(this.#styles, `${family} ${name}`) : {}
  }

  /** Names sheets, and hides the cells of hidden columns. */
  #onSheetElement(element: Element, style: OpenStyle, output: TextBuilder): void {
    const { name } = element
    const start = this.#column
    this.#column += Number(prefixed(element, 'number-columns-repeated') ?? 1)

    if (name === 'table-column') this.#hiddenColumns.fill(Number(element.isHidden), start, this.#column)
    else if (name.endsWith('table-cell')) element.isHidden ||= this.#hiddenColumns[start] === 1
    else this.#column = name === 'table' || name === 'table-row' ? 0 : start

    if (name !== 'table' || element.isHidden) return

    this.#hiddenColumns.fill(0)
    this.#sheetMasters.add(`master-page ${style.master}`)
    output.addParagraph(prefixed(element, 'name'))
  }

  /** A cell contains its formatted text, and has the plain value as an attribute. */
  #onCellEnd(cell: Element, output: TextBuilder): void {
    const value = prefixed(cell, 'value')
    const plain =
      value === undefined ? prefixed(cell, 'date-value')?.slice(0, 10) : plainNumber(Number(value))
    if (plain === undefined || cell.isHidden || !ancestor(cell, 'spreadsheet')) return

    if (needsPlain({ shown: output.since(cell.start).trim(), plain })) this.#plainSpellings.push(plain)
  }

  #slideText(slide: Element, text: string): string {
    if (slide.isHidden) return ''

    const keys = DECLARATIONS.map(kind => `${kind}-decl ${prefixed(slide, `use-${kind}-name`)}`)
    if (this.#styleOf(slide).showsMaster !== false)
      keys.push(`master-page ${prefixed(slide, 'master-page-name')}`)
    return joinDistinct([text, ...keys.map(key => this.#templates.get(key) ?? '')])
  }

  /** Returns the text of an embedded chart. Other objects may contain more than their frame shows. */
  #objectText(object: Element): string {
    const xml = this.#archive?.optional(resolveName('', `${prefixed(object, 'href')}/content.xml`)) ?? ''
    return /<\w+:chart[\s>]/.test(xml) ? markupText(xml, new OpenDocumentReader()) : ''
  }
}

function isHidden(element: Element): boolean {
  const { name, attributes } = element
  if (HIDDEN.has(name)) return true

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
