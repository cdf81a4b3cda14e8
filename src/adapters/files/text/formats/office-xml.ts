/**
 * What Word, PowerPoint and Excel files have in common: relationships, paragraphs of runs, shapes, diagrams and
 * charts (ECMA-376).
 */
import { type Archive, resolveName } from './archive.ts'
import { DrawingLists } from './drawing-lists.ts'
import { ancestor, type Dialect, type Element, elementsNamed, markupText, prefixed, walk } from './markup.ts'
import { objectText } from './notation.ts'
import { numberSpellings } from './number-format.ts'
import { joinDistinct, type TextBuilder } from './text-builder.ts'

/** Deleted and moved text, former formatting, second versions of the same content, and phonetic guides. */
const HIDDEN = new Set(['del', 'moveFrom', 'pPrChange', 'sectPrChange', 'Fallback', 'rPh', 'rt'])
/** In thousandths of a percent of the font size. A smaller shift only aligns the text. */
const MIN_BASELINE = 10_000
const SEPARATORS = new Map<string, '\n' | '\t'>([
  ['p', '\n'],
  ['tr', '\n'],
  ['tc', '\t']
])
const CHARACTERS = new Map([
  ['br', '\n'],
  ['cr', '\n'],
  ['tab', '\t'],
  ['ptab', '\t'],
  ['noBreakHyphen', '-'],
  ['footnoteReference', ' '],
  ['endnoteReference', ' ']
])
/** The longest chain has a presentation, a slide, a layout, a master, a chart and its shapes. The limit ends circular ones. */
const MAX_DEPTH = 6

/** One file of a package. */
export class Part {
  readonly archive: Archive
  readonly name: string
  readonly #depth: number
  #markup: string | undefined
  /** By id, and by the last segment of their type. */
  #relationships: Map<string | undefined, Record<string, string>> | undefined

  constructor(archive: Archive, name: string, depth = 0) {
    this.archive = archive
    this.name = name
    this.#depth = depth
  }

  get exists(): boolean {
    return this.archive.has(this.name)
  }

  read(): string {
    this.#markup ??= this.archive.required(this.name)
    return this.#markup
  }

  /** Returns '' if the part does not exist. */
  readOptional(): string {
    return this.#markup ?? this.archive.optional(this.name)
  }

  /** Returns the part that a relationship of this id or type points to. */
  related(idOrType: string | undefined): Part | undefined {
    if (idOrType === undefined || this.#depth === MAX_DEPTH) return undefined

    this.#relationships ??= new Map(
      elementsNamed(
        this.archive.optional(this.name.replace(/[^/]*$/, '_rels/$&.rels')),
        'Relationship'
      ).flatMap(({ attributes }) => [
        [attributes.Type?.split('/').at(-1), attributes],
        [attributes.Id, attributes]
      ])
    )

    const { Target, TargetMode } = this.#relationships.get(idOrType) ?? {}
    if (Target === undefined || TargetMode === 'External') return undefined
    return new Part(this.archive, resolveName(this.name, Target), this.#depth + 1)
  }

  /** Returns the styles, notes or the like. Without a relationship of this type, the part is named after it. */
  companion(type: string): Part {
    return this.related(type) ?? new Part(this.archive, resolveName(this.name, `${type}.xml`), this.#depth)
  }

  /** @param rules - the rules of one format, which apply after the common ones */
  text(rules: Partial<Dialect> = {}, lists = new DrawingLists()): string {
    return markupText(this.read(), {
      ...rules,
      separatorOf: name => SEPARATORS.get(name),
      onOpen: (element, output) => {
        applyCommonRules(element, output)
        if (!element.isHidden) this.addGraphic(element, output)
        rules.onOpen?.(element, output)
        lists.onOpen(element, output)
      }
    })
  }

  /** Adds the text of the diagram, chart or drawing that an element refers to, if any. */
  addGraphic(element: Element, output: TextBuilder): void {
    const { name } = element
    if (name !== 'relIds' && name !== 'chart' && name !== 'drawing' && name !== 'userShapes') return

    const part = this.related(prefixed(element, name === 'relIds' ? 'dm' : 'id'))
    if (part === undefined) return

    const labels = name === 'chart' ? chartLabels(part.read()) : []
    output.addParagraph(joinDistinct([part.text(), ...labels]))
  }
}

export function isTrue(value: string | undefined): boolean {
  return value === '1' || value === 'true' || value === 'on'
}

function applyCommonRules(element: Element, output: TextBuilder): void {
  const { name, attributes, parent = element } = element
  element.isText = name === 't'
  if (HIDDEN.has(name)) element.isHidden = true

  // These elements describe a shape, a run or a formula that contains them.
  if (name === 'docPr' && isTrue(attributes.hidden)) parent.isHidden = true
  if (name === 'cNvPr' && isTrue(attributes.hidden)) {
    const shape = parent.name.startsWith('nv') ? parent.parent : parent
    if (shape !== undefined) shape.isHidden = true
  }
  if (name === 'rPr') applyDrawingLook(parent, attributes)
  else if (parent.name === 'rPr' && parent.parent && attributes.typeface !== undefined) {
    if (name === 'latin') parent.parent.font = attributes.typeface
    if (name === 'sym') parent.parent.privateFont = attributes.typeface
  } else if (name === 't') element.privateFont = parent.privateFont
  if (element.isHidden) return

  const isTabStop = parent.name === 'tabs' || parent.name === 'tabLst'
  if (!isTabStop) output.add(CHARACTERS.get(name) ?? '')
  if (name === 'OLEObject' || name === 'oleObj')
    output.add(objectText(attributes.ProgID ?? attributes.progId))
}

function applyDrawingLook(run: Element, { baseline = '', strike }: Record<string, string>): void {
  const shift = Number.parseFloat(baseline) * (baseline.endsWith('%') ? 1_000 : 1)
  if (Math.abs(shift) >= MIN_BASELINE) run.shift = shift
  if (strike !== undefined) run.isStruck = strike !== 'noStrike'
}

/** Returns the names of a chart's series and categories, and the titles that it takes from cells. */
function chartLabels(xml: string): string[] {
  const labels: string[] = []
  let value = ''
  let code = 'General'

  walk(xml, {
    onOpen(element) {
      if (element.name.startsWith('filtered')) element.isHidden = true
      if (element.name === 'numCache') code = 'General'
      value = ''
    },
    onText(text) {
      value += text
    },
    onClose(element) {
      if (element.name === 'formatCode') code = value

      const isValue = element.name === 'v' || (element.name === 'pt' && element.parent?.name === 'lvl')
      if (isValue && !element.isHidden && ancestor(element, 'tx', 'cat', 'strDim', 'datalabelsRange'))
        labels.push(ancestor(element, 'numCache') ? numberSpellings(Number(value), code).shown : value.trim())
      value = ''
    }
  })
  return labels
}
