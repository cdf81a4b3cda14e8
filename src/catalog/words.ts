/**
 * Tokenises file names and queries for search.
 *
 * Extends the protocol's tokeniser (wire-words.ts): invisible characters do not split a word, letters and
 * digits with the same appearance or meaning are unified, and all scripts written without spaces are split
 * into bigrams like Chinese. A name also yields the parts of its words (`summer` in `SummerPlan`) and joined
 * forms (`dont` for `Don't`).
 */
import { toAsciiDigits } from '../base/ascii-digits.ts'
import { asciiWords, bigramsOf, foldText, ONLY_ASCII, protocolTokensOf } from './wire-words.ts'

/**
 * Scripts written without spaces. `UNSPACED_SCRIPT_CHARS` adds the kana long-vowel sign and voicing marks,
 * which belong to none of them.
 */
const SCRIPTS = ['Han', 'Hiragana', 'Katakana', 'Hangul', 'Thai', 'Lao', 'Khmer', 'Myanmar']
/** The characters of the scripts written without spaces, as the body of a regex character class. */
export const UNSPACED_SCRIPT_CHARS = `${SCRIPTS.map(script => `\\p{Script=${script}}`).join('')}\\u30fc\\u3099\\u309a`
const RUN = new RegExp(
  `[${UNSPACED_SCRIPT_CHARS}]+|[[\\p{L}\\p{N}]--[${UNSPACED_SCRIPT_CHARS}]][[\\p{L}\\p{N}\\p{M}]--[${UNSPACED_SCRIPT_CHARS}]]*`,
  'gv'
)
const STARTS_UNSPACED = new RegExp(`^[${UNSPACED_SCRIPT_CHARS}]`, 'v')

const APOSTROPHES = /[\u2018\u2019\u02bb\u02bc\u2032\u00b4`]/g
/** Trademark and service mark signs. NFKC turns them into letters, which would join the preceding word. */
const TRADE_MARKS = /[\u2120\u2122]/g
/**
 * The zero-width non-joiner between the parts of a Persian word, where many users type a space or nothing.
 */
const ARABIC_NON_JOINER = /(?<=\p{Script=Arabic})\u200c/gu
/** Soft hyphens, zero-width spaces, emoji variation selectors, enclosing marks and the Arabic tatweel. */
const INVISIBLE = /[\p{Default_Ignorable_Code_Point}\p{Me}\u0640]/gu
/** Letters that share a key on Arabic, Persian and Urdu keyboards, or are typed interchangeably. */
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

/**
 * The longest word that is split into parts. Longer runs are hashes or similar, whose parts users do not
 * search for.
 */
const MAX_SPLIT_LENGTH = 32

interface Letters {
  /** Each field is the body of a regex character class. */
  any: string
  upper: string
  lower: string
  digit: string
}

/**
 * Builds the patterns that find word parts and compounds. ASCII has its own set, because the Unicode set is
 * ten times slower.
 */
function buildPatterns({ any, upper, lower, digit }: Letters, flags: string) {
  const [isFirst, isLast] = [`(?<![${any}${digit}])`, `(?![${any}${digit}])`]
  return {
    long: new RegExp(`[${any}${digit}]{${MAX_SPLIT_LENGTH + 1},}`, flags),
    /**
     * Boundaries within a word: `Summer|Plan`, `HTML|Page`, `S01|E02`, `track|01`. There are none in `mp3` or
     * `p2p`.
     */
    border: new RegExp(
      `(?<=[${lower}])(?=[${upper}])|(?<=[${upper}])(?=[${upper}][${lower}])|(?<=[${digit}]{2})(?=[${any}])|(?<=[${any}]{3})(?=[${digit}])`,
      flags
    ),
    /** Punctuation inside a word, as in `Don't` and `R.E.M.` */
    inside: new RegExp(
      `(?<=[${any}])['"\u05f3\u05f4](?=[${any}])|(?<=${isFirst}[${any}])\\.(?=[${any}]${isLast})`,
      flags
    ),
    /**
     * Compounds such as `Wu-Tang`, and short ones such as `AC/DC` with any separator that a file name may use
     * instead.
     */
    compound: new RegExp(
      `${isFirst}(?:([${any}]+)(?=-([${any}${digit}]+))|([${any}]{1,3})(?=[/_:&+\u2044\u2215\u29f8]([${any}]{1,3})${isLast}))`,
      flags
    )
  }
}
const ASCII_PATTERNS = buildPatterns({ any: 'A-Za-z', upper: 'A-Z', lower: 'a-z', digit: '0-9' }, 'g')
/** Quick checks for whether an ASCII name may have word parts or compounds. Most names have neither. */
const ASCII_PARTS = /[a-z][A-Z]|[A-Z]{2}[a-z]|\d\d[A-Za-z]|[A-Za-z]{3}\d/
const ASCII_COMPOUNDS =
  /[A-Za-z]['"-][A-Za-z\d]|\b[A-Za-z](?:\.[A-Za-z]\b|[A-Za-z]{0,2}[/_:&+][A-Za-z]{1,3}(?![A-Za-z\d]))/
const UNICODE_PATTERNS = buildPatterns(
  { any: '\\p{L}', upper: '\\p{Lu}', lower: '\\p{Ll}', digit: '\\p{Nd}' },
  'gu'
)

/** Splits a query into words, in order, including duplicates. */
export function queryWordsOf(text: string): string[] {
  return ONLY_ASCII.test(text) ? asciiWords(text) : tokenise(normaliseCharacters(text))
}

/**
 * Like `queryWordsOf`, but each run of bigrams is followed by its last character. Every character of an unspaced
 * script then starts one word, so that a lone character is found as a prefix.
 */
export function indexWordsOf(text: string): string[] {
  return ONLY_ASCII.test(text) ? asciiWords(text) : tokenise(normaliseCharacters(text), overlappingPairsOf)
}

/** Whether a word is a single character of a script that is written without spaces. */
export function isLoneCharacter(word: string): boolean {
  return STARTS_UNSPACED.test(word) && [...word].length === 1
}

/**
 * Returns `text` as one word without punctuation, e.g. `wutang` for `Wu-Tang`. Undefined unless that gives
 * exactly one word.
 */
export function joinIntoOneWord(text: string): string | undefined {
  const words = queryWordsOf(text.replace(/[^\p{L}\p{N}\p{M}]/gu, ''))
  return words.length === 1 ? words[0] : undefined
}

/**
 * Returns all searchable words of a name or path: first its words in order, including duplicates, then its
 * word parts, its compounds, and any words that the protocol tokenises differently.
 */
export function wordsOf(text: string): string[] {
  if (ONLY_ASCII.test(text)) {
    const parts = ASCII_PARTS.test(text) ? partsOf(text, ASCII_PATTERNS) : []
    const compounds = ASCII_COMPOUNDS.test(text) ? compoundsOf(text, ASCII_PATTERNS) : []
    return withExtraWords(asciiWords(text), [...parts, ...compounds])
  }
  const plain = normaliseCharacters(text)
  const words = tokenise(plain)
  const characters = words.filter(word => STARTS_UNSPACED.test(word)).flatMap(word => [...word])
  const extra = [...partsOf(plain, UNICODE_PATTERNS), ...compoundsOf(plain, UNICODE_PATTERNS), ...characters]
  return withExtraWords(words, [...extra, ...protocolTokensOf(text)])
}

function withExtraWords(words: string[], extra: readonly string[]): string[] {
  if (extra.length === 0) return words
  const known = new Set(words)
  return [...words, ...new Set(extra.filter(word => !known.has(word)))]
}

function partsOf(text: string, { long, border }: typeof UNICODE_PATTERNS): string[] {
  const split = text.replace(long, ' ').replace(border, ' ')
  return split === text ? [] : queryWordsOf(split).filter(word => word.length > 1)
}

function compoundsOf(text: string, { inside, compound }: typeof UNICODE_PATTERNS): string[] {
  const closed = text.replace(inside, '')
  const compounds = Array.from(closed.matchAll(compound), ([, a, b, c, d]) => `${a ?? c}${b ?? d}`)
  if (closed !== text) compounds.push(closed)
  return compounds.length === 0 ? [] : queryWordsOf(compounds.join(' '))
}

function tokenise(text: string, splitRun = bigramsOf): string[] {
  const runs = foldText(text).match(RUN) ?? []
  return runs.flatMap(run => (STARTS_UNSPACED.test(run) ? splitRun(run) : run))
}

function overlappingPairsOf(run: string): string[] {
  return [...run].map((character, i, all) => character + (all[i + 1] ?? ''))
}

/**
 * Removes invisible characters and replaces look-alike characters with their most commonly typed form.
 * Preserves case.
 */
export function normaliseCharacters(text: string): string {
  if (ONLY_ASCII.test(text)) return text
  const plain = text
    .replace(APOSTROPHES, "'")
    .replace(TRADE_MARKS, ' ')
    .normalize('NFKC')
    .replace(ARABIC_NON_JOINER, '-')
    .replace(INVISIBLE, '')
  return toAsciiDigits(plain).replace(ARABIC_LETTER, letter => ARABIC[letter] as string)
}
