/**
 * The plain notations for formatting that carries meaning: 2¹⁰, H₂O, x^(A+B), ~~struck out~~, ☒ and the
 * characters of symbol fonts. Every reader uses these, so that all formats read alike.
 */
import { codePoint } from 'dingbat-to-unicode'
import { SUBSCRIPTS, SUPERSCRIPTS } from '../../../../catalog/text-marks.ts'

/** The formatting of a run, as far as it changes what the run says. */
export interface Look {
  /** Positive for raised text, and negative for lowered text. */
  shift?: number
  isStruck?: boolean
  font?: string
  /** The font of the characters in the private use area, if that differs. */
  privateFont?: string
}

/** Stands for a formula that is stored as a picture or in a format of its own. */
export const UNREAD_FORMULA = '[formula]'
export const UNKNOWN_SYMBOL = '\ufffd'

/** Noncharacters that enclose a run until its neighbours are known. */
const [RAISED, LOWERED, STRUCK] = ['\ufdd0', '\ufdd1', '\ufdd2']
const MARKED = /([\ufdd0-\ufdd2])(.*?)\1/gs
/** A stretch of one line or cell, without the spaces around it. */
const STRETCH = /[^\s\p{Cc}](?:[^\p{Cc}]*[^\s\p{Cc}])?/gu
/** Signs that mean the same whether or not they are raised. */
const RAISED_SIGNS = /^[®™©°ºª'′″*∗†‡]+$/
const SYMBOL_FONT = /^(?:symbol|webdings|wingdings(?: [23])?)$/i
/** Few fonts have the exact equivalents of these dingbats. */
const COMMON_SIGNS = new Map(
  '🗹☑ 🗷☒ 🗵☒ 🞎☐ 🞏☐ 🞐☐ 🗶✗ 🗴✗ 🡨← 🡪→ 🡩↑ 🡫↓ 🡸← 🡺→ ⮚➢'.split(' ').map(pair => [...pair] as [string, string])
)

const formsOf = (characters: string): Map<string, string> =>
  new Map([...characters].map(form => [form.normalize('NFKD').replace('−', '-'), form]))
const [RAISED_FORMS, LOWERED_FORMS] = [formsOf(SUPERSCRIPTS), formsOf(SUBSCRIPTS)]

/** Encloses a run in the marks that `withNotation` replaces. */
export function marked(run: string, { shift = 0, isStruck, font, privateFont }: Look): string {
  let text = privateFont ? run.replace(/\p{Co}/gu, character => inFont(character, privateFont)) : run
  if (font !== undefined) text = inFont(text, font)
  if (shift > 0) text = RAISED + text + RAISED
  if (shift < 0) text = LOWERED + text + LOWERED

  return isStruck ? STRUCK + text + STRUCK : text
}

/** Replaces the marks of `marked`. Consecutive runs with the same look count as one. */
export function withNotation(text: string): string {
  return text.replace(/([\ufdd0-\ufdd2])\1/g, '').replace(MARKED, (_, mark: string, run: string) => {
    if (mark === STRUCK) return struck(withNotation(run))
    return run.replace(STRETCH, mark === RAISED ? raised : lowered)
  })
}

export function raised(text: string): string {
  return RAISED_SIGNS.test(text) ? text : shifted(text, RAISED_FORMS, '^')
}

export function lowered(text: string): string {
  return shifted(text, LOWERED_FORMS, '_')
}

function shifted(text: string, forms: ReadonlyMap<string, string>, sign: string): string {
  const characters = Array.from(text.replace(/[−–]/g, '-'), character => forms.get(character))
  return characters.includes(undefined) ? `${sign}(${text})` : characters.join('')
}

/** Marks each word, because a passage may start at any of them. See `withStruckWordsJoined`. */
export function struck(text: string): string {
  return text.replace(/[^\s\p{Cc}]+/gu, '~~$&~~')
}

export function checkBox(isTicked: boolean): string {
  return isTicked ? '☒' : '☐'
}

export function isSymbolFont(font: string | undefined): boolean {
  return font !== undefined && SYMBOL_FONT.test(font)
}

/** Returns the characters that a font draws for a text. A symbol font has each at U+00xx and at U+F0xx. */
export function inFont(text: string, font: string): string {
  if (!isSymbolFont(font)) return text

  return text.replace(/[!-~\x80-\x9f\xa1-\xff\uf020-\uf0ff]/g, character => {
    const sign = codePoint(font, character.charCodeAt(0) & 0xff)?.string ?? UNKNOWN_SYMBOL
    return COMMON_SIGNS.get(sign) ?? sign
  })
}

/** Returns what a Word field shows without having a result, from its instruction. */
export function fieldText(instruction: string): string {
  if (/^\s*EQ\s/i.test(instruction)) return UNREAD_FORMULA

  const [, code, font = ''] = /^\s*SYMBOL\s+(\w+)(?:.*?\\f\s*"([^"]*)")?/i.exec(instruction) ?? []
  return code === undefined ? '' : inFont(String.fromCharCode(Number(code)), font)
}

/** Returns what stands for an embedded object of this class. Other objects count as pictures. */
export function objectText(className = ''): string {
  return /Equation|MathType|\.Math/i.test(className) ? UNREAD_FORMULA : ''
}
