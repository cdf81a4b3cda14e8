/**
 * Which hit a person most likely means, by text alone. Who has it and whether that is confirmed is not known here.
 */
import { compareNames } from '../base/hit-folders.ts'
import type { Entry } from '../wire/entry.ts'
import { type TaggedEntry, tagTexts } from '../wire/tags.ts'
import { hasSequence, type ParsedQuery } from './query-text.ts'
import { wordsFor } from './words.ts'

/** Weights are guesses that keep the order: name before path, words in order before scattered, short before long. */
const WORD_IN_NAME = 4
const WORD_IN_PATH = 1
const ALL_IN_NAME = 6
const IN_ORDER = 3
/** Taken off for each further word of the name; at most this many words count. */
const EXTRA_WORD = 0.25
const MAX_EXTRA_WORDS = 20

/**
 * The hits, best first; equal ones as they lie in their folders. Where only filters were given nothing is better than another, and the
 * order stays. So does the given array.
 */
export function rank<H extends { entry: Entry }>(query: ParsedQuery, hits: readonly H[]): H[] {
  if (query.words.length + query.tags.length === 0) return [...hits]
  return hits
    .map(hit => ({ hit, score: textScore(query, hit.entry) }))
    .sort((a, b) => b.score - a.score || compareNames(a.hit.entry.path, b.hit.entry.path))
    .map(({ hit }) => hit)
}

/** How well the text of an entry fits; higher is better, only the order means something. */
export function textScore(query: ParsedQuery, entry: TaggedEntry): number {
  if (entry.tags === undefined) return nameScore(query, entry)
  // The title counts as a second name, and artist and album as folders.
  const { name, tags } = entry
  const path = [entry.path, ...tagTexts(tags)].join('/')
  return Math.max(nameScore(query, { name, path }), nameScore(query, { name: tags.title ?? name, path }))
}

function nameScore(query: ParsedQuery, entry: Pick<Entry, 'name' | 'path'>): number {
  const name = wordsFor(entry.name, query.words)
  const elsewhere = query.words.filter(word => !name.includes(word))
  const inName = query.words.length - elsewhere.length
  // The path ends with the name, so mostly there is nothing left to look for in it.
  const path = elsewhere.length > 0 ? wordsFor(entry.path, elsewhere) : []
  const inPathOnly = elsewhere.filter(word => path.includes(word)).length
  // Where only the folder was meant, the names of what is in it say nothing: an album stays in its order.
  const extra = inName === 0 ? 0 : Math.min(MAX_EXTRA_WORDS, name.length - inName)
  let score = inName * WORD_IN_NAME + inPathOnly * WORD_IN_PATH - extra * EXTRA_WORD
  if (inName === query.words.length) {
    score += ALL_IN_NAME
    if (hasSequence(name, query.words)) score += IN_ORDER
  }
  return score
}
