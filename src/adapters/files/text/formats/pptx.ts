/**
 * Extracts the text of a PowerPoint presentation, slide by slide (ECMA-376, part 1, 19).
 */
import { type Section, UnreadError } from '../extraction.ts'
import { DrawingLists } from './drawing-lists.ts'
import { ancestor, type Element, elementsNamed, prefixed } from './markup.ts'
import { isTrue, type Part } from './office-xml.ts'
import { joinDistinct } from './text-builder.ts'

/** The relationships from a slide to its layout, and from there to its master. */
const TEMPLATES = ['slideLayout', 'slideMaster']

interface Slide {
  /** Its own text, followed by that of its templates. */
  text: string
  lists: DrawingLists
}

export function* pptxSections(presentation: Part, isPreview: boolean): Generator<Section> {
  // The list of sections repeats the slides, without their relationships.
  const ids = elementsNamed(presentation.read(), 'sldId').flatMap(slide => prefixed(slide, 'id') ?? [])
  const templates = new Map<string, Slide>()

  /** Reads a slide, layout or master, after the templates behind it. */
  const read = (part: Part, level: number): Slide => {
    const template = part.related(TEMPLATES[level])
    const behind = template && templates.getOrInsertComputed(template.name, () => read(template, level + 1))
    const lists = new DrawingLists(behind?.lists)
    let isShown = true
    let showsTemplate = true

    const onOpen = (element: Element): void => {
      if (element.parent?.parent === undefined) {
        isShown = isTrue(element.attributes.show ?? 'true')
        showsTemplate = isTrue(element.attributes.showMasterSp ?? 'true')
      }

      // A template's placeholders contain prompts, which no slide shows.
      const placeholder = level > 0 && element.name === 'ph' && ancestor(element, 'sp', 'pic', 'graphicFrame')
      if (placeholder) placeholder.isHidden = true
    }
    const text = part.text({ onOpen, isPreview }, lists)

    return { text: isShown ? joinDistinct([text, (showsTemplate && behind?.text) || '']) : '', lists }
  }

  for (const [i, id] of ids.entries()) {
    const slide = presentation.related(id)
    if (slide === undefined) presentation.archive.failure ??= new UnreadError('damaged')
    else yield { page: i + 1, text: read(slide, 0).text }
  }
}
