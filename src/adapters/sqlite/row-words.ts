/**
 * Words of entries and of queries as the full-text index has them.
 */
import { beginningOf, type ParsedQuery, queryWordsOf, wordsOf } from '../../catalog/index.ts'
import type { Entry } from '../../wire/entry.ts'

const MIME = /^[\w.+-]+(\/[\w.+-]+)*$/

/** What the index keeps of an entry. */
export function rowWords({ path, mime }: Pick<Entry, 'path' | 'mime'>, provider?: number): string {
  const words = [...new Set(wordsOf(path)), ...mimeWords(mime)].join(' ')
  return provider === undefined ? words : `${words} ${providerWord(provider)}`
}

/**
 * A query in the language of FTS5; undefined when it names nothing that the index knows. What it finds may match, and all that
 * matches is found by it.
 *
 * @param prefixes - what to look up for each prefix; the others are left to the caller
 */
export function matchText(
  query: ParsedQuery,
  provider?: number,
  prefixes?: ReadonlyMap<string, string[]>
): string | undefined {
  const terms: string[] = []
  for (const word of query.words) {
    const choice =
      prefixes === undefined || beginningOf(word) === undefined
        ? new Set([word, query.joined.get(word) ?? word])
        : prefixes.get(word)
    addChoice(
      terms,
      Array.from(choice ?? [], each => [each])
    )
  }
  addChoice(
    terms,
    // An ending is also a word, or words, of the path.
    [...new Set(query.exts)].map(ext => queryWordsOf(ext))
  )
  addChoice(
    terms,
    [...new Set(query.mimes)].map(mime => [`@${mime}`])
  )
  if (provider !== undefined) terms.push(quoted(providerWord(provider)))
  if (terms.length === 0) return undefined
  const excluded = query.excluded
    .filter(words => words.length === 1)
    .flat()
    .filter(word => beginningOf(word) === undefined)
    .map(quoted)
  const text = terms.join(' AND ')
  return excluded.length === 0 ? text : `(${text}) NOT (${excluded.join(' OR ')})`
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

function providerWord(provider: number): string {
  return `@@${provider}`
}

/** No word contains a quote. */
function quoted(word: string): string {
  const beginning = beginningOf(word)
  return beginning === undefined ? `"${word}"` : `"${beginning}" *`
}
