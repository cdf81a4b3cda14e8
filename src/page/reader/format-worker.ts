/**
 * Web worker: formats one text. A parser can take minutes on hostile input, and only a worker can be stopped.
 */
import { highlight } from './highlight.ts'
import { markdownBlocks } from './markdown.ts'
import { inParts, type Markup, numberedLines } from './markup.ts'
import { notebookBlocks } from './notebook.ts'
import { parseRows, tableParts } from './table.ts'

export interface FormatRequest {
  text: string
  layout: 'code' | 'markdown' | 'notebook' | 'table'
  language: string
  isCut: boolean
}

/**
 * The parts as JSON, so that the page decodes only those that it shows; null if the text cannot be formatted.
 */
export type FormatResponse = string[] | null

addEventListener('message', async ({ data }: MessageEvent<FormatRequest>) => {
  try {
    postMessage(Array.from(await partsOf(data), part => JSON.stringify(part)))
  } catch (error) {
    console.debug('the text could not be formatted', error)
    postMessage(null)
  }
})

async function partsOf({ text, layout, language, isCut }: FormatRequest): Promise<Iterable<Markup[]>> {
  if (layout === 'table') return tableParts(parseRows(text, isCut))
  if (layout === 'code') return inParts(numberedLines(highlight(text, language)))

  const mayHaveFormulas = /\$|\\[[(]|\\begin\{|[`~]math/.test(text)
  const context = { typeset: mayHaveFormulas ? (await import('./formula.ts')).typeset : undefined }
  return inParts(layout === 'notebook' ? notebookBlocks(text, context) : markdownBlocks(text, context))
}
