/**
 * Numbers the list items and headings of an OpenDocument file (ODF 1.3, part 3, 5.3 and 16.30).
 */
import { ListCounter, type ListLevel, levelOf } from './list-labels.ts'
import { ancestor, type Element, prefixed } from './markup.ts'
import type { TextBuilder } from './text-builder.ts'

/** The key of the style of headings. A list style cannot have an empty name. */
const OUTLINE = ''

interface List {
  style: string | undefined
  counter: ListCounter
  level: number
}

export class OpenDocumentLists {
  readonly #styles = new Map<string | undefined, ListLevel[]>()
  readonly #open = new WeakMap<Element, List>()
  /** The counters of earlier lists, by id and by style. */
  readonly #earlier = new Map<string, ListCounter>()
  readonly #headings = new ListCounter()
  /** The items whose first paragraph or list has been read. */
  readonly #started = new WeakSet<Element>()
  /** Slides number the consecutive lists of a shape as one. */
  readonly #shapes = new WeakMap<Element, ListCounter>()
  #levels: ListLevel[] = []
  #level: ListLevel = {}

  /** @param isOutline - whether a heading's style leaves its number to the outline */
  onOpen(element: Element, output: TextBuilder, isOutline: boolean): void {
    const { name, parent = element } = element
    const attribute = (key: string): string | undefined => prefixed(element, key)

    if (name === 'list-style' || name === 'outline-style') {
      this.#levels = []
      this.#styles.set(name === 'list-style' ? attribute('name') : OUTLINE, this.#levels)
    } else if (/^(?:list|outline)-level-style/.test(name)) this.#defineLevel(element)
    else if (name === 'text-properties' && parent.name === 'list-level-style-bullet')
      this.#level.font = fontOf(element)
    else if (name === 'list') this.#open.set(element, this.#listOf(element))
    else if (
      name === 'h' &&
      isOutline &&
      !ancestor(element, 'list') &&
      attribute('is-list-header') !== 'true'
    ) {
      const level = levelOf(Number(attribute('outline-level') ?? 1) - 1)
      output.label = this.#next(element, { style: OUTLINE, counter: this.#headings, level }).trimStart()
    } else if (parent.name === 'list-item' && !this.#started.has(parent)) {
      // The label belongs to an item's first paragraph. An item that starts with another list has none.
      const list = this.#open.get(parent.parent ?? parent)
      if (list !== undefined && name !== 'soft-page-break') output.label = this.#next(parent, list)
    }

    if (parent.name === 'list-item' && name !== 'soft-page-break') this.#started.add(parent)
  }

  /** Text between two lists of a shape ends the first. */
  onParagraphWithText({ parent }: Element): void {
    if (parent !== undefined) this.#shapes.delete(parent)
  }

  #defineLevel(element: Element): void {
    const attribute = (key: string): string | undefined => prefixed(element, key)
    const level = levelOf(Number(attribute('level')) - 1)
    const shown = Math.min(levelOf(Number(attribute('display-levels') ?? 1) - 1), level)
    const numbers = Array.from({ length: shown + 1 }, (_, i) => `%${level - shown + i + 1}`).join('.')
    const format = attribute('num-format')?.replace(/,.*/, '') ?? '•'

    this.#level = this.#levels[level] = {
      format,
      start: Number(attribute('start-value') ?? 1),
      repeatsLetter: attribute('num-letter-sync') === 'true',
      label:
        attribute('bullet-char') ??
        attribute('num-list-format')?.replace(/(%\d+)%/g, '$1') ??
        `${attribute('num-prefix') ?? ''}${format ? numbers : ''}${attribute('num-suffix') ?? ''}`
    }
  }

  #listOf(element: Element): List {
    const outer = this.#open.get(element.parent?.parent ?? element)
    const style = prefixed(element, 'style-name') ?? outer?.style
    if (outer !== undefined) return { style, counter: outer.counter, level: levelOf(outer.level + 1) }

    if (element.parent && ancestor(element, 'page'))
      return {
        style,
        counter: this.#shapes.getOrInsertComputed(element.parent, () => new ListCounter()),
        level: 0
      }

    const isContinued = prefixed(element, 'continue-numbering') === 'true'
    const counter =
      this.#earlier.get(`id ${prefixed(element, 'continue-list')}`) ??
      (isContinued ? this.#earlier.get(`style ${style}`) : undefined) ??
      new ListCounter()

    this.#earlier.set(`id ${prefixed(element, 'id') ?? ''}`, counter).set(`style ${style}`, counter)
    return { style, counter, level: 0 }
  }

  #next(item: Element, { style, counter, level }: List): string {
    const levels = this.#styles.get(style) ?? []
    const start = prefixed(item, 'start-value')
    if (start !== undefined) counter.restart(level, Number(start))

    return ancestor(item, 'page') ? counter.nextInShape(levels, level) : counter.next(levels, level)
  }
}

/** Returns the font of some text properties. A number tells apart several declarations of one font. */
export function fontOf(properties: Element): string | undefined {
  const family = prefixed(properties, 'font-family')?.replaceAll("'", '')
  return family ?? prefixed(properties, 'font-name')?.replace(/(?<=[a-z]| \d)\d+$/, '')
}
