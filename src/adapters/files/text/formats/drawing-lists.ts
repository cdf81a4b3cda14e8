/**
 * Numbers the paragraphs of slides and other shapes (ECMA-376, part 1, 21.1.2.4).
 */
import { ListCounter, type ListLevel, levelOf } from './list-labels.ts'
import type { Element } from './markup.ts'
import type { TextBuilder } from './text-builder.ts'

const FORMATS = { alphaLc: 'a', alphaUc: 'A', romanLc: 'i', romanUc: 'I' }
const PUNCTUATION = { ParenBoth: '(%)', ParenR: '%)', Plain: '%' }

/** The attributes of `buAutoNum`, or null for a paragraph that declares that it has no number. */
type Numbering = Record<string, string> | null

export class DrawingLists {
  /** By placeholder and level. */
  readonly #placeholders: Map<string, Numbering>
  /** The keys of the current shape's placeholder, in the order in which they are looked up. */
  #keys: string[] = []
  #shape: Array<Numbering | undefined> = []
  #counter = new ListCounter()
  #paragraph: { level: number; numbering?: Numbering } | undefined

  /** @param template - the lists of the layout or master behind this part */
  constructor(template?: DrawingLists) {
    this.#placeholders = new Map(template ? template.#placeholders : [])
  }

  onOpen({ name, attributes, parent, isHidden }: Element, output: TextBuilder): void {
    if (name === 'sp' || name === 'graphicFrame') this.#keys = []
    else if (name === 'ph') this.#keys = [`idx ${attributes.idx ?? 0}`, attributes.type ?? 'body']
    else if (name === 'bodyStyle') this.#keys = ['body']
    else if (name === 'otherStyle' || name === 'titleStyle') this.#keys = []
    else if (name === 'txBody') [this.#shape, this.#counter] = [[], new ListCounter()]
    else if (name === 'p' && parent?.name === 'txBody') this.#paragraph = { level: 0 }
    else if (name === 'pPr' && this.#paragraph) this.#paragraph.level = levelOf(attributes.lvl)
    else if (/^bu(?:AutoNum|Char|Blip|None)$/.test(name))
      this.#define(parent?.name ?? '', name === 'buAutoNum' ? attributes : null)
    else if (name === 't' && this.#paragraph && !isHidden) {
      // A paragraph without text has no number.
      output.label = this.#next(this.#paragraph.level, this.#paragraph.numbering)
      this.#paragraph = undefined
    }
  }

  #define(owner: string, numbering: Numbering): void {
    if (owner === 'pPr' && this.#paragraph) this.#paragraph.numbering = numbering
    if (!owner.startsWith('lvl')) return

    const level = levelOf(Number(owner.charAt(3)) - 1)
    this.#shape[level] = numbering
    if (this.#keys.length > 0) this.#placeholders.set(`${this.#keys[0]} ${level}`, numbering)
  }

  #next(level: number, own: Numbering | undefined): string {
    const inherited = this.#keys.map(key => this.#placeholders.get(`${key} ${level}`))
    const numbering = [own, this.#shape[level], ...inherited].find(each => each !== undefined)
    const levels: ListLevel[] = []
    if (numbering) levels[level] = listLevelOf(numbering, level)
    return this.#counter.nextInShape(levels, level)
  }
}

function listLevelOf({ type = '', startAt = '1' }: Record<string, string>, level: number): ListLevel {
  const [, format = '1'] = Object.entries(FORMATS).find(([name]) => type.startsWith(name)) ?? []
  const [, label = '%.'] = Object.entries(PUNCTUATION).find(([name]) => type.endsWith(name)) ?? []
  return { start: Number(startAt), format, repeatsLetter: true, label: label.replace('%', `%${level + 1}`) }
}
