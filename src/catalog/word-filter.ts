/**
 * A Bloom filter of the words and cids of a block of entries. A query for something rare skips most blocks.
 */

import type { EntryKey } from '../wire/entry.ts'
import { fuzzyPathTokens, splitIntoTokens } from './name-pieces.ts'
import { type ParsedQuery, prefixOf, requiredTags } from './query-text.ts'
import { queryWordsOf, wordsOf } from './words.ts'

export const ENTRIES_PER_FILTER = 64
/** With 15 distinct keys per entry, the false positive rate is about one block in 500. */
const FILTER_BITS = 2 ** 14
const HASHES = 4
/** The lengths of the word prefixes that are also added as keys, for prefix queries. Longest first. */
const PREFIX_LENGTHS = [5, 3]

export type WordFilter = Uint8Array

/**
 * Returns a predicate on a block's Bloom filter: whether the block may contain an entry that matches the
 * query, ignoring tags.
 */
export function wordFilterPredicate(query: ParsedQuery): (filter: WordFilter) => boolean {
  if (requiredTags(query).size > 0) return () => false
  const choices = choicesOf(query).map(keys => keys.map(bitsOf))
  return filter => choices.every(choice => choice.some(bits => hasAll(filter, bits)))
}

/**
 * Returns lists of Bloom filter keys for a query. An entry that matches the query has at least one key from
 * each list.
 */
function choicesOf({ words, alike, cids, exts }: ParsedQuery): string[][] {
  const ofWords = words.flatMap(word => {
    const prefix = prefixOf(word)
    if (prefix !== undefined) return [prefixKeys(prefix).slice(0, 1)]
    return splitIntoTokens(word).map(piece => [word, piece, ...(alike.get(word) ?? [])])
  })
  const ofExts = exts.flatMap(ext => queryWordsOf(ext).slice(0, 1))
  return [...ofWords, cids, ofExts.length === exts.length ? ofExts : []].filter(keys => keys.length > 0)
}

function prefixKeys(word: string): string[] {
  return PREFIX_LENGTHS.filter(length => length <= word.length).map(length => `${word.slice(0, length)}*`)
}

export function wordFilterOf(entries: readonly EntryKey[]): WordFilter {
  const filter = new Uint8Array(FILTER_BITS / 8)
  const words = [...new Set(entries.flatMap(({ path }) => [...wordsOf(path), ...fuzzyPathTokens(path)]))]
  for (const key of [...words, ...words.flatMap(prefixKeys), ...entries.map(({ cid }) => cid)])
    for (const bit of bitsOf(key)) filter[bit >> 3] = (filter[bit >> 3] as number) | (1 << (bit & 7))
  return filter
}

function hasAll(filter: WordFilter, bits: readonly number[]): boolean {
  return bits.every(bit => ((filter[bit >> 3] as number) & (1 << (bit & 7))) !== 0)
}

/** Returns the filter's bit positions for a key, from FNV-1a with double hashing. */
function bitsOf(key: string): number[] {
  let hash = 0x811c9dc5
  for (let i = 0; i < key.length; i++) hash = Math.imul(hash ^ key.charCodeAt(i), 0x01000193)
  const bits: number[] = []
  for (let i = 0; i < HASHES; i++) bits.push((hash + i * ((hash >>> 16) | 1)) & (FILTER_BITS - 1))
  return bits
}
