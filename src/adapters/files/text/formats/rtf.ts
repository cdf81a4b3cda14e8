/**
 * Extracts the text of a document in the Rich Text Format (RTF 1.9.1).
 */
import { MAX_TEXT_LENGTH, type Section, UnreadError } from '../extraction.ts'
import { MarkedTables } from './table.ts'
import { TextBuilder } from './text-builder.ts'

/** A control word with its number and the `\*` that may start its group, a byte in hex, a control symbol, a brace, or text. */
const TOKEN =
  /((?<=\{\s{0,2})\\\*\s{0,2})?\\([a-zA-Z]{1,32})(-?\d{1,10})? ?|\\'([\da-fA-F]{2})|\\(.)|([{}])|([^\\{}\r\n]{1,4096})/gs
const MAX_DEPTH = 1_000

const words = (list: string): Set<string> => new Set(list.split(/\s+/))
/** Groups without visible text. Most others of this kind start with `\*`. */
const SKIPPED = words(`fonttbl colortbl stylesheet info pict nonshppict fldinst sp shprslt listtable revtbl
  listoverridetable annotation atnid atnauthor objdata xe tc txe nonesttables pntxta pntxtb upr`)
/** Groups that start with `\*` although they contain visible text. */
const NOT_SKIPPED = words('shpinst do footnote')
/** Groups whose text is not part of the sentence around them. */
const MARGINS = words(
  'footnote shptxt dptxbxtext header headerl headerr headerf footer footerl footerr footerf'
)
const CHARACTERS = new Map(
  Object.entries({
    ...Object.fromEntries(
      [...words('par line page sect column row nestrow'), '\n', '\r'].map(word => [word, '\n'])
    ),
    ...Object.fromEntries(
      [...words('tab cell nestcell pmartabql pmartabqc pmartabqr')].map(word => [word, '\t'])
    ),
    ...Object.fromEntries([...words('~ emspace enspace qmspace chftn')].map(word => [word, ' '])),
    _: '-',
    emdash: '—',
    endash: '–',
    bullet: '•',
    lquote: '‘',
    rquote: '’',
    ldblquote: '“',
    rdblquote: '”',
    zwnj: '\u200c',
    zwj: '\u200d'
  })
)
/** The code page of each font character set. The others use that of the document. */
const CODE_PAGES: Record<number, number> = {
  ...{ 0: 1252, 77: 10_000, 128: 932, 129: 949, 134: 936, 136: 950, 161: 1253, 162: 1254, 163: 1258 },
  ...{ 177: 1255, 178: 1256, 186: 1257, 204: 1251, 222: 874, 238: 1250 }
}
const ENCODINGS: Record<number, string> = {
  ...{ 866: 'ibm866', 874: 'windows-874', 932: 'shift_jis', 936: 'gbk', 949: 'euc-kr', 950: 'big5' },
  ...{ 10000: 'macintosh', 10007: 'x-mac-cyrillic', 65001: 'utf-8' }
}

/** The state that a group inherits, and that its end restores. */
interface Group {
  output: TextBuilder | undefined
  font: number | undefined
  /** The number of characters after `\u` that spell it for older readers. */
  fallbackLength: number
  isHidden: boolean
  isDeleted: boolean
  isRaised: boolean
  isInTable?: boolean
}

const PLAIN = { font: undefined, isHidden: false, isDeleted: false, isRaised: false }

export function* rtfSections(bytes: Buffer, isPreview: boolean): Generator<Section> {
  const reader = new RtfReader(isPreview)
  const problem = reader.read(bytes.toString('latin1'))
  for (const tables of reader.tables.values()) tables.endParagraph()

  yield { text: `${reader.body.take()}\n${reader.margins.take()}` }
  if (problem !== undefined) throw new UnreadError(problem)
}

class RtfReader {
  readonly body = new TextBuilder()
  readonly margins = new TextBuilder()
  /** By output. Empty except in a preview. */
  readonly tables = new Map<TextBuilder | undefined, MarkedTables>()
  readonly #outer: Group[] = []
  readonly #fontPages = new Map<number | undefined, number | undefined>()
  readonly #decoders = new Map<string, InstanceType<typeof TextDecoder>>()
  #group: Group = { ...PLAIN, output: this.body, fallbackLength: 1 }
  #codePage = 1252
  #defaultFont: number | undefined
  /** Undecoded text, because one character may be written as several tokens. */
  #bytes = ''
  #fallbackLeft = 0
  /** The left edge of the current row, and the right edge of each of its cells. */
  #edges = [0]

  constructor(isPreview: boolean) {
    if (isPreview)
      for (const output of [this.body, this.margins]) this.tables.set(output, new MarkedTables(output))
  }

  /** Returns the reason why the text is incomplete, if it is. */
  read(source: string): 'damaged' | 'too-large' | undefined {
    const tokens = new RegExp(TOKEN)

    for (let token = tokens.exec(source); token !== null; token = tokens.exec(source)) {
      const [, optional, word, number, hex, symbol, brace, text] = token
      if (word === 'bin') tokens.lastIndex += Math.max(0, Number(number ?? 0))

      if (brace !== undefined) this.#onBrace(brace)
      else if (hex !== undefined) this.#onBytes(String.fromCharCode(Number.parseInt(hex, 16)))
      else if (text !== undefined || /[\\{}]/.test(symbol ?? '')) this.#onBytes(text ?? symbol ?? '')
      else this.#onControl(word ?? symbol ?? '', Number(number ?? 1), optional !== undefined)

      // Word processors ignore whatever follows the outermost group.
      if (this.#outer.length === 0) return undefined
      if (this.#outer.length > MAX_DEPTH) return 'damaged'
      if (this.body.length + this.margins.length + this.#bytes.length > MAX_TEXT_LENGTH) break
    }

    this.#decode()
    return tokens.lastIndex > 0 ? 'too-large' : 'damaged'
  }

  #onBrace(brace: string): void {
    this.#decode()
    this.#fallbackLeft = 0

    if (brace === '{') {
      this.#outer.push(this.#group)
      this.#group = { ...this.#group }
    } else this.#group = this.#outer.pop() ?? this.#group
  }

  #onBytes(bytes: string): void {
    if (this.#group.output !== undefined) this.#bytes += bytes.slice(this.#fallbackLeft)
    this.#fallbackLeft = Math.max(0, this.#fallbackLeft - bytes.length)
  }

  #onControl(word: string, value: number, isOptional: boolean): void {
    this.#decode()
    if (this.#fallbackLeft > 0 && word !== 'u') {
      this.#fallbackLeft--
      return
    }

    const group = this.#group
    if (SKIPPED.has(word) || (isOptional && !NOT_SKIPPED.has(word))) group.output = undefined
    // An `\upr` group contains its text twice: in a code page, and then in `\ud` with Unicode.
    if (word === 'ud') group.output = this.#outer.at(-2)?.output

    if (MARGINS.has(word)) {
      // A note inside hidden text is hidden too, whatever its own formatting.
      group.output = group.isHidden || group.isDeleted ? undefined : group.output && this.margins
      this.margins.endBlock()
    } else if (word === 'u') {
      this.#add(String.fromCharCode(value))
      this.#fallbackLeft = Math.max(0, group.fallbackLength)
    } else if (CHARACTERS.has(word)) this.#add(CHARACTERS.get(word) ?? '')
    else this.#setProperty(word, value)

    const tables = this.tables.get(group.output)
    if (tables !== undefined) this.#onTableControl(word, value, tables)
  }

  #onTableControl(word: string, value: number, tables: MarkedTables): void {
    const group = this.#group

    if (word === 'intbl' || word === 'pard') group.isInTable = word === 'intbl'
    else if (word === 'trowd') this.#edges = [0]
    else if (word === 'trleft') this.#edges[0] = value
    else if (word === 'cellx') this.#edges.push(value)
    else if (word === 'cell') tables.endCell()
    else if (word === 'row') tables.endRow(this.#edges)
    else if (CHARACTERS.get(word) === '\n' && !group.isInTable) tables.endParagraph()
  }

  #setProperty(word: string, value: number): void {
    const group = this.#group

    if (word === 'plain') Object.assign(group, PLAIN)
    else if (word === 'v') group.isHidden = value !== 0
    else if (word === 'deleted') group.isDeleted = value !== 0
    else if (word === 'super' || word === 'up') group.isRaised = value > 0
    else if (word === 'sub' || word === 'nosupersub') group.isRaised = false
    else if (word === 'uc') group.fallbackLength = value
    else if (word === 'f') group.font = value
    else if (word === 'deff') this.#defaultFont = value
    else if (word === 'fcharset') this.#fontPages.set(group.font, CODE_PAGES[value])
    else if (word === 'cpg') this.#fontPages.set(group.font, value)
    else if (word === 'ansicpg') this.#codePage = value
    else if (word === 'mac') this.#codePage = 10_000
  }

  #decode(): void {
    if (this.#bytes === '') return

    const page = this.#fontPages.get(this.#group.font ?? this.#defaultFont) ?? this.#codePage
    const encoding = ENCODINGS[page] ?? `windows-${page >= 1250 && page <= 1258 ? page : 1252}`
    const decoder = this.#decoders.get(encoding) ?? new TextDecoder(encoding)
    this.#decoders.set(encoding, decoder)

    this.#add(decoder.decode(Buffer.from(this.#bytes, 'latin1')))
    this.#bytes = ''
  }

  #add(text: string): void {
    const { output, isHidden, isDeleted, isRaised } = this.#group
    if (!isHidden && !isDeleted) output?.add(text, isRaised)
  }
}
