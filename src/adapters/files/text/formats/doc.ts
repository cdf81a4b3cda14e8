/**
 * Extracts the text of a binary Word document, from Word 97 on ([MS-DOC] 2.4.1 and 2.4.6.2).
 *
 * Direct formatting is read too, to leave out deleted and hidden text. `word-extractor` 1.0.4 is not used,
 * because it returns hidden text, adds seven packages, and fails on some valid files.
 */
import { MAX_TEXT_LENGTH, type Section, UnreadError } from '../extraction.ts'
import { openCompoundFile } from './compound-file.ts'
import { MIN_POSITION } from './docx-styles.ts'
import { fieldText, objectText, UNKNOWN_SYMBOL } from './notation.ts'
import { MarkedTables } from './table.ts'
import { TextBuilder } from './text-builder.ts'

/** Offsets in the file information block, which starts the main stream. */
const FIB = {
  version: 0x02,
  flags: 0x0a,
  storyLengths: 0x4c,
  formatting: 0xfa,
  paragraphs: 0x102,
  pieces: 0x1a2
}
const WORD_97 = 0xc0
const IS_ENCRYPTED = 0x100
const USES_TABLE_1 = 0x200
const IS_SINGLE_BYTE = 0x4000_0000
/** The parts of the text, in their order. */
const STORIES = ['body', 'footnotes', 'headers', 'macros', 'comments', 'endnotes', 'boxes', 'header boxes']

const PAGE_BYTES = 512
const [DELETED, HIDDEN, RAISED, LOWERED, STRUCK, DOUBLY_STRUCK, SYMBOL] = [1, 2, 4, 8, 16, 32, 64]
/** The properties that set each bit of a character's look, and their short codes in a piece's modifier. */
const PROPERTIES = [
  { bit: DELETED, code: 0x0800, shortCode: 0x41 },
  { bit: HIDDEN, code: 0x083c, shortCode: 0x5c },
  { bit: RAISED | LOWERED, code: 0x2a48, shortCode: 0x68 },
  { bit: STRUCK, code: 0x0837, shortCode: 0x57 },
  { bit: DOUBLY_STRUCK, code: 0x2a53, shortCode: 0x73 },
  { bit: SYMBOL, code: 0x6a09, shortCode: -1 }
]
/** The property that raises or lowers text by some half points. */
const POSITION = 0x4845
/** The size of a property's value, by the top three bits of its code. Zero means that a size byte follows. */
const VALUE_BYTES = [1, 1, 2, 4, 2, 2, 0, 3]

/** An innermost field: its instruction, and then its result. */
const FIELD = /\cS([^\cS-\cU]*)(?:\cT([^\cS-\cU]*))?\cU/g
const MAX_FIELD_DEPTH = 20
/** The control characters that stand for text. The others are anchors and optional hyphens. */
const CONTROLS: Record<number, string> = {
  2: ' ',
  7: '\t',
  9: '\t',
  10: '\n',
  11: '\n',
  12: '\n',
  13: '\n',
  14: '\n',
  30: '-'
}

/** The paragraph properties of tables. Only the end of a row is large enough to be stored elsewhere. */
const [IN_TABLE, ENDS_ROW, CELL_EDGES, STORED_ELSEWHERE] = [0x2416, 0x2417, 0xd608, 0x6646]
/** The end of a paragraph, of a cell, or of a row with the edges of its cells. */
const BLOCK_END = /(\r|\cG|\cQ[-\d,]*\cR)/

/** The bits of a look that some properties specify, and their values. */
interface Change {
  mask: number
  look: number
}

export function* docSections(file: Buffer, isPreview: boolean): Generator<Section> {
  const streamOf = openCompoundFile(file)
  const main = streamOf('WordDocument')
  // Office stores an encrypted docx, pptx or xlsx in a compound file too.
  if (main === undefined && streamOf('EncryptedPackage') !== undefined) throw new UnreadError('encrypted')
  if (main === undefined || main.readUInt16LE(FIB.version) < WORD_97) throw new UnreadError('unsupported')

  const flags = main.readUInt16LE(FIB.flags)
  if (flags & IS_ENCRYPTED) throw new UnreadError('encrypted')

  const table = streamOf(flags & USES_TABLE_1 ? '1Table' : '0Table')
  if (table === undefined) throw new UnreadError('damaged')

  const tableAt = (field: number): Buffer =>
    table.subarray(main.readUInt32LE(field)).subarray(0, main.readUInt32LE(field + 4))
  const byteMarks = isPreview ? tableMarksOf(main, tableAt(FIB.paragraphs)) : undefined
  const { text, looks, marks } = charactersOf(
    main,
    tableAt(FIB.pieces),
    looksOf(main, tableAt(FIB.formatting)),
    byteMarks
  )

  const output = new TextBuilder()
  let start = 0
  for (const [i, story] of STORIES.entries()) {
    const end = start + main.readUInt32LE(FIB.storyLengths + 4 * i)
    if (story !== 'comments' && story !== 'macros') {
      const visible = storyText(text.slice(start, end), looks.subarray(start, end), at =>
        marks.get(start + at)
      )
      output.addParagraph(isPreview ? withTables(visible) : withoutControls(visible))
    }
    start = end
  }

  yield { text: output.take() }
  if (text.length === MAX_TEXT_LENGTH) throw new UnreadError('too-large')
}

/** Joins the pieces in which the text is stored, and returns the look and any table mark of each character. */
function charactersOf(
  main: Buffer,
  list: Buffer,
  byteLooks: Uint8Array,
  byteMarks: ReadonlyMap<number, string> | undefined
): { text: string; looks: Uint8Array; marks: Map<number, string> } {
  // Lists of properties precede the piece table.
  const changes: Change[] = []
  for (; list[0] === 1; list = list.subarray(3 + list.readUInt16LE(1)))
    changes.push(changeOf(list.subarray(3, 3 + list.readUInt16LE(1))))

  const count = (list.readUInt32LE(1) - 4) / 12
  if (list[0] !== 2 || !Number.isInteger(count)) throw new UnreadError('damaged')

  const positionAt = (i: number): number => Math.min(list.readUInt32LE(5 + 4 * i), MAX_TEXT_LENGTH)
  const looks = new Uint8Array(positionAt(count))
  const marks = new Map<number, string>()
  const western = new TextDecoder('windows-1252')
  let text = ''

  for (let i = 0; i < count; i++) {
    const piece = list.subarray(5 + 4 * (count + 1) + 8 * i)
    const location = piece.readUInt32LE(2)
    const width = location & IS_SINGLE_BYTE ? 1 : 2
    const offset = width === 1 ? (location - IS_SINGLE_BYTE) >>> 1 : location
    const length = positionAt(i + 1) - text.length
    if (length < 0 || offset + width * length > main.length) throw new UnreadError('damaged')

    const bytes = main.subarray(offset, offset + width * length)
    const { mask, look } = modifierChange(piece.readUInt16LE(6), changes)
    for (let at = 0; at < length; at++) {
      looks[text.length + at] = ((byteLooks[offset + width * at] ?? 0) & ~mask) | look

      const mark = byteMarks?.get(offset + width * (at + 1))
      if (mark !== undefined) marks.set(text.length + at, mark)
    }
    text += width === 1 ? western.decode(bytes) : bytes.toString('utf16le')
  }
  return { text, looks, marks }
}

/** Returns for each byte of the main stream the look that its direct formatting gives it. */
function looksOf(main: Buffer, pages: Buffer): Uint8Array {
  const looks = new Uint8Array(main.length)

  for (let at = (pages.length + 4) / 2; at + 4 <= pages.length; at += 4) {
    const page = main.subarray(pages.readUInt32LE(at) * PAGE_BYTES).subarray(0, PAGE_BYTES)
    const runs = page[PAGE_BYTES - 1] ?? 0

    for (let i = 0; i < runs; i++) {
      const offset = 2 * (page[4 * (runs + 1) + i] ?? 0)
      const look = offset && changeOf(page.subarray(offset + 1).subarray(0, page[offset])).look
      if (look !== 0) looks.fill(look, page.readUInt32LE(4 * i), page.readUInt32LE(4 * i + 4))
    }
  }
  return looks
}

/** Returns what replaces the last character of a paragraph in a table, by the offset of the paragraph's end. */
function tableMarksOf(main: Buffer, pages: Buffer): Map<number, string> {
  const marks = new Map<number, string>()

  for (let at = (pages.length + 4) / 2; at + 4 <= pages.length; at += 4) {
    const page = main.subarray(pages.readUInt32LE(at) * PAGE_BYTES).subarray(0, PAGE_BYTES)
    const runs = page[PAGE_BYTES - 1] ?? 0

    for (let i = 0; i < runs; i++) {
      const offset = 2 * (page[4 * (runs + 1) + 13 * i] ?? 0)
      if (offset === 0) continue

      // The size in words, which a zero may precede, and the number of a style come before the properties.
      const start = page[offset] === 0 ? offset + 1 : offset
      const mark = tableMarkOf(
        page.subarray(start + 3, offset + 2 * (page[start] ?? 0) + 2 * (start - offset))
      )
      if (mark !== undefined) marks.set(page.readUInt32LE(4 * i + 4), mark)
    }
  }
  return marks
}

/** Returns a line break for a paragraph in a cell, and the last form of `BLOCK_END` for the end of a row. */
function tableMarkOf(properties: Buffer): string | undefined {
  const edges: number[] = []
  let [isInTable, endsRow] = [false, false]

  for (let at = 0; at + 2 < properties.length;) {
    const code = properties.readUInt16LE(at)
    const value = properties.readUInt8(at + 2)
    isInTable ||= code === IN_TABLE && value === 1
    endsRow ||= (code === ENDS_ROW && value === 1) || code === STORED_ELSEWHERE

    if (code === CELL_EDGES) {
      const list = properties.subarray(at + 5).subarray(0, 2 * (properties[at + 4] ?? 0))
      for (let i = 0; i + 2 <= list.length; i += 2) edges.push(list.readInt16LE(i))
      at += 256 * (properties[at + 3] ?? 0)
    }
    at += 2 + (VALUE_BYTES[code >> 13] || 1 + value)
  }

  if (endsRow) return `\x11${edges}\x12`
  return isInTable ? '\v' : undefined
}

/** A fast save stores new formatting in a piece's modifier, as one property or as the number of a list. */
function modifierChange(modifier: number, lists: readonly Change[]): Change {
  if (modifier & 1) return lists[modifier >> 1] ?? { mask: 0, look: 0 }

  const mask = PROPERTIES.find(({ shortCode }) => shortCode === (modifier & 0xff) >> 1)?.bit ?? 0
  return { mask, look: lookOf(mask, modifier >> 8) }
}

function changeOf(properties: Buffer): Change {
  let [mask, look] = [0, 0]

  for (let at = 0; at + 2 < properties.length;) {
    const code = properties.readUInt16LE(at)
    const value = properties.readUInt8(at + 2)
    const position = code === POSITION ? properties.readInt16LE(at + 2) : 0
    if (Math.abs(position) >= MIN_POSITION) look |= position > 0 ? RAISED : LOWERED

    const bit = PROPERTIES.find(property => property.code === code)?.bit ?? 0
    mask |= bit
    look = (look & ~bit) | lookOf(bit, value)
    at += 2 + (VALUE_BYTES[code >> 13] || 1 + value)
  }
  return { mask, look }
}

/** Returns those bits of a property that its value sets. */
function lookOf(bits: number, value: number): number {
  if (bits & RAISED) return (value & 3) * RAISED
  return bits === SYMBOL || value & 1 ? bits : 0
}

function storyText(
  characters: string,
  looks: Uint8Array,
  markAt: (at: number) => string | undefined
): string {
  const output = new TextBuilder()

  for (let start = 0, end = 0; start < characters.length; start = end) {
    const look = looks[start] ?? 0
    while (end < characters.length && looks[end] === look) end++

    // The borders of a field must stay in pairs, even if it is partly hidden.
    const run = characters.slice(start, end).replace(/[\r\cG]/g, (last: string, at: number) => {
      const mark = markAt(start + at) ?? last
      return (last === '\r') === (mark === '\v') ? mark : last
    })
    const shown = {
      shift: look & LOWERED ? -1 : look & RAISED,
      isStruck: (look & (STRUCK | DOUBLY_STRUCK)) > 0
    }

    if (look & (DELETED | HIDDEN)) output.add(run.replace(/[^\cS-\cU]/g, ''))
    else if (look & SYMBOL) output.add(run.replaceAll('(', UNKNOWN_SYMBOL))
    else
      for (const [i, piece] of run.split(BLOCK_END).entries())
        output.add(piece, i % 2 === 0 ? shown : undefined)
  }

  let text = output.take()
  for (let i = 0; i < MAX_FIELD_DEPTH && text.includes('\x13'); i++)
    text = text.replace(
      FIELD,
      (_, instruction: string, result = '') =>
        (fieldText(instruction) || objectText(instruction.split('EMBED')[1])) + result
    )
  return text
}

function withTables(story: string): string {
  const output = new TextBuilder()
  const tables = new MarkedTables(output)

  for (const piece of story.split(BLOCK_END)) {
    if (piece === '\x07') tables.endCell()
    else if (piece.startsWith('\x11')) tables.endRow(piece.match(/-?\d+/g)?.map(Number))
    else output.add(withoutControls(piece))

    if (piece === '\r') tables.endParagraph()
  }

  tables.endParagraph()
  return output.take()
}

function withoutControls(text: string): string {
  return text.replace(/\p{Cc}/gu, control => CONTROLS[control.charCodeAt(0)] ?? '')
}
