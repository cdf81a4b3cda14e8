/**
 * Web worker: formats one text. A parser can take minutes on hostile input, and only a worker can be stopped.
 */
import { highlight } from './highlight.ts'
import { markdownBlocks } from './markdown.ts'
import { inParts, type Markup, numberedLines } from './markup.ts'
import { parseRows, tableParts } from './table.ts'

export interface FormatRequest {
  text: string
  layout: 'code' | 'markdown' | 'table'
  language: string
  isCut: boolean
}

/** The parts as JSON, so that the page decodes only those that it shows; null if the text cannot be formatted. */
export type FormatResponse = string[] | null

addEventListener('message', ({ data }: MessageEvent<FormatRequest>) => {
  try {
    postMessage(Array.from(partsOf(data), part => JSON.stringify(part)))
  } catch (error) {
    console.debug('the text could not be formatted', error)
    postMessage(null)
  }
})

function partsOf({ text, layout, language, isCut }: FormatRequest): Iterable<Markup[]> {
  if (layout === 'table') return tableParts(parseRows(text, isCut))
  return inParts(layout === 'markdown' ? markdownBlocks(text) : numberedLines(highlight(text, language)))
}
