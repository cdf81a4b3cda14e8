/**
 * Extracts the text of a document in the Rich Text Format (RTF 1.9.1).
 */
import { TextDecoder } from '@exodus/bytes/encoding-browser.js'
import { MAX_TEXT_LENGTH, type Section, UnreadError } from '../extraction.ts'
import { MIN_POSITION } from './docx-styles.ts'
import { Term } from './formula.ts'
import { checkBox, fieldText, isSymbolFont, objectText, UNKNOWN_SYMBOL } from './notation.ts'
import { MarkedTables } from './table.ts'
import { TextBuilder } from './text-builder.ts'

/** A control word with its number and the `\*` that may start its group, a byte in hex, a control symbol, a brace, or text. */
const TOKEN =
  /((?<=\{\s{0,2})\\\*\s{0,2})?\\([a-zA-Z]{1,32})(-?\d{1,10})? ?|\\'([\da-fA-F]{2})|\\(.)|([{}])|([^\\{}\r\n]{1,4096})/gs
const MAX_DEPTH = 1_000

const words = (list: string): Set<string> => new Set(list.split(/\s+/))
/** Groups without visible text. Most others of this kind start with `\*`. */
const SKIPPED = words(`colortbl stylesheet info pict nonshppict shprslt listtable revtbl mmathPict
  listoverridetable annotation atnid atnauthor objdata xe tc txe nonesttables pntxta pntxtb upr`)
/** Groups that start with `\*` although they contain visible text. */
const NOT_SKIPPED = words('shpinst do footnote fldinst objclass moMath moMathPara')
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

/** The characters from 0x80 of the two code pages of DOS, which no decoder of the web's encodings has. */
const DOS_PAGES: Record<number, string> = {
  437: 'ÇüéâäàåçêëèïîìÄÅÉæÆôöòûùÿÖÜ¢£¥₧ƒáíóúñÑªº¿⌐¬½¼¡«»░▒▓│┤╡╢╖╕╣║╗╝╜╛┐└┴┬├─┼╞╟╚╔╩╦╠═╬╧╨╤╥╙╘╒╓╫╪┘┌█▄▌▐▀αßΓπΣσµτΦΘΩδ∞φε∩≡±≥≤⌠⌡÷≈°∙·√ⁿ²■\xa0',
  850: 'ÇüéâäàåçêëèïîìÄÅÉæÆôöòûùÿÖÜø£Ø×ƒáíóúñÑªº¿®¬½¼¡«»░▒▓│┤ÁÂÀ©╣║╗╝¢¥┐└┴┬├─┼ãÃ╚╔╩╦╠═╬¤ðÐÊËÈıÍÎÏ┘┌█▄¦Ì▀ÓßÔÒõÕµþÞÚÛÙýÝ¯´\xad±‗¾¶§÷¸°¨·¹³²■\xa0'
}
const DOCUMENT_PAGES: Record<string, number> = { mac: 10_000, pc: 437, pca: 850 }
/** In half points. */
const DEFAULT_SHIFT = 6
/** The result of a check box that has its default state. */
const DEFAULT_RESULT = 25

/** The state that a group inherits, and that its end restores. */
interface Group {
  output: TextBuilder | undefined
  font: number | undefined
  /** The number of characters after `\u` that spell it for older readers. */
  fallbackLength: number
  isHidden: boolean
  isDeleted: boolean
  isStruck: boolean
  shift: number
  isInTable?: boolean
  /** The innermost element of a formula. */
  term?: Term
  /** Runs at the end of this group. It is not inherited. */
  onEnd?(): void
}

const PLAIN = { font: undefined, isHidden: false, isDeleted: false, isStruck: false, shift: 0 }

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
  readonly #fontTable = new TextBuilder()
  readonly #fontNames = new Map<number | undefined, string>()
  /** By control word and number. */
  readonly #styles = new Map<string, Group>()
  /** The properties of the current form field. */
  readonly #field = new Map<string, number>()
  /** The control words that switch on the headers and footers of first and left pages. */
  readonly #pageKinds = new Set<string>()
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
      else
        this.#onControl(
          word ?? symbol ?? '',
          Number(number ?? (word === 'up' || word === 'dn' ? DEFAULT_SHIFT : 1)),
          optional !== undefined
        )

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
      this.#group = { ...this.#group, onEnd: undefined }
    } else {
      const { onEnd } = this.#group
      this.#group = this.#outer.pop() ?? this.#group
      onEnd?.()
    }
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
      const pageKind = { f: 'titlepg', l: 'facingp' }[word.charAt(6)]
      const isShown =
        !group.isHidden && !group.isDeleted && (pageKind === undefined || this.#pageKinds.has(pageKind))
      group.output = isShown ? group.output && this.margins : undefined
      this.margins.endBlock()
    } else if (word === 'u') {
      this.#add(String.fromCharCode(value))
      this.#fallbackLeft = Math.max(0, group.fallbackLength)
    } else if (CHARACTERS.has(word)) this.#add(CHARACTERS.get(word) ?? '')
    else if (!this.#startDestination(word)) this.#setProperty(word, value)

    const tables = this.tables.get(group.output)
    if (tables !== undefined) this.#onTableControl(word, value, tables)
  }

  /** Starts a group whose text is not shown as it is. Returns false for any other control word. */
  #startDestination(word: string): boolean {
    const group = this.#group
    const { output } = group
    const capture = (onEnd: (text: string) => void): void => {
      const captured = new TextBuilder()
      Object.assign(group, { output: output && captured, onEnd: () => onEnd(captured.take()) })
    }

    if (word === 'fonttbl') group.output = this.#fontTable
    else if (word === 'objclass') capture(text => this.#addSign(objectText(text)))
    else if (word === 'fldinst') capture(text => this.#addSign(this.#fieldText(text)))
    else if (word === 'sp')
      capture(text => {
        if (/^\s*fHidden\s*1/.test(text)) this.#group.output = undefined
      })
    else if (output && (word === 'moMath' || (group.term && /^m[a-zA-Z]+$/.test(word) && !group.onEnd))) {
      const term = new Term(word.slice(1), group.term)
      Object.assign(group, { term, output: term.output, onEnd: () => term.end(output) })
    } else return false

    return true
  }

  #fieldText(instruction: string): string {
    const { ffres = DEFAULT_RESULT, ffdefres } = Object.fromEntries(this.#field)
    this.#field.clear()

    if (!instruction.includes('FORMCHECKBOX')) return fieldText(instruction)

    // LibreOffice does not save the state.
    const state = ffres === DEFAULT_RESULT ? ffdefres : ffres
    return state === undefined ? UNKNOWN_SYMBOL : checkBox(state === 1)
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
    else if (word === 'strike' || word === 'striked') group.isStruck = value !== 0
    else if (word === 'super' || word === 'sub') group.shift = word === 'super' ? value : -value
    else if (word === 'nosupersub') group.shift = 0
    else if (word === 'up' || word === 'dn') group.shift = value < MIN_POSITION ? 0 : word === 'up' ? 1 : -1
    else if (word === 's' || word === 'cs') this.#useStyle(word + value)
    else if (word === 'ffres' || word === 'ffdefres') this.#field.set(word, value)
    else if (word === 'titlepg' || word === 'facingp') this.#pageKinds.add(word)
    else if (word === 'sectd') this.#pageKinds.delete('titlepg')
    else if (word === 'uc') group.fallbackLength = value
    else if (word === 'f') group.font = value
    else if (word === 'deff') this.#defaultFont = value
    else if (word === 'fcharset') this.#fontPages.set(group.font, CODE_PAGES[value])
    else if (word === 'cpg') this.#fontPages.set(group.font, value)
    else if (word === 'ansicpg') this.#codePage = value
    else if (Object.hasOwn(DOCUMENT_PAGES, word)) this.#codePage = DOCUMENT_PAGES[word] ?? this.#codePage
  }

  /** The first mention of a style is its definition in the style sheet. */
  #useStyle(name: string): void {
    const group = this.#group
    if (group.output === undefined) this.#styles.getOrInsert(name, group)
    else group.isHidden ||= this.#styles.get(name)?.isHidden === true
  }

  #decode(): void {
    if (this.#bytes === '') return

    const bytes = this.#bytes
    const { font = this.#defaultFont, output } = this.#group
    const page = this.#fontPages.get(font) ?? this.#codePage
    this.#bytes = ''

    if (output === this.#fontTable)
      this.#fontNames.set(font, (this.#fontNames.get(font) ?? '') + bytes.replace(';', ''))
    else if (isSymbolFont(this.#fontNames.get(font)?.trim())) this.#add(bytes)
    else if (page in DOS_PAGES)
      this.#add(bytes.replace(/[\x80-\xff]/g, byte => DOS_PAGES[page]?.[byte.charCodeAt(0) - 0x80] ?? ''))
    else {
      const encoding = ENCODINGS[page] ?? `windows-${page >= 1250 && page <= 1258 ? page : 1252}`
      const decoder = this.#decoders.getOrInsertComputed(encoding, () => new TextDecoder(encoding))
      this.#add(decoder.decode(Buffer.from(bytes, 'latin1')))
    }
  }

  #add(text: string): void {
    const { output, isHidden, isDeleted, isStruck, shift, font = this.#defaultFont } = this.#group
    if (!isHidden && !isDeleted)
      output?.add(text, { isStruck, shift, font: this.#fontNames.get(font)?.trim() })
  }

  /** Adds a text that stands for something else, so that no font applies to it. */
  #addSign(text: string): void {
    const { output, isHidden, isDeleted } = this.#group
    if (!isHidden && !isDeleted) output?.add(text)
  }
}
