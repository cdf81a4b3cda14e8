/**
 * Words by which names are found, and those of a query.
 *
 * They begin as the protocol has them (wire-words.ts). Besides, what nobody sees parts no word; letters and digits of one look or
 * meaning are one; and scripts written without spaces are cut into pairs as Chinese is. A name also has the parts of its words
 * (`summer` in `SummerPlan`) and words that people write as one (`dont` for `Don't`).
 */
import { asciiDigits } from '../base/ascii-digits.ts'
import { asciiRuns, fold, ONLY_ASCII, pairs, wireWordsOf } from './wire-words.ts'

/** The long-vowel sign and the voicing marks of kana are of no script by themselves. */
const SCRIPTS = ['Han', 'Hiragana', 'Katakana', 'Hangul', 'Thai', 'Lao', 'Khmer', 'Myanmar']
/** Members of a character class. */
export const UNSPACED = `${SCRIPTS.map(script => `\\p{Script=${script}}`).join('')}\\u30fc\\u3099\\u309a`
const RUN = new RegExp(
  `[${UNSPACED}]+|[[\\p{L}\\p{N}]--[${UNSPACED}]][[\\p{L}\\p{N}\\p{M}]--[${UNSPACED}]]*`,
  'gv'
)
const STARTS_UNSPACED = new RegExp(`^[${UNSPACED}]`, 'v')

const APOSTROPHES = /[\u2018\u2019\u02bb\u02bc\u2032\u00b4`]/g
/** Letters to NFKC, which would stick to the word before. */
const TRADE_MARKS = /[\u2120\u2122]/g
/** Between parts of a Persian word, where many type a space, or nothing. */
const ARABIC_NON_JOINER = /(?<=\p{Script=Arabic})\u200c/gu
/** Soft hyphens, zero-width spaces, what chooses the look of an emoji; rings around digits; what stretches Arabic letters. */
const UNSEEN = /[\p{Default_Ignorable_Code_Point}\p{Me}\u0640]/gu
/** Letters that have one place on Arabic, Persian and Urdu keyboards, or are typed for one another. */
const ARABIC: Readonly<Record<string, string>> = {
  '\u06cc': '\u064a',
  '\u0649': '\u064a',
  '\u06d2': '\u064a',
  '\u06a9': '\u0643',
  '\u06d3': '\u064a',
  '\u06c1': '\u0647',
  '\u06c2': '\u0647',
  '\u0629': '\u0647',
  '\u0671': '\u0627'
}
const ARABIC_LETTER = new RegExp(`[${Object.keys(ARABIC).join('')}]`, 'g')

/** Longer runs are hashes and the like: nobody looks for a part of them. */
const LONGEST_PARTED = 32

interface Letters {
  /** Members of a character class. */
  any: string
  upper: string
  lower: string
  digit: string
}

/** What else is found in a name. The same twice: with the letters of all scripts it takes ten times as long. */
function shapes({ any, upper, lower, digit }: Letters, flags: string) {
  const [isFirst, isLast] = [`(?<![${any}${digit}])`, `(?![${any}${digit}])`]
  return {
    long: new RegExp(`[${any}${digit}]{${LONGEST_PARTED + 1},}`, flags),
    /** Where a word has parts: `Summer|Plan`, `HTML|Page`, `S01|E02`, `track|01`. Not in `mp3` or `p2p`. */
    border: new RegExp(
      `(?<=[${lower}])(?=[${upper}])|(?<=[${upper}])(?=[${upper}][${lower}])|(?<=[${digit}]{2})(?=[${any}])|(?<=[${any}]{3})(?=[${digit}])`,
      flags
    ),
    /** What stands inside a word: `Don't`, `R.E.M.` */
    inside: new RegExp(
      `(?<=[${any}])['"\u05f3\u05f4](?=[${any}])|(?<=${isFirst}[${any}])\\.(?=[${any}]${isLast})`,
      flags
    ),
    /** `Wu-Tang`, and short ones like `AC/DC`, with whatever sign a file system allows there. */
    compound: new RegExp(
      `${isFirst}(?:([${any}]+)(?=-([${any}${digit}]+))|([${any}]{1,3})(?=[/_:&+\u2044\u2215\u29f8]([${any}]{1,3})${isLast}))`,
      flags
    )
  }
}
const OF_ASCII = shapes({ any: 'A-Za-z', upper: 'A-Z', lower: 'a-z', digit: '0-9' }, 'g')
/** Whether an ASCII name may have any of that, which most have not. */
const ASCII_PARTS = /[a-z][A-Z]|[A-Z]{2}[a-z]|\d\d[A-Za-z]|[A-Za-z]{3}\d/
const ASCII_COMPOUNDS =
  /[A-Za-z]['"-][A-Za-z\d]|\b[A-Za-z](?:\.[A-Za-z]\b|[A-Za-z]{0,2}[/_:&+][A-Za-z]{1,3}(?![A-Za-z\d]))/
const OF_ALL = shapes({ any: '\\p{L}', upper: '\\p{Lu}', lower: '\\p{Ll}', digit: '\\p{Nd}' }, 'gu')

/** What a query is cut into: words in their order, repeated ones included. */
export function queryWordsOf(text: string): string[] {
  return ONLY_ASCII.test(text) ? asciiRuns(text) : cut(plainText(text))
}

/** The word that `text` is without the signs in it: `wutang` for `Wu-Tang`. Undefined when it is several. */
export function joinedWordOf(text: string): string | undefined {
  const words = queryWordsOf(text.replace(/[^\p{L}\p{N}\p{M}]/gu, ''))
  return words.length === 1 ? words[0] : undefined
}

/**
 * All words by which a name or path is found: first those that it is cut into, in their order, repeated ones included, then its
 * parts and compounds, and what the protocol cuts in another way.
 */
export function wordsOf(text: string): string[] {
  if (ONLY_ASCII.test(text)) {
    const parts = ASCII_PARTS.test(text) ? partsOf(text, OF_ASCII) : []
    const compounds = ASCII_COMPOUNDS.test(text) ? compoundsOf(text, OF_ASCII) : []
    return withOthers(asciiRuns(text), [...parts, ...compounds])
  }
  const seen = plainText(text)
  const words = cut(seen)
  const characters = words.filter(word => STARTS_UNSPACED.test(word)).flatMap(word => [...word])
  const others = [...partsOf(seen, OF_ALL), ...compoundsOf(seen, OF_ALL), ...characters]
  return withOthers(words, [...others, ...wireWordsOf(text)])
}

function withOthers(words: string[], others: readonly string[]): string[] {
  if (others.length === 0) return words
  const known = new Set(words)
  return [...words, ...new Set(others.filter(word => !known.has(word)))]
}

function partsOf(text: string, { long, border }: typeof OF_ALL): string[] {
  const parted = text.replace(long, ' ').replace(border, ' ')
  return parted === text ? [] : queryWordsOf(parted).filter(word => word.length > 1)
}

function compoundsOf(text: string, { inside, compound }: typeof OF_ALL): string[] {
  const closed = text.replace(inside, '')
  const compounds = Array.from(closed.matchAll(compound), ([, a, b, c, d]) => `${a ?? c}${b ?? d}`)
  if (closed !== text) compounds.push(closed)
  return compounds.length === 0 ? [] : queryWordsOf(compounds.join(' '))
}

function cut(text: string): string[] {
  const runs = fold(text).match(RUN) ?? []
  return runs.flatMap(run => (STARTS_UNSPACED.test(run) ? pairs(run) : run))
}

/** `text` as it looks, in the characters that are typed most; still in upper and lower case. */
export function plainText(text: string): string {
  if (ONLY_ASCII.test(text)) return text
  const seen = text
    .replace(APOSTROPHES, "'")
    .replace(TRADE_MARKS, ' ')
    .normalize('NFKC')
    .replace(ARABIC_NON_JOINER, '-')
    .replace(UNSEEN, '')
  return asciiDigits(seen).replace(ARABIC_LETTER, letter => ARABIC[letter] as string)
}
