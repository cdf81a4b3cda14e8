/**
 * Extracts the text of the formats that are text files: plain text, code, HTML, TeX, subtitles and notebooks.
 */
import { isUtf8 } from 'node:buffer'
import { decodeAs, decodeText } from '../../../../base/decode-text.ts'
import { tryOrUndefined } from '../../../../base/try-or-undefined.ts'
import type { DocumentFormat } from '../../../../node/files/share/text/formats.ts'
import { type Section, UnreadError } from '../extraction.ts'
import { htmlText } from './html.ts'
import { subtitleText } from './subtitles.ts'
import { texText } from './tex.ts'

/** Enough for the longest text that is indexed, at four bytes per character. */
const MAX_DECODED_BYTES = 32 * 2 ** 20
const DECLARED_ENCODING = /<(?:meta[^>]*charset|\?xml[^>]*encoding)\s*=\s*["']?([\w-]+)/i
const DECLARATION_BYTES = 2_048

export async function* plainSections(format: DocumentFormat, bytes: Uint8Array): AsyncGenerator<Section> {
  if (format === 'notebook') {
    yield { text: notebookSources(new TextDecoder().decode(bytes)) }
    return
  }

  const isCut = bytes.length > MAX_DECODED_BYTES
  const start = bytes.subarray(0, MAX_DECODED_BYTES)
  const declared = format === 'html' ? decodeAsDeclared(start, isCut) : undefined
  const text = declared ?? (await decodeText(start, isCut))?.text
  if (text === undefined) throw new UnreadError('damaged')

  if (format === 'html') yield { text: htmlText(text) }
  else if (format === 'subtitles') yield { text: subtitleText(text) }
  else if (format === 'tex') yield { text: texText(text) }
  else yield { text }

  if (isCut) throw new UnreadError('too-large')
}

/** Valid UTF-8 wins over the declaration, which often survives a conversion. */
function decodeAsDeclared(bytes: Uint8Array, isCut: boolean): string | undefined {
  const [, encoding] =
    DECLARED_ENCODING.exec(Buffer.from(bytes.subarray(0, DECLARATION_BYTES)).toString('latin1')) ?? []
  if (encoding === undefined || /^utf/i.test(encoding)) return undefined
  if (isUtf8(bytes) && !/2022/.test(encoding)) return undefined

  return tryOrUndefined(RangeError, () => decodeAs(encoding, bytes, isCut))
}

function notebookSources(json: string): string {
  const { cells } = JSON.parse(json) as { cells: Array<{ source?: string | string[] } | null> }
  return cells.map(cell => [cell?.source].flat().join('')).join('\n')
}
