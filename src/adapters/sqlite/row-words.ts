/**
 * Words of entries and of queries as the full-text index has them.
 */

import {
  loosePathWords,
  nameTermsOf,
  type ParsedQuery,
  piecesOf,
  prefixOf,
  queryWordsOf,
  wordsOf
} from '../../catalog/index.ts'
import type { Entry } from '../../wire/entry.ts'
import type { Tags } from '../../wire/tags.ts'

const MIME = /^[\w.+-]+(\/[\w.+-]+)*$/

/** Before a word that only positive words of a query may match. */
const LOOSE = '_'

/** What the index keeps of an entry. The words of its tags are left to the caller. */
export function rowWords({ path, mime }: Pick<Entry, 'path' | 'mime'>, tags?: Tags): string {
  return [...termsOf(wordsOf(path), loosePathWords(path)), ...mimeWords(mime), nameTermsOf(path, tags)].join(
    ' '
  )
}

export function termsOf(words: readonly string[], looseWords: readonly string[]): Set<string> {
  const terms = new Set(words)
  for (const word of looseWords) if (word !== '' && !terms.has(word)) terms.add(LOOSE + word)
  return terms
}

/**
 * A query in the language of FTS5; undefined when it names nothing that the index knows. What it finds may match, and all that
 * matches is found by it.
 *
 * @param prefixes - what to look up for each prefix; the others are left to the caller
 */
export function matchText(
  query: ParsedQuery,
  providers?: readonly number[],
  prefixes?: ReadonlyMap<string, string[]>
): string | undefined {
  const terms = query.words.flatMap(word => wordMatch(query, word, '', prefixes) ?? [])
  for (const marks of query.marks ?? []) terms.push(anyOf(marks.map(quoted)))
  addChoice(
    terms,
    // An ending is also a word, or words, of the path.
    [...new Set(query.exts)].map(ext => queryWordsOf(ext))
  )
  addChoice(
    terms,
    [...new Set(query.mimes)].map(mime => [`@${mime}`])
  )
  if (providers !== undefined) terms.push(anyOf(providers.map(providerWord).map(quoted)))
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
 * Undefined: the index cannot narrow the candidates by this word.
 *
 * @param scope - the prefix of the terms to look up, also in `prefixes`
 */
export function wordMatch(
  { alike }: ParsedQuery,
  word: string,
  scope: string,
  prefixes?: ReadonlyMap<string, string[]>
): string | undefined {
  if (prefixOf(word) !== undefined) {
    const completions = prefixes === undefined ? [scope + word] : (prefixes.get(scope + word) ?? [])
    return completions.length === 0 ? undefined : anyOf(completions.map(quoted))
  }
  const pieces = piecesOf(word)
  const loosely = pieces.map(piece => anyOf([scope + piece, scope + LOOSE + piece].map(quoted)))
  const spellings = [...(pieces[0] === word ? [] : [word]), ...(alike.get(word) ?? [])]
  return anyOf([...spellings.map(each => quoted(scope + each)), `(${loosely.join(' AND ')})`])
}

export function anyOf(terms: readonly string[]): string {
  return `(${terms.join(' OR ')})`
}

/** One of several sets of words must be there. A set without words is met by everything. */
function addChoice(terms: string[], choices: string[][]): void {
  if (choices.length === 0 || choices.some(words => words.length === 0)) return
  terms.push(`(${choices.map(words => `(${words.map(quoted).join(' AND ')})`).join(' OR ')})`)
}

function mimeWords(mime: string): string[] {
  const parts = mime.toLowerCase().split('/')
  const prefixes = parts.map((_, i) => parts.slice(0, i + 1).join('/'))
  return prefixes.filter(prefix => MIME.test(prefix)).map(prefix => `@${prefix}`)
}

export function providerWord(provider: number): string {
  return `@@${provider}`
}

/** No word contains a quote. */
function quoted(word: string): string {
  const beginning = prefixOf(word)
  return beginning === undefined ? `"${word}"` : `"${beginning}" *`
}
