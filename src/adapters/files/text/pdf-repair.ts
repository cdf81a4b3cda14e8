/**
 * Turns the characters that a PDF draws into the text that a reader sees. Pure.
 */
import { RAISED_BORDER } from '../../../catalog/passages.ts'
import { type Glyph, hasRightToLeft, inReadingOrder } from './pdf-reading-order.ts'

/** The characters of a page. Its functions take an index of `text`, and are too slow to call for each. */
export interface DrawnText {
  text: string
  /** The characters that are drawn by another operator than the visible character before them. */
  runStarts: ReadonlySet<number>
  glyphAt(index: number): Glyph
  /** Whether PDFium has inferred this space or line end from a gap. */
  isGenerated(index: number): boolean
  /** Whether the font has no Unicode value for this character, which is then the font's own code. */
  isUnmapped(index: number): boolean
}

interface Page extends DrawnText {
  /** Replacements for characters of `text`, whose indexes therefore stay valid. */
  edits: Map<number, string>
}

/** Accents that TeX draws as separate characters, in the order of their codes in its T1 encoding. */
const ACCENTS = '`´ˆ˜¨˝˚ˇ˘¯˙¸˛'
const COMBINING = '\u0300\u0301\u0302\u0303\u0308\u030b\u030a\u030c\u0306\u0304\u0307\u0327\u0328'
/** PDFium moves the accent of a capital to the end of its run, which is at most a line away. */
const MAX_ACCENT_DISTANCE = 150
/** Accents that can be recognised without their position. */
const LOOSE_ACCENT = /[´¨ˆ][aeiouı]|`(?<=[a-z]`)[aeiou]|˜(?<=[a-z]˜)[nao]|¸c/gi

/** The codes from 0x80 in TeX's T1 encoding. The rest agrees with Latin-1, except for `T1_OTHERS`. */
const T1_LETTERS = 'ĂĄĆČĎĚĘĞĹĽŁŃŇŊŐŔŘŚŠŞŤŢŰŮŸŹŽŻĲİđ§ăąćčďěęğĺľłńňŋőŕřśšşťţűůÿźžżĳ¡¿£'
const T1_OTHERS: Readonly<Record<string, string>> = { '\x19': 'ı', '×': 'Œ', '÷': 'œ', ÿ: 'ß' }
/**
 * TeX's bitmap fonts have no Unicode table, so their ligatures arrive as the control characters from U+001B.
 */
const LIGATURES = ['ff', 'fi', 'fl', 'ffi', 'ffl']
// biome-ignore lint/suspicious/noControlCharactersInRegex: see `LIGATURES`.
const LIGATURE = /[\x1b-\x1f](?:(?=[a-z])|(?<=[a-z].))/g

/** What may be an accent, or a letter of the T1 encoding. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: these are codes of a font.
const TEX_CHARACTER = /[\0-\t\v\f\x19`\x80-\xbf×÷ÿˆˇ˘-˝]|\n(?<!\r.)/gs

/** A narrower gap, as a fraction of the font size, is no space. */
const MAX_LETTER_GAP = 0.2
const LETTER = /\p{L}/u
const LETTER_OR_DIGIT = /[\p{L}\p{N}]/u

export function repairPdfText(drawn: DrawnText): string {
  const page = { ...drawn, edits: new Map<number, string>() }

  for (const { index } of drawn.text.matchAll(TEX_CHARACTER)) repairTexCharacter(page, index)
  for (const { index } of drawn.text.matchAll(/ [lL]/g)) attachStroke(page, index + 1)
  for (const start of drawn.runStarts) markRaisedBorder(page, start)

  return editedText(page)
    .replace(LIGATURE, char => LIGATURES[char.charCodeAt(0) - 0x1b] as string)
    .replace(LOOSE_ACCENT, pair => withAccent(pair.slice(1), ACCENTS.indexOf(pair.charAt(0))))
}

function charAt({ text, edits }: Page, at: number): string {
  return edits.get(at) ?? text.charAt(at)
}

function editedText({ text, edits, glyphAt }: Page): string {
  const isRightToLeft = hasRightToLeft(text)
  if (edits.size === 0 && !isRightToLeft) return text

  const chars = text.split('')
  for (const [at, replacement] of edits) chars[at] = replacement
  return isRightToLeft ? inReadingOrder(chars, glyphAt) : chars.join('')
}

function repairTexCharacter(page: Page, at: number): void {
  const char = page.text.charAt(at)
  const code = char.charCodeAt(0)
  const isUnmapped = page.isUnmapped(at)
  const accent = isUnmapped ? code : ACCENTS.indexOf(char)
  const letter = isUnmapped ? (T1_LETTERS[code - 0x80] ?? T1_OTHERS[char]) : undefined

  if (accent >= 0 && accent < ACCENTS.length) attachAccent(page, at, accent)
  else if (letter !== undefined && isInsideWord(page, at)) page.edits.set(at, letter)
}

/** Symbols such as ° have the codes of T1 letters, but come from another font, which starts a run. */
function isInsideWord(page: Page, at: number): boolean {
  return (
    (LETTER.test(charAt(page, at - 1)) && !page.runStarts.has(at)) ||
    (LETTER.test(charAt(page, at + 1)) && !page.runStarts.has(at + 1))
  )
}

/** Moves an accent to the letter that it is drawn over or under, if there is one. */
function attachAccent(page: Page, at: number, accent: number): void {
  const { left, right, y, size } = page.glyphAt(at)
  const middle = (left + right) / 2
  const first = at - (charAt(page, at - 1) === ' ' ? MAX_ACCENT_DISTANCE : 1)

  for (let i = at + 1; i >= first; i--) {
    if (i === at || !LETTER.test(charAt(page, i))) continue
    const letter = page.glyphAt(i)
    if (middle < letter.left || middle > letter.right || Math.abs(y - letter.y) > size / 2) continue

    page.edits.set(i, withAccent(charAt(page, i), accent))
    page.edits.set(at, '')
    if (i < at - 1) page.edits.set(at - 1, '')
    if (charAt(page, at + 1) === ' ') removeFalseSpace(page, at + 1)
    return
  }
}

function withAccent(letter: string, accent: number): string {
  return letter.replace('ı', 'i') + COMBINING[accent]
}

/** TeX's default encoding draws the stroke of ł before the l, with the code of a space. */
function attachStroke(page: Page, at: number): void {
  if (charAt(page, at - 1) !== ' ' || page.isGenerated(at - 1)) return

  const [stroke, letter] = [page.glyphAt(at - 1), page.glyphAt(at)]
  if (stroke.right <= letter.left || Math.abs(stroke.x - letter.x) > letter.size / 10) return

  page.edits.set(at, charAt(page, at) === 'l' ? 'ł' : 'Ł')
  removeFalseSpace(page, at - 1)
}

function removeFalseSpace(page: Page, at: number): void {
  const before = visibleBefore(page, at)
  if (before >= 0 && areTouching(page.glyphAt(before), page.glyphAt(at + 1))) page.edits.set(at, '')
}

/** Marks the place where a word changes to or from smaller, raised characters. */
function markRaisedBorder(page: Page, at: number): void {
  // PDFium may take the change of the baseline for a line end.
  const before = visibleBefore(page, charAt(page, at - 1) === '\n' ? at - 2 : at)
  if (!LETTER_OR_DIGIT.test(charAt(page, before)) || !LETTER_OR_DIGIT.test(charAt(page, at))) return

  const [first, second] = [page.glyphAt(before), page.glyphAt(at)]
  const [small, large] = first.size < second.size ? [first, second] : [second, first]
  const rise = (small.y - large.y) / large.size
  if (small.size > 0.95 * large.size || rise < 0.15 || rise > 0.7) return
  if (before < at - 1 && !areTouching(first, second)) return

  for (let i = before + 1; i < at; i++) page.edits.set(i, '')
  page.edits.set(at, RAISED_BORDER + charAt(page, at))
}

/** Skips the characters that a repair has removed. */
function visibleBefore(page: Page, at: number): number {
  let before = at - 1
  while (page.edits.get(before) === '') before--
  return before
}

function areTouching(first: Glyph, second: Glyph): boolean {
  return (
    second.left > first.left && second.left - first.right < MAX_LETTER_GAP * Math.max(first.size, second.size)
  )
}
