/**
 * Selects the words under which a file is indexed, and those by which a query is looked up.
 */
import { normaliseCharacters, type ParsedQuery, protocolTokensOf } from '../../catalog/index.ts'
import { MAX_QUERY_TEXT_BYTES } from '../../wire/limits.ts'

/** The maximum word length, in bytes. A longer word does not fit in a query. */
const MAX_WORD_BYTES = MAX_QUERY_TEXT_BYTES
const MIN_WORD_CHARACTERS = 2
/**
 * Filters out tokens without a letter or digit, because the protocol's tokeniser treats an emoji's variation
 * selector as a word.
 */
const HAS_LETTER_OR_DIGIT = /[\p{L}\p{N}]/u

/**
 * Words that do not help to identify a file: the function words of some languages, and common file
 * extensions. They are written without accents, as `protocolTokensOf` returns them.
 */
const STOP_WORDS = new Set(
  `a an and are as at be by for from in is it of on or the to with
  al con de del el en la las los por que se su un una y
  da do dos das e em na no o os para um uma
  das den der die ein eine im ist mit und von zu
  au aux des du et le les par pour sur un une
  di gli il lo nel per
  avi doc docx flac gif htm html iso jpeg jpg json m4a mkv mov mp3 mp4 mpeg mpg ogg pdf png svg tar gz txt wav webm webp xls xlsx xml zip`
    .split(/\s+/)
    .filter(word => word !== '')
)

/** Returns the number of entries known to this node that contain a word. */
export type WordFrequency = (word: string) => number

/** Whether a word is worth indexing. */
export function isIndexWord(word: string): boolean {
  if (STOP_WORDS.has(word) || Buffer.byteLength(word) > MAX_WORD_BYTES || !HAS_LETTER_OR_DIGIT.test(word))
    return false
  // Count code points in a short word, because two UTF-16 units may be a single character.
  return word.length > MIN_WORD_CHARACTERS || [...word].length >= MIN_WORD_CHARACTERS
}

/**
 * Returns the distinct index words of a path, tokenised both as is and after `normaliseCharacters`, which
 * removes e.g. the invisible characters after an emoji.
 */
export function indexWords(path: string): string[] {
  const plain = normaliseCharacters(path)
  const words = protocolTokensOf(path)
  return [...new Set(plain === path ? words : [...words, ...protocolTokensOf(plain)])].filter(isIndexWord)
}

/**
 * Returns the words by which a query can be looked up, rarest first. Empty if it has only stop words and
 * filters.
 */
export function lookupWords(query: ParsedQuery, frequency: WordFrequency): string[] {
  return rarestFirst(query.wireWords.filter(isIndexWord), frequency)
}

/**
 * Sorts words rarest first. Ties go to the longer word, which is usually rarer in the rest of the network.
 */
export function rarestFirst(words: readonly string[], frequency: WordFrequency): string[] {
  if (words.length < 2) return [...words]
  const counted = words.map(word => ({ word, count: frequency(word) }))
  counted.sort((a, b) => a.count - b.count || b.word.length - a.word.length || (a.word < b.word ? -1 : 1))
  return counted.map(({ word }) => word)
}
