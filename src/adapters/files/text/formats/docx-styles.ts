/**
 * The styles and lists of a Word document (ECMA-376, part 1, 17.7 and 17.9).
 */
import { ListCounter, type ListLevel, levelOf } from './list-labels.ts'
import { type Element, prefixed, walk } from './markup.ts'
import { isTrue } from './office-xml.ts'
import type { Style } from './styles.ts'

/** The key of the style of paragraphs that name none. */
export const DEFAULT_STYLE = ''
/** In half points. A smaller shift only aligns the text. */
export const MIN_POSITION = 4

const SHIFTS: Record<string, number> = { superscript: 1, subscript: -1 }
const FORMATS: Record<string, string> = {
  ...{ lowerLetter: 'a', upperLetter: 'A', lowerRoman: 'i', upperRoman: 'I' },
  ...{ decimalZero: '01', bullet: '•', none: '' }
}

export interface WordStyle extends Style {
  list?: string
  level?: number
}

/** A `num` or an `abstractNum`. */
interface List {
  levels: ListLevel[]
  /** The key of the list whose levels and count this one shares. */
  base?: string
  /** The numbers at which levels start again when the list is first used. */
  restarts: Map<number, number>
  counter: ListCounter
}

export function stylesOf(xml: string): Map<string, WordStyle> {
  const styles = new Map<string, WordStyle>()
  let style: WordStyle = {}

  walk(xml, {
    onOpen(element) {
      const { name, parent } = element
      if (name === 'style') {
        style = {}
        styles.set(prefixed(element, 'styleId') ?? '', style)
        if (prefixed(element, 'type') === 'paragraph' && isTrue(prefixed(element, 'default')))
          styles.set(DEFAULT_STYLE, style)
      } else if (name === 'basedOn') style.parent = settingOf(element)
      else if (parent?.name === 'numPr' || (parent?.name === 'rPr' && parent.parent?.name === 'style'))
        Object.assign(style, styleOf(element))
    }
  })
  return styles
}

/** Returns the effect of one property of a run or a numbered paragraph. Excel's fonts have the same properties. */
export function styleOf(property: Element): WordStyle | undefined {
  const value = settingOf(property)

  switch (property.name) {
    case 'vanish':
      return { isHidden: isTrue(value ?? 'true') }
    case 'strike':
      return { isStruck: isTrue(value ?? 'true') }
    case 'dstrike':
      return isTrue(value ?? 'true') ? { isStruck: true } : undefined
    case 'vertAlign':
      return { shift: SHIFTS[value ?? ''] ?? 0 }
    case 'position':
      return Math.abs(Number(value)) >= MIN_POSITION ? { shift: Number(value) } : undefined
    case 'rFonts': {
      const font =
        prefixed(property, 'asciiTheme') ?? prefixed(property, 'ascii') ?? prefixed(property, 'hAnsi')
      return font === undefined ? undefined : { font }
    }
    case 'rFont':
    case 'name':
      return { font: value }
    case 'numId':
      return { list: value }
    case 'ilvl':
      return { level: levelOf(value) }
  }
  return undefined
}

export function settingOf(element: Element): string | undefined {
  return element.attributes.val ?? prefixed(element, 'val')
}

export class WordLists {
  /** By element name and id, and by the name of the list style that they define. */
  readonly #lists = new Map<string, List>()
  /** The level that each paragraph style has in its list. */
  readonly #styleLevels = new Map<string | undefined, number>()

  constructor(xml: string) {
    let list: List | undefined
    let level = 0

    walk(xml, {
      onOpen: element => {
        const { name, parent } = element
        const value = settingOf(element)

        if (name === 'num' || name === 'abstractNum') {
          list = { levels: [], restarts: new Map(), counter: new ListCounter() }
          this.#lists.set(`${name} ${prefixed(element, `${name}Id`)}`, list)
        }
        if (list === undefined) return

        if (name === 'lvl' || name === 'lvlOverride') level = levelOf(prefixed(element, 'ilvl'))
        if (name === 'lvl') list.levels[level] = { start: 0, repeatsLetter: true }
        else if (name === 'abstractNumId') list.base = `abstractNum ${value}`
        else if (name === 'numStyleLink') list.base = `style ${value}`
        else if (name === 'styleLink') this.#lists.set(`style ${value}`, list)
        else if (name === 'startOverride') list.restarts.set(level, Number(value))
        else if (name === 'pStyle') this.#styleLevels.set(value, level)
        else if (parent?.name !== 'Choice') Object.assign(list.levels[level] ?? {}, levelPropertyOf(element))
      }
    })
  }

  /** Counts a paragraph, and returns its label. */
  next({ list: id, level }: WordStyle, styleName: string | undefined): string {
    const list = this.#lists.get(`num ${id}`)
    const abstract = this.#lists.get(list?.base ?? '')
    const base = this.#lists.get(abstract?.base ?? '') ?? abstract
    if (list === undefined || base === undefined) return ''

    const at = level ?? this.#styleLevels.get(styleName) ?? 0
    const restart = list.restarts.get(at)
    if (restart !== undefined) base.counter.restart(at, restart)
    list.restarts.delete(at)

    return base.counter.next(Object.assign([], base.levels, list.levels), at)
  }
}

function levelPropertyOf(element: Element): ListLevel | undefined {
  const value = settingOf(element) ?? ''

  if (element.name === 'start') return { start: Number(value) }
  if (element.name === 'numFmt') return { format: FORMATS[value] ?? '1' }
  if (element.name === 'lvlText') return { label: value }
  if (element.name === 'lvlRestart') return { continues: value === '0' }
  return element.name === 'rFonts' ? { font: styleOf(element)?.font } : undefined
}
