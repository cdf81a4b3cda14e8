/**
 * Extracts the text of a Word document: its body, notes, headers and footers (ECMA-376, part 1, 17).
 */
import { type Section, UnreadError } from '../extraction.ts'
import { DEFAULT_STYLE, settingOf, styleOf, stylesOf, WordLists, type WordStyle } from './docx-styles.ts'
import { htmlText } from './html.ts'
import { ancestor, type Element, elementsNamed, prefixed } from './markup.ts'
import { checkBox, fieldText, inFont, isSymbolFont, UNKNOWN_SYMBOL } from './notation.ts'
import { isTrue, type Part } from './office-xml.ts'
import { inheritedStyle } from './styles.ts'
import { joinDistinct, type TextBuilder } from './text-builder.ts'

export function* docxSections(main: Part, isPreview: boolean): Generator<Section> {
  const reader = new WordReader(main, isPreview)
  const notes = ['endnotes', 'footnotes'].map(type => main.companion(type)).filter(part => part.exists)
  const texts = [main, ...notes].map(part => reader.text(part))

  yield { text: joinDistinct([...texts, ...[...reader.margins.values()].map(part => reader.text(part))]) }
}

class WordReader {
  /** The headers and footers that some section shows, by name. */
  readonly margins = new Map<string, Part>()
  readonly #isPreview: boolean
  readonly #styles: Map<string, WordStyle>
  readonly #lists: WordLists
  /** The style of each open paragraph and table. */
  readonly #blockStyles = new WeakMap<Element, WordStyle & { name?: string }>()
  readonly #hiddenNotes = new Set<string>()
  /** The headers and footers of the current section, which the next one inherits, by element and type. */
  readonly #sectionMargins = new Map<string, Part | undefined>()
  readonly #shownTypes = new Set(['default'])
  /** The entries of a drop-down field that precede the chosen one. */
  #entriesToSkip = 0
  #isTicked = false
  /** What the current paragraph's own properties say about its number. */
  #numbering: WordStyle = {}
  /** Whether the current paragraph is only the large initial of the next. */
  #isInitial = false
  #instruction = ''

  constructor(main: Part, isPreview: boolean) {
    this.#isPreview = isPreview
    this.#styles = stylesOf(main.companion('styles').readOptional())
    this.#lists = new WordLists(main.companion('numbering').readOptional())

    const [evenPages] = elementsNamed(main.companion('settings').readOptional(), 'evenAndOddHeaders')
    if (evenPages && isOn(evenPages)) this.#shownTypes.add('even')
  }

  text(part: Part): string {
    return part.text({
      isPreview: this.#isPreview,
      onOpen: (element, output) => {
        this.#applyStyles(element)
        this.#hide(element)
        if (element.isHidden) return

        this.#addSymbolOrField(element, output)
        this.#follow(element, part, output)
      },
      onText: (text, { name, isHidden }) => {
        if (name === 'instrText' && !isHidden) this.#instruction += text
      },
      onClose: (element, output) => void (element.isHidden || this.#onClose(element, output))
    })
  }

  #applyStyles(element: Element): void {
    const { name, parent } = element
    const owner = parent?.parent ?? element
    const named = (): WordStyle => inheritedStyle(this.#styles, settingOf(element))

    if (name === 'p') this.#blockStyles.set(element, this.#paragraphStyle(element, DEFAULT_STYLE))
    else if (name === 'pStyle' && owner.name === 'p')
      this.#blockStyles.set(owner, this.#paragraphStyle(owner, settingOf(element)))
    else if (name === 'tblStyle') this.#blockStyles.set(owner, named())
    else if (name === 'r') applyStyle(element, this.#blockStyles.get(ancestor(element, 'p') ?? element))
    else if (parent?.name === 'rPr' && owner.name === 'r' && !(name === 'position' && this.#isInitial))
      applyStyle(owner, name === 'rStyle' ? named() : styleOf(element))
    else if (owner.name === 'pPr' && owner.parent?.name === 'p') {
      if (parent?.name === 'numPr') Object.assign(this.#numbering, styleOf(element))
      // A paragraph whose mark is hidden or deleted has no number of its own.
      else if (element.isHidden || (name === 'vanish' && isOn(element))) this.#numbering.isHidden = true
    }
  }

  #paragraphStyle(paragraph: Element, name: string | undefined): WordStyle & { name?: string } {
    const table = this.#blockStyles.get(ancestor(paragraph, 'tbl') ?? paragraph.parent ?? paragraph)
    return { ...table, ...inheritedStyle(this.#styles, name), name }
  }

  #hide(element: Element): void {
    const { name } = element

    if (name === 'footnote' || name === 'endnote')
      element.isHidden = this.#hiddenNotes.has(`${name}Reference ${prefixed(element, 'id')}`)
    if (name === 'shape' && /visibility:\s*hidden/.test(element.attributes.style ?? ''))
      element.isHidden = true
    if (element.isHidden && name.endsWith('noteReference'))
      this.#hiddenNotes.add(`${name} ${prefixed(element, 'id')}`)
  }

  #addSymbolOrField(element: Element, output: TextBuilder): void {
    const { name, parent } = element

    if (name === 'sym' && parent?.name === 'r') output.add(symbolOf(element), { ...element, font: undefined })
    else if (name === 'textpath') output.addParagraph(element.attributes.string)
    else if (name === 'ddList' || name === 'result') this.#entriesToSkip = Number(settingOf(element) ?? 0)
    else if (name === 'listEntry' && this.#entriesToSkip-- === 0) output.add(settingOf(element) ?? '')
    else if (name === 'checkBox') this.#isTicked = false
    else if (parent?.name === 'checkBox' && (name === 'default' || name === 'checked'))
      this.#isTicked = isOn(element)
    else if (name === 'fldSimple') output.add(fieldText(prefixed(element, 'instr') ?? ''))
    else if (name === 'fldChar') {
      output.add(fieldText(this.#instruction))
      this.#instruction = ''
    }
  }

  /** Follows the references to headers, footers and imported files. */
  #follow(element: Element, part: Part, output: TextBuilder): void {
    const { name } = element

    if (name === 'titlePg' && isOn(element)) this.#shownTypes.add('first')
    else if (name === 'headerReference' || name === 'footerReference')
      this.#sectionMargins.set(
        `${name} ${prefixed(element, 'type') ?? 'default'}`,
        part.related(prefixed(element, 'id'))
      )
    else if (name === 'altChunk') {
      const imported = part.related(prefixed(element, 'id'))
      if (imported && /\.x?html?$/i.test(imported.name))
        output.addParagraph(htmlText(imported.read(), { isPreview: this.#isPreview }))
      else part.archive.failure ??= new UnreadError('cut')
    }
  }

  #onClose(element: Element, output: TextBuilder): void {
    const { name, parent = element } = element

    if (name === 'checkBox') output.add(checkBox(this.#isTicked))
    else if (name === 'framePr') this.#isInitial = /drop|margin/.test(prefixed(element, 'dropCap') ?? '')
    else if (name === 'p') {
      output.label = this.#isInitial ? output.cut(element.start).trim() : ''
      this.#isInitial = false
    } else if (name === 'pPr' && parent.name === 'p') {
      const style = { ...this.#blockStyles.get(parent), ...this.#numbering }
      if (!style.isHidden) output.label += this.#lists.next(style, style.name)
      this.#numbering = {}
    } else if (name === 'sectPr') {
      for (const [key, part] of this.#sectionMargins)
        if (part && this.#shownTypes.has(key.replace(/.* /, ''))) this.margins.set(part.name, part)
      this.#shownTypes.delete('first')
    }
  }
}

/** A run can override its style, but stays hidden inside a deletion or a hidden shape. */
function applyStyle(run: Element, { isHidden, shift, isStruck, font }: WordStyle = {}): void {
  if (isHidden !== undefined) run.isHidden = isHidden || run.parent?.isHidden === true
  run.shift = shift ?? run.shift
  run.isStruck = isStruck ?? run.isStruck
  run.font = font ?? run.font
}

function symbolOf(element: Element): string {
  const font = prefixed(element, 'font') ?? ''
  const character = String.fromCharCode(Number.parseInt(prefixed(element, 'char') ?? 'fffd', 16))
  return isSymbolFont(font) ? inFont(character, font) : character.replace(/[\p{Co}\p{Cc}]/u, UNKNOWN_SYMBOL)
}

function isOn(element: Element): boolean {
  return isTrue(settingOf(element) ?? 'true')
}
