/**
 * Extracts the text of a Word document: its body, notes, headers and footers (ECMA-376, part 1, 17).
 */
import type { Section } from '../extraction.ts'
import type { Archive } from './archive.ts'
import { ancestor, type Element, prefixed, walk } from './markup.ts'
import { isTrue, Part } from './office-xml.ts'
import { inheritedStyle, type Style } from './styles.ts'
import { joinDistinct, type TextBuilder } from './text-builder.ts'

export const DOCX_BODY = /^word\/document\d*\.xml$/
const MARGINS = /^word\/(?:footnotes|endnotes|header\d*|footer\d*)\.xml$/

export function* docxSections(archive: Archive, isPreview: boolean): Generator<Section> {
  const styles = stylesOf(archive.optional('word/styles.xml'))
  const paragraphStyles = new WeakMap<Element, Style>()
  const hiddenNotes = new Set<string>()
  /** The entries of a drop-down field that precede the chosen one. */
  let entriesToSkip = 0

  const onOpen = (element: Element, output: TextBuilder): void => {
    const { name, parent } = element
    const owner = parent?.parent

    if (name === 'pStyle' && owner?.name === 'p')
      paragraphStyles.set(owner, inheritedStyle(styles, settingOf(element)))
    else if (name === 'r') applyStyle(element, paragraphStyles.get(ancestor(element, 'p') ?? element))
    else if (parent?.name === 'rPr' && owner?.name === 'r')
      applyStyle(owner, name === 'rStyle' ? inheritedStyle(styles, settingOf(element)) : styleOf(element))

    if (name === 'footnote' || name === 'endnote')
      element.isHidden = hiddenNotes.has(`${name}Reference ${prefixed(element, 'id')}`)
    if (name === 'shape' && /visibility:\s*hidden/.test(element.attributes.style ?? ''))
      element.isHidden = true

    if (element.isHidden) {
      if (name.endsWith('noteReference')) hiddenNotes.add(`${name} ${prefixed(element, 'id')}`)
    } else if (name === 'textpath') output.addParagraph(element.attributes.string)
    else if (name === 'ddList' || name === 'result') entriesToSkip = Number(settingOf(element) ?? 0)
    else if (name === 'listEntry' && entriesToSkip-- === 0) output.add(settingOf(element) ?? '')
  }

  const names = [...archive.names(DOCX_BODY), ...archive.names(MARGINS)]
  yield { text: joinDistinct(names.map(name => new Part(archive, name).text(onOpen, isPreview))) }
}

function stylesOf(xml: string): Map<string, Style> {
  const styles = new Map<string, Style>()
  let style: Style = {}

  walk(xml, {
    onOpen(element) {
      const { name, parent } = element
      if (name === 'style') {
        style = {}
        styles.set(prefixed(element, 'styleId') ?? '', style)
      } else if (name === 'basedOn') style.parent = settingOf(element)
      else if (parent?.name === 'rPr' && parent.parent?.name === 'style')
        Object.assign(style, styleOf(element))
    }
  })
  return styles
}

/** Returns the effect of one run property. */
function styleOf(property: Element): Style | undefined {
  if (property.name === 'vanish') return { isHidden: isTrue(settingOf(property) ?? 'true') }
  if (property.name === 'vertAlign') return { isRaised: settingOf(property) === 'superscript' }
  return undefined
}

/** A run can override its style, but stays hidden inside a deletion or a hidden shape. */
function applyStyle(run: Element, { isHidden, isRaised }: Style = {}): void {
  if (isHidden !== undefined) run.isHidden = isHidden || run.parent?.isHidden === true
  if (isRaised !== undefined) run.isRaised = isRaised
}

function settingOf(element: Element): string | undefined {
  return prefixed(element, 'val')
}
