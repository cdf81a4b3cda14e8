/**
 * What other nodes are asked: the query as it was typed, or as much of it as the wire takes and every node understands. Hits are
 * compared with the whole query here.
 */
import { type ParsedQuery, prefixOf, wordCount } from '../../catalog/index.ts'
import { MAX_QUERY_TEXT_BYTES, MAX_QUERY_WORDS } from '../../wire/limits.ts'
import { rarestFirst, type WordFrequency } from '../word-index/index.ts'

/** Characters of a word that is too long by itself, so that they surely fit: none takes more than 3 bytes for each. */
const MAX_CHARACTERS = Math.floor(MAX_QUERY_TEXT_BYTES / 3)

/** Of a query that is too long: its rarest word, its filters, then more words, as many as fit. */
export function wireQueryText(query: ParsedQuery, frequency: WordFrequency): string {
  const typed = query.terms.join(' ')
  // Nodes of version 0.1.0 find no beginnings of words, so they are asked for the other ones.
  const isUnderstood = query.wireWords.length === 0 || !query.words.some(word => prefixOf(word) !== undefined)
  if (isUnderstood && fits(typed)) return typed

  const [rarest = typed, ...others] = rarestFirst(query.wireWords, frequency)
  // Values of one filter are alternatives: all of them, or none.
  const filters = Map.groupBy(query.filters, filter => filter.split(':', 1)[0])
  const parts = [rarest, ...filters.values().map(values => values.join(' ')), ...others]
  const taken: string[] = []
  for (const part of parts) if (fits([...taken, part].join(' '))) taken.push(part)
  return taken.length > 0 ? taken.join(' ') : rarest.slice(0, MAX_CHARACTERS).toWellFormed()
}

function fits(text: string): boolean {
  return Buffer.byteLength(text) <= MAX_QUERY_TEXT_BYTES && wordCount(text) <= MAX_QUERY_WORDS
}
