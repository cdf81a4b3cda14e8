/**
 * Turns the characters that a PDF draws into the text that a reader sees. Pure.
 */
import { OPTIONAL_BORDER } from '../../../catalog/passages.ts'
import { OTHER_SPELLING } from '../../../catalog/text-marks.ts'
import { type Glyph, hasRightToLeft, inReadingOrder } from './pdf-reading-order.ts'

/** The characters of a page. Its functions take an index of `text`, and are too slow to call for each. */
export interface DrawnText {
  text: string
  /** The characters that are drawn by another operator than the visible character before them. */
  runStarts: ReadonlySet<number>
  /**
   * The distance of each visible character from the one before, along its baseline, as a fraction of the font size.
   * It is zero within a word of ordinary text, and NaN for a space or a line end.
   */
  gaps: Float32Array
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
 * The characters that stand for ligatures in fonts with a missing or wrong Unicode table: the codes of TeX's T1
 * and OT1 encodings, what macOS makes of the latter, and the glyph numbers of Calibri.
 */
const LIGATURES = new Map(
  Object.entries({ ff: '\x1b\v↵', fi: '\x1c\f', fl: '\x1d\r', ffi: '\x1e\x0e', ffl: '\x1f\x0f✏' })
    .concat(Object.entries({ ti: 'Ɵ', tt: 'Ʃ', tf: 'ƞ', tti: 'ƫ', ft: 'Ō' }))
    .flatMap(([letters, chars]) => Array.from(chars, char => [char, letters] as const))
)
const ANY_LIGATURE = `[${[...LIGATURES.keys()].join('')}]`
/** Those that begin with "ff" cannot begin a word. A carriage return may also end a line. */
const LIGATURE = new RegExp(
  `${ANY_LIGATURE}(?!(?<=\\r)\\n)(?:(?<=[a-z].)|(?<=[A-Z].|[\f\r\x1c\x1dƟ])(?=[a-z]))`,
  'gs'
)
/** A word with one glyph that its font maps to nothing, and what that glyph may be. On macOS, it is the first. */
const WITH_UNKNOWN_GLYPH = /(?<!\S)([^\s\0]*)\0([a-z][^\s\0]*)(?!\S)/g
const UNKNOWN_GLYPHS = ['ffi', 'fi', 'ff', 'fl', 'ti', 'tt', 'ft', '-']

/** What may be an accent, or a letter of the T1 encoding. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: these are codes of a font.
const TEX_CHARACTER = /[\0-\t\v\f\x19`\x80-\xbf×÷ÿˆˇ˘-˝]|\n(?<!\r.)/gs

/** A narrower gap, as a fraction of the font size, is no space. */
const MAX_LETTER_GAP = 0.2
/** Letters that are closer than the first touch. A gap between the two may be a narrow space. */
const MAX_TOUCHING_GAP = 0.07
const MIN_WORD_GAP = 0.12
const BEFORE_GAP = /[\p{L}\p{N},;:?!]/u
const LETTER = /\p{L}/u
const LETTER_OR_DIGIT = /[\p{L}\p{N}]/u

export function repairPdfText(drawn: DrawnText): string {
  const page = { ...drawn, edits: new Map<number, string>() }

  for (const { index } of drawn.text.matchAll(TEX_CHARACTER)) repairTexCharacter(page, index)
  for (const { index } of drawn.text.matchAll(/ [lL]/g)) attachStroke(page, index + 1)
  for (const start of drawn.runStarts) markRaisedBorder(page, start)
  for (let at = 1; at < drawn.gaps.length; at++) {
    const gap = drawn.gaps[at] as number
    if (!isAfterSpace(page, at)) {
      if (gap > MAX_TOUCHING_GAP) separateAtGap(page, at)
    } else if (Math.abs(gap) < MAX_TOUCHING_GAP) joinTouching(page, at)
  }

  const text = editedText(page)
    .replace(LIGATURE, char => LIGATURES.get(char) ?? char)
    .replace(LOOSE_ACCENT, pair => withAccent(pair.slice(1), ACCENTS.indexOf(pair.charAt(0))))
  return text.includes('\0') ? text.replace(WITH_UNKNOWN_GLYPH, withEverySpelling) : text
}

function withEverySpelling(word: string, before: string, after: string): string {
  const spellings = UNKNOWN_GLYPHS.map(glyph => before + glyph + after)
  return [/[aeiou]$/i.test(before) ? spellings.shift() : word, ...spellings].join(` ${OTHER_SPELLING}`)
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
  page.edits.set(at, OPTIONAL_BORDER + charAt(page, at))
}

/**
 * Joins letters that touch on one baseline, although PDFium has put a space or a line end between them. Beside a
 * subscript, both spellings are indexed.
 */
function joinTouching(page: Page, at: number): void {
  const before = at - (page.text[at - 1] === '\n' ? 3 : 2)
  const pair = [charAt(page, before), page.text.charAt(at)]
  if (!pair.every(char => LETTER_OR_DIGIT.test(char)) || !LETTER.test(pair.join())) return
  if (page.edits.has(at - 1) || !page.isGenerated(at - 1)) return

  const [first, second] = [page.glyphAt(before), page.glyphAt(at)]
  const [small, large] = first.size < second.size ? [first, second] : [second, first]
  const drop = (large.y - small.y) / large.size
  const isOneWord = Math.abs(drop) <= MAX_TOUCHING_GAP && pair.every(char => LETTER.test(char))
  if (!isOneWord && !(small.size < large.size && drop > 0 && drop < 0.7)) return

  for (let i = before + 1; i < at; i++) page.edits.set(i, '')
  if (!isOneWord) page.edits.set(at - 1, OPTIONAL_BORDER)
}

/** Separates characters that have a gap, but no space. If the gap is narrow, both spellings are indexed. */
function separateAtGap(page: Page, at: number): void {
  const [before, char] = [charAt(page, at - 1), charAt(page, at)]
  if (!BEFORE_GAP.test(before) || !LETTER_OR_DIGIT.test(char) || hasRightToLeft(before + char)) return

  // In spaced-out text and in bitmap fonts, every letter has a gap.
  const inWord = [at - 1, at, at + 1].filter(i => !isAfterSpace(page, i)).map(i => page.gaps[i] ?? Number.NaN)
  const usual = Math.max(0, Math.min(...inWord.filter(Number.isFinite)))
  const extra = (page.gaps[at] as number) - usual
  if (extra <= MAX_TOUCHING_GAP) return

  // The gaps of a bitmap font are only estimated, and digits are often set loosely.
  const { left, right, size } = page.glyphAt(at)
  const least =
    right - left > 3 * size ? 2 * MAX_LETTER_GAP : LETTER.test(char) ? MIN_WORD_GAP : MAX_LETTER_GAP
  if (extra > least) page.edits.set(at, ` ${char}`)
  else if (LETTER.test(before + char)) page.edits.set(at, OPTIONAL_BORDER + char)
}

function isAfterSpace({ gaps }: Page, at: number): boolean {
  return Number.isNaN(gaps[at - 1])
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
