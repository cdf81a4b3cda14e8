/**
 * Converts a Jupyter notebook (nbformat 4) to markup: its Markdown, code, text output and pictures. Pure.
 */
import { highlight } from './highlight.ts'
import { type MarkdownContext, markdownBlocks } from './markdown.ts'
import { element, type Markup, tokenMarkup } from './markup.ts'

const PICTURE_TYPES = ['image/png', 'image/jpeg']
const MARKDOWN_TYPES = ['text/markdown', 'text/latex']
// biome-ignore lint/suspicious/noControlCharactersInRegex: tracebacks are coloured with escape sequences.
const COLOUR = /\x1b\[[\d;]*[A-Za-z]/g
/** A progress display returns to the start of its line. */
const OVERWRITTEN = /(?<=^|\n)[^\n]*\r(?=[^\r\n])/g
/** A long output continues in another block, preferably at the end of a line. */
const BLOCK = /[\s\S]{1,20000}(?:\n|$)|[\s\S]{1,20000}/gu

/** The format stores a text as a string, or as its lines. */
type Text = string | string[]
type Bundle = Record<string, Text>

interface Cell {
  cell_type: string
  source?: Text
  attachments?: Record<string, Bundle>
  outputs?: Array<{ text?: Text; traceback?: string[]; data?: Bundle }>
}

/** @throws SyntaxError or TypeError if the text is not a notebook */
export function notebookBlocks(json: string, { typeset }: MarkdownContext = {}): Markup[] {
  const { cells, metadata } = JSON.parse(json)
  const language = String(
    metadata?.language_info?.name ?? metadata?.kernelspec?.language ?? 'python'
  ).toLowerCase()
  const context = { typeset, headings: [] }

  return (cells as Cell[]).flatMap(({ cell_type: type, source = '', attachments = {}, outputs = [] }) => {
    const attachment = (name: string): string | undefined =>
      dataUrlOf(attachments[name] ?? attachments[decodeURI(name)] ?? {})
    if (type === 'markdown') return markdownBlocks(textOf(source), { ...context, attachment })

    const code = Array.from(highlight(textOf(source), type === 'code' ? language : ''), tokenMarkup)
    return [
      ...(textOf(source) === '' ? [] : [element('pre', code)]),
      ...outputs.flatMap(({ text, traceback, data }) =>
        data === undefined ? outputBlocks(text ?? traceback?.join('\n') ?? '') : bundleBlocks(data, context)
      )
    ]
  })
}

/**
 * A bundle has one output in several types. Its plain text may be only a placeholder, so richer types are
 * named.
 */
function bundleBlocks(bundle: Bundle, context: MarkdownContext): Markup[] {
  const picture = PICTURE_TYPES.find(type => type in bundle)
  const plain = textOf(bundle['text/plain'] ?? '')
  if (picture !== undefined) {
    const attributes = { type: picture, base64: textOf(bundle[picture] ?? ''), alt: plain.slice(0, 100) }
    return [element('p', [element('embedded-picture', [], attributes)])]
  }

  const markdown = MARKDOWN_TYPES.find(type => type in bundle)
  if (markdown !== undefined) return markdownBlocks(textOf(bundle[markdown] ?? ''), context)

  const types = Object.keys(bundle).filter(type => type !== 'text/plain')
  const omitted = element('omitted', [], { types: types.join(', ').slice(0, 200) })
  return [...outputBlocks(plain), ...(types.length > 0 ? [omitted] : [])]
}

function outputBlocks(text: Text): Markup[] {
  const blocks = textOf(text).replace(COLOUR, '').replace(OVERWRITTEN, '').match(BLOCK) ?? []
  return blocks.map(block => element('pre', [block], { class: 'output' }))
}

function dataUrlOf(bundle: Bundle): string | undefined {
  const type = PICTURE_TYPES.find(each => each in bundle)
  return type && `data:${type};base64,${textOf(bundle[type] ?? '')}`
}

function textOf(text: Text): string {
  return Array.isArray(text) ? text.join('') : String(text)
}
