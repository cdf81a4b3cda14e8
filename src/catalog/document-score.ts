/**
 * Rates a document for a search inside documents. A score uses the document's own facts and constants, never
 * statistics of other documents, which would reveal their words. Pure.
 */
import { SCORES_PER_CLASS } from '../wire/passage.ts'
import { splitExtension } from './name-pieces.ts'
import { MATCH_CLASS, type MatchClass } from './text-terms.ts'
import { wordsOf } from './words.ts'

/** The constants of BM25. The typical length, in characters, replaces the average of a collection. */
const SATURATION = 1.2
const LENGTH_EFFECT = 0.75
const TYPICAL_LENGTH = 8_000
/** A word that is too common to be counted says little about a document. */
const COMMON_WORD_WEIGHT = 0.25
/** The weights of a score's parts add up to less than 1. */
const WEIGHTS = { words: 0.55, name: 0.3, phrase: 0.14 }

export interface DocumentFacts {
  matchClass: MatchClass
  /** The length of the text, in characters. */
  length: number
  /** The number of pages that have all the words. */
  pages: number
  /** Whether a page has the words consecutively, whatever their form and punctuation. */
  hasPhrase: boolean
  /** The occurrences of each word of the query; undefined for a word that is too common to be counted. */
  counts: Array<number | undefined>
  /** See `nameScore`. */
  nameScore: number
}

/** Returns a positive integer, for `Passage.score`. */
export function documentScore(facts: DocumentFacts): number {
  const { matchClass, length, pages, hasPhrase, counts } = facts
  const half = SATURATION * (1 - LENGTH_EFFECT + (LENGTH_EFFECT * length) / TYPICAL_LENGTH)
  const saturated = (count: number): number => count / (count + half)

  let [sum, weights] = [0, 0]
  for (const count of counts) {
    const weight = count === undefined ? COMMON_WORD_WEIGHT : 1
    sum += weight * saturated(count ?? Math.max(pages, 1))
    weights += weight
  }

  const relevance =
    (WEIGHTS.words * sum) / weights + WEIGHTS.name * facts.nameScore + WEIGHTS.phrase * Number(hasPhrase)
  // The lower half of the lowest class is for documents whose words are on different pages.
  const inClass = matchClass === MATCH_CLASS.otherForms ? (Math.sign(pages) + relevance) / 2 : relevance
  return Math.ceil((matchClass + inClass) * SCORES_PER_CLASS)
}

/**
 * Returns 0 for a file name without any word of the query, and 1 for a name that has all of them and no other.
 *
 * @param spellings - of each word of the query
 */
export function nameScore(spellings: readonly string[][], name: string): number {
  const words = wordsOf(splitExtension(name)[0])
  const isInName = (spelling: string): boolean =>
    spelling.endsWith('*')
      ? words.some(word => word.startsWith(spelling.slice(0, -1)))
      : words.includes(spelling)

  const found = spellings.filter(each => each.some(isInName)).length
  return found && (found / spellings.length) * (0.5 + 0.5 * Math.min(1, found / words.length))
}
