/**
 * Converts entries and queries to the terms of the full-text index.
 */

import {
  fuzzyPathTokens,
  nameTermsOf,
  type ParsedQuery,
  prefixOf,
  queryWordsOf,
  splitIntoTokens,
  wordsOf
} from '../../catalog/index.ts'
import type { Entry } from '../../wire/entry.ts'
import type { Tags } from '../../wire/tags.ts'

const MIME = /^[\w.+-]+(\/[\w.+-]+)*$/

/** Prefix of an indexed term that only a query's required words may match, not its excluded words. */
const LOOSE = '_'

/** Returns the terms that the index stores for an entry. The caller adds the words of the tags. */
export function entryIndexTerms({ path, mime }: Pick<Entry, 'path' | 'mime'>, tags?: Tags): string {
  return [...termsOf(wordsOf(path), fuzzyPathTokens(path)), ...mimeWords(mime), nameTermsOf(path, tags)].join(
    ' '
  )
}

export function termsOf(words: readonly string[], looseWords: readonly string[]): Set<string> {
  const terms = new Set(words)
  for (const word of looseWords) if (word !== '' && !terms.has(word)) terms.add(LOOSE + word)
  return terms
}

/**
 * Returns the query in FTS5 syntax, or undefined if the index cannot narrow it. The FTS5 query finds every
 * matching entry, and may find false positives.
 *
 * @param prefixes - the terms to look up for each prefix; the caller checks the prefixes that are not listed
 */
export function buildFtsQuery(
  query: ParsedQuery,
  providers?: readonly number[],
  prefixes?: ReadonlyMap<string, string[]>
): string | undefined {
  const terms = query.words.flatMap(word => wordFtsQuery(query, word, '', prefixes) ?? [])
  for (const marks of query.marks ?? []) terms.push(ftsAnyOf(marks.map(quoted)))
  addChoice(
    terms,
    // A file extension is indexed as one or more words of the path.
    [...new Set(query.exts)].map(ext => queryWordsOf(ext))
  )
  addChoice(
    terms,
    [...new Set(query.mimes)].map(mime => [`@${mime}`])
  )
  if (providers !== undefined) terms.push(ftsAnyOf(providers.map(providerTerm).map(quoted)))
  if (terms.length === 0) return undefined
  const excluded = query.excluded
    .filter(words => words.length === 1)
    .flat()
    .filter(word => prefixOf(word) === undefined)
    .map(quoted)
  const text = terms.join(' AND ')
  return excluded.length === 0 ? text : `(${text}) NOT (${excluded.join(' OR ')})`
}

/**
 * Returns the FTS5 expression for one word, or undefined if the index cannot narrow the candidates by this
 * word.
 *
 * @param scope - the prefix of the terms to look up; the keys of `prefixes` have it too
 */
export function wordFtsQuery(
  { alike }: ParsedQuery,
  word: string,
  scope: string,
  prefixes?: ReadonlyMap<string, string[]>
): string | undefined {
  if (prefixOf(word) !== undefined) {
    const completions = prefixes === undefined ? [scope + word] : (prefixes.get(scope + word) ?? [])
    return completions.length === 0 ? undefined : ftsAnyOf(completions.map(quoted))
  }
  const pieces = splitIntoTokens(word)
  const loosely = pieces.map(piece => ftsAnyOf([scope + piece, scope + LOOSE + piece].map(quoted)))
  const spellings = [...(pieces[0] === word ? [] : [word]), ...(alike.get(word) ?? [])]
  return ftsAnyOf([...spellings.map(each => quoted(scope + each)), `(${loosely.join(' AND ')})`])
}

export function ftsAnyOf(terms: readonly string[]): string {
  return `(${terms.join(' OR ')})`
}

/** Adds a term that requires at least one of several word sets. An empty set matches everything. */
function addChoice(terms: string[], choices: string[][]): void {
  if (choices.length === 0 || choices.some(words => words.length === 0)) return
  terms.push(`(${choices.map(words => `(${words.map(quoted).join(' AND ')})`).join(' OR ')})`)
}

function mimeWords(mime: string): string[] {
  const parts = mime.toLowerCase().split('/')
  const prefixes = parts.map((_, i) => parts.slice(0, i + 1).join('/'))
  return prefixes.filter(prefix => MIME.test(prefix)).map(prefix => `@${prefix}`)
}

export function providerTerm(provider: number): string {
  return `@@${provider}`
}

/** Quotes a word for FTS5. Words contain no quotes, so nothing needs escaping. */
function quoted(word: string): string {
  const beginning = prefixOf(word)
  return beginning === undefined ? `"${word}"` : `"${beginning}" *`
}
