/**
 * Spelling suggestions for a query without matches. A store finds entries that nearly match, and the
 * searching node derives the suggestions from them, so no peer supplies suggestion text. Pure.
 */
import { tryOrUndefined } from '../base/try-or-undefined.ts'
import { MAX_NEAR_MATCHES } from '../wire/limits.ts'
import type { TaggedEntry } from '../wire/tags.ts'
import { QueryError } from './errors.ts'
import { bestMatches } from './matching-entries.ts'
import { exactNameTerms } from './name-terms.ts'
import type { EntryStore, SearchRange } from './ports.ts'
import {
  entryWords,
  matches,
  matchesQueryWords,
  type ParsedQuery,
  parseQuery,
  prefixOf
} from './query-text.ts'
import { Scorer } from './ranking.ts'
import { editDistance, isCorrectable, spellingVariantsOf } from './spelling.ts'
import { queryWordsOf } from './words.ts'

const MAX_SUGGESTIONS = 3
const MAX_WORDS = 12
const CANDIDATES = 100
/**
 * Maximum lookups per word. A common spelling variant can fill the result, so the lookup is repeated without
 * the variants already found.
 */
const SPELLING_ROUNDS = 3
/** A spelling suggestion may correct two typos in a query word of at least this length. */
const LONG_WORD = 7
/** When spelling suggestions are ranked, omitting a query word counts as this many typos. */
const DROPPED_WORD = 3

type Store = Pick<EntryStore, 'search'>

interface Suggestion {
  query: ParsedQuery
  mistakes: number
  /** The suggestion's best match; `count` is its number of matches. */
  entry: TaggedEntry
  score: number
  count: number
}

export function canSuggest({ words, cids }: ParsedQuery): boolean {
  return words.length > 0 && words.length <= MAX_WORDS && cids.length === 0 && !words.some(prefixOf)
}

/** Returns the best match of each corrected query that the user may have meant. */
export function similarEntries(
  store: Store,
  query: ParsedQuery,
  range: Omit<SearchRange, 'limit' | 'cursor'>,
  now: number
): TaggedEntry[] {
  if (!canSuggest(query)) return []
  let isTruncated = false
  const read = (changes: Partial<ParsedQuery>): { entries: TaggedEntry[]; isWhole: boolean } => {
    const { matches, cursor } = store.search(
      { ...query, phrases: [], ...changes },
      { ...range, limit: CANDIDATES }
    )
    isTruncated ||= cursor !== undefined
    return { entries: matches.map(({ entry }) => entry), isWhole: cursor === undefined }
  }
  const found = read({ words: [], marks: exactNameTerms(query) }).entries
  for (const word of query.words) {
    const words = query.words.filter(other => other !== word)
    const rest = words.length > 0 ? read({ words }) : undefined
    found.push(...(rest?.entries ?? []))
    let variants = rest?.isWhole ? [] : spellingVariantsOf(word)
    for (let round = 0; round < SPELLING_ROUNDS && variants.length > 0; round++) {
      const { entries, isWhole } = read({ alike: new Map(query.alike).set(word, variants) })
      const seen = new Set(entries.flatMap(entryWords))
      found.push(...entries)
      variants = isWhole ? [] : variants.filter(variant => !seen.has(variant))
    }
  }
  const best = ranked(query, found, now).slice(0, MAX_NEAR_MATCHES)
  if (!isTruncated || best.length === 1) return best.map(({ entry }) => entry)
  return best.map(({ query: corrected, entry }) => {
    const scorer = new Scorer(corrected)
    return bestMatches(store, corrected, { ...range, limit: 1 })
      .matches.map(offer => ({ entry: offer.entry, score: scorer.score(offer.entry) }))
      .reduce((best, each) => (each.score > best.score ? each : best), { entry, score: 0 }).entry
  })
}

/** Returns the suggested queries, best first. Each matches at least one of `entries`. */
export function suggestionsFrom(query: ParsedQuery, entries: readonly TaggedEntry[], now: number): string[] {
  return ranked(query, entries, now)
    .slice(0, MAX_SUGGESTIONS)
    .map(({ query: { text } }) => text)
}

function ranked(query: ParsedQuery, entries: readonly TaggedEntry[], now: number): Suggestion[] {
  const parsed = new Map<string, { query: ParsedQuery; scorer: Scorer } | undefined>()
  const parse = (text: string): ReturnType<typeof parsed.get> => {
    const corrected = parsed.has(text) ? undefined : tryOrUndefined(QueryError, () => parseQuery(text, now))
    if (!parsed.has(text)) parsed.set(text, corrected && { query: corrected, scorer: new Scorer(corrected) })
    return parsed.get(text)
  }
  const best = new Map<string, Suggestion>()
  for (const entry of entries)
    for (const [text, mistakes] of correctionsFor(query, entry)) {
      const corrected = parse(text)
      if (corrected === undefined || !matches(corrected.query, entry)) continue
      const next = { query: corrected.query, mistakes, entry, score: corrected.scorer.score(entry), count: 0 }
      const known = best.get(text) ?? next
      best.set(text, { ...(next.score > known.score ? next : known), count: known.count + 1 })
    }
  const all = [...best.values()].sort(
    (a, b) => a.mistakes - b.mistakes || b.score - a.score || b.count - a.count
  )
  return all[0]?.mistakes === 1 ? all.filter(({ mistakes }) => mistakes < DROPPED_WORD) : all
}

function* correctionsFor(
  query: ParsedQuery,
  entry: TaggedEntry
): Generator<[text: string, mistakes: number]> {
  const present = new Set(entryWords(entry))
  const missing = query.words.filter(
    word => !present.has(word) && !matchesQueryWords({ ...query, words: [word], phrases: [] }, entry)
  )
  for (const [i, word] of query.words.entries()) {
    const next = query.words[i + 1] ?? ''
    if (next !== '' && missing.length > 0 && present.has(word + next))
      yield [rewritten(query, { [word]: word + next, [next]: '' }), 1]
  }
  const [word, another] = missing
  if (word === undefined || another !== undefined) return
  const allowed = !isCorrectable(word) ? 0 : word.length < LONG_WORD ? 1 : 2
  for (const other of present) {
    const rest = word.startsWith(other) ? word.slice(other.length) : ''
    const mistakes = other === '' ? Infinity : editDistance(word, other, allowed)
    if (rest !== '' && present.has(rest)) yield [rewritten(query, { [word]: `${other} ${rest}` }), 1]
    if (mistakes <= allowed) yield [rewritten(query, { [word]: other }), mistakes]
  }
  if (query.words.length > 1) yield [rewritten(query, { [word]: '' }), DROPPED_WORD]
}

/** Returns the query text with words replaced. Filters, exclusions and unaffected terms are unchanged. */
function rewritten({ terms, filters }: ParsedQuery, replacements: Readonly<Record<string, string>>): string {
  const rewrite = (term: string): string => {
    const words = filters.includes(term) || term.startsWith('-') ? [] : queryWordsOf(term)
    if (!words.some(word => Object.hasOwn(replacements, word))) return term
    const text = words
      .map(word => (Object.hasOwn(replacements, word) ? replacements[word] : word))
      .filter(Boolean)
      .join(' ')
    return term.startsWith('"') && text.includes(' ') ? `"${text}"` : text
  }
  return terms.map(rewrite).filter(Boolean).join(' ')
}
