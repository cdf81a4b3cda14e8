/**
 * Decodes the lines of an ignore file in any encoding that users may unknowingly save it in, because a
 * misread rule would silently exclude nothing.
 */
import { isUtf8 } from 'node:buffer'

/** The legacy double-byte encodings of Windows in East Asia, by their `TextDecoder` names. */
const ASIAN_ENCODINGS = ['gb18030', 'shift_jis', 'big5', 'euc-kr']

export interface IgnoreLine {
  /** The line number, starting at 1. */
  number: number
  /**
   * The line's text: a .gitignore rule, a comment or empty. Has several decodings, which all apply, if the
   * encoding is unknown.
   */
  texts: string[]
  /** The assumed text of the line, if its encoding had to be guessed. */
  guess?: string
  /** The line as it was typed, if `texts` spells it differently. */
  typed?: string
}

/** Decodes an ignore file into lines. @throws if its encoding cannot be determined */
export function decodeIgnoreLines(bytes: Buffer): IgnoreLine[] {
  const encoding = utf16Of(bytes)
  const lines =
    encoding == null
      ? splitLines(bytes.toString('latin1')).map(line => byteLine(Buffer.from(line, 'latin1')))
      : splitLines(decodeUtf16(bytes, encoding)).map(text => ({ texts: [text] }))
  return lines.map((line, i) => {
    const texts = line.texts.map(anchorDotPath)
    const [typed = ''] = line.texts
    return { ...line, texts, number: i + 1, ...(texts[0] !== typed && { typed }) }
  })
}

/**
 * Rewrites `./Diary` and `.\Diary` as `/Diary`, because such rules match nothing in .gitignore syntax. A
 * backslash that may be an escape, as in `.\*`, is not taken for a Windows path.
 */
function anchorDotPath(text: string): string {
  const isWindowsPath = /^!?\.\\[^\\*?[#! ]/.test(text)
  return (isWindowsPath ? text.replaceAll('\\', '/') : text).replace(/^(!?)(?:\.\/)+/, '$1/')
}

/** Splits text into lines. A lone CR also ends a line, as on old Macs. */
function splitLines(text: string): string[] {
  return text.split(/\r\n|\r|\n/)
}

/**
 * Detects UTF-16, which PowerShell 5 writes with a byte order mark. Without a mark, detection works if the
 * first character is Latin.
 */
function utf16Of(bytes: Buffer): 'utf-16le' | 'utf-16be' | undefined {
  const [first, second] = bytes
  if (first === 0xff && second === 0xfe) return 'utf-16le'
  if (first === 0xfe && second === 0xff) return 'utf-16be'
  const zero = bytes.indexOf(0)
  if (zero < 0) return undefined
  if (zero > 1) throw encodingError()
  return zero === 1 ? 'utf-16le' : 'utf-16be'
}

function decodeUtf16(bytes: Buffer, encoding: string): string {
  try {
    const text = new TextDecoder(encoding, { fatal: true }).decode(bytes)
    // `echo name >> .p2pignore` in another shell appends single-byte text, whose byte pairs decode as Chinese
    // characters. Its line ending reveals it, either at the end of the file or as U+0A0D, which no script
    // uses.
    const isMixed = /[^\0]\n$/.test(bytes.toString('latin1')) || text.includes('\u0a0d')
    if (!isMixed && !text.includes('\0')) return text
  } catch {
    // A decoding failure falls through to the `encodingError` below.
  }
  throw encodingError()
}

function byteLine(bytes: Buffer): Omit<IgnoreLine, 'number'> {
  if (isUtf8(bytes)) return { texts: [bytes.toString('utf8').replace(/^\ufeff/, '')] }
  // Use only one decoding for a negated (`!`) rule, because excluding too much is safer than excluding too
  // little.
  if (bytes[0] === 0x21) {
    const text = new TextDecoder('windows-1252').decode(bytes)
    return { texts: [text], guess: text }
  }
  // Old editors use Windows-1252, and consoles and Eastern Europe use other code pages. All are single-byte,
  // so each non-ASCII byte becomes a `?` wildcard.
  const guess = bytes.toString('latin1').replace(/\[[^\]]*[\x80-\xff][^\]]*\]|\\?[\x80-\xff]/g, '?')
  return { texts: [guess, ...ASIAN_ENCODINGS.flatMap(encoding => decoded(bytes, encoding))], guess }
}

function decoded(bytes: Buffer, encoding: string): string[] {
  try {
    return [new TextDecoder(encoding, { fatal: true }).decode(bytes)]
  } catch {
    // The bytes are not valid in this encoding.
    return []
  }
}

function encodingError(): Error {
  return new Error('it is neither valid UTF-8 nor UTF-16; save it as UTF-8')
}
