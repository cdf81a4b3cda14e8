/**
 * Extracts the text of the formats that are text files: plain text, code, HTML, TeX, subtitles and notebooks.
 */
import { decodeText } from '../../../../base/decode-text.ts'
import type { DocumentFormat } from '../../../../node/files/share/text/formats.ts'
import { type Section, UnreadError } from '../extraction.ts'
import { htmlText } from './html.ts'
import { subtitleText } from './subtitles.ts'
import { texText } from './tex.ts'

/** Enough for the longest text that is indexed, at four bytes per character. */
const MAX_DECODED_BYTES = 32 * 2 ** 20

export async function* plainSections(format: DocumentFormat, bytes: Uint8Array): AsyncGenerator<Section> {
  if (format === 'notebook') {
    yield { text: notebookSources(new TextDecoder().decode(bytes)) }
    return
  }

  const isCut = bytes.length > MAX_DECODED_BYTES
  const text = (await decodeText(bytes.subarray(0, MAX_DECODED_BYTES), isCut))?.text
  if (text === undefined) throw new UnreadError('damaged')

  if (format === 'html') yield { text: htmlText(text) }
  else if (format === 'subtitles') yield { text: subtitleText(text) }
  else if (format === 'tex') yield { text: texText(text) }
  else yield { text }

  if (isCut) throw new UnreadError('too-large')
}

function notebookSources(json: string): string {
  const { cells } = JSON.parse(json) as { cells: Array<{ source?: string | string[] } | null> }
  return cells.map(cell => [cell?.source].flat().join('')).join('\n')
}
