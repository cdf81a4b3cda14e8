/**
 * Extracts the text of a PowerPoint presentation, slide by slide (ECMA-376, part 1, 19).
 */
import { type Section, UnreadError } from '../extraction.ts'
import type { Archive } from './archive.ts'
import { ancestor, elementsNamed, prefixed } from './markup.ts'
import { isTrue, Part } from './office-xml.ts'
import { joinDistinct } from './text-builder.ts'

/** The relationships from a slide to its layout, and from there to its master. */
const TEMPLATES = ['slideLayout', 'slideMaster']

export function* pptxSections(archive: Archive, isPreview: boolean): Generator<Section> {
  const presentation = new Part(archive, 'ppt/presentation.xml')
  // The list of sections repeats the slides, without their relationships.
  const ids = elementsNamed(presentation.read(), 'sldId').flatMap(slide => prefixed(slide, 'id') ?? [])
  const templateTexts = new Map<string, string>()

  /** Returns the text of a slide, layout or master, followed by that of the templates behind it. */
  const textOf = (part: Part, level: number): string => {
    let isShown = true
    let showsTemplate = true

    const text = part.text(element => {
      if (element.parent?.parent === undefined) {
        isShown = isTrue(element.attributes.show ?? 'true')
        showsTemplate = isTrue(element.attributes.showMasterSp ?? 'true')
      }

      // A template's placeholders contain prompts, which no slide shows.
      const placeholder = level > 0 && element.name === 'ph' && ancestor(element, 'sp', 'pic', 'graphicFrame')
      if (placeholder) placeholder.isHidden = true
    }, isPreview)
    if (!isShown) return ''

    const template = showsTemplate ? part.related(TEMPLATES[level]) : undefined
    if (template === undefined) return text

    const behind = templateTexts.get(template.name) ?? textOf(template, level + 1)
    templateTexts.set(template.name, behind)
    return joinDistinct([text, behind])
  }

  for (const [i, id] of ids.entries()) {
    const slide = presentation.related(id)
    if (slide === undefined) archive.failure ??= new UnreadError('damaged')
    else yield { page: i + 1, text: textOf(slide, 0) }
  }
}
