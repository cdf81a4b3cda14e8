/**
 * The protocol's tokeniser (../wire/SPEC.md, "Text"). Other nodes split queries into these words, and files
 * are published under them.
 *
 * Text is normalised to NFKC, lower-cased, accent-folded and split at every character that is neither a
 * letter nor a digit. A run of Chinese, Japanese or Korean becomes overlapping bigrams. A change here would
 * break compatibility with other nodes, so add looser matching to words.ts instead.
 */

/**
 * The kana long-vowel sign and voicing marks are listed separately, because Unicode assigns them to none of
 * these scripts.
 */
const CJK = '\\p{Script=Han}\\p{Script=Hiragana}\\p{Script=Katakana}\\p{Script=Hangul}\\u30fc\\u3099\\u309a'
const RUN = new RegExp(`[${CJK}]+|(?:(?![${CJK}])[\\p{L}\\p{N}\\p{M}])+`, 'gu')
const STARTS_CJK = new RegExp(`^[${CJK}]`, 'u')
/** Fast path: most names are ASCII and need no Unicode folding. */
export const ONLY_ASCII = /^[\x20-\x7e]*$/
const ASCII_RUN = /[a-z0-9]+/g

/**
 * Latin, Greek and Cyrillic accents, and Hebrew and Arabic points. Not all of \p{M}, because marks are vowels
 * in Indic scripts and distinguish consonants in Japanese.
 */
const ACCENTS = /[\u0300-\u036f\u0591-\u05bd\u05bf\u05c1\u05c2\u05c4\u05c5\u05c7\u064b-\u065f\u0670]/gu

/** Replacements for letters that users type differently and that Unicode does not decompose. */
const FOLDED: Readonly<Record<string, string>> = {
  ß: 'ss',
  æ: 'ae',
  œ: 'oe',
  ø: 'o',
  ł: 'l',
  đ: 'd',
  ð: 'd',
  þ: 'th',
  ı: 'i',
  ς: 'σ'
}
const FOLDED_LETTER = new RegExp(`[${Object.keys(FOLDED).join('')}]`, 'gu')

/** Returns the words of `text` in order, including duplicates. */
export function protocolTokensOf(text: string): string[] {
  if (ONLY_ASCII.test(text)) return asciiWords(text)
  return wordRunsOf(text).flatMap(run => (STARTS_CJK.test(run) ? bigramsOf(run) : run))
}

/**
 * Like `protocolTokensOf`, but does not split Chinese, Japanese or Korean runs into bigrams, so the result is
 * what a user would count as words.
 */
export function wordRunsOf(text: string): string[] {
  return ONLY_ASCII.test(text) ? asciiWords(text) : (foldText(text).match(RUN) ?? [])
}

export function asciiWords(text: string): string[] {
  return text.toLowerCase().match(ASCII_RUN) ?? []
}

/** Normalises `text`, lower-cases it, strips accents and replaces special letters (`ß` becomes `ss`). */
export function foldText(text: string): string {
  return text
    .normalize('NFKC')
    .toLowerCase()
    .normalize('NFD')
    .replace(ACCENTS, '')
    .normalize('NFC')
    .replace(FOLDED_LETTER, letter => FOLDED[letter] as string)
}

/** Returns the overlapping bigrams of a run, or its only character. */
export function bigramsOf(run: string): string[] {
  const characters = [...run]
  if (characters.length === 1) return characters
  return characters.slice(1).map((character, i) => `${characters[i]}${character}`)
}
