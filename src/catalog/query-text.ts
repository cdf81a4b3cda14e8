import { MAX_TYPED_QUERY_BYTES } from '../wire/limits.ts'
import { TAG_FIELDS, type TagField, type TaggedEntry, type Tags, tagTexts } from '../wire/tags.ts'
import { QueryError } from './errors.ts'
import { comparedPieces, loosePathWords, looseWordsOf, piecesOf } from './name-pieces.ts'
import { addFilter, FILTER_TERM, isFilter } from './query-filters.ts'
import { runsOf, wireWordsOf } from './wire-words.ts'
import { joinedWordOf, queryWordsOf, UNSPACED, wordsOf } from './words.ts'

export interface ParsedQuery {
  /** As it was written. */
  text: string
  /** What stands between its spaces, as every node reads it; without what has no word. */
  terms: string[]
  /** Those of `terms` that are filters. */
  filters: string[]
  /** Distinct words that must all be in the path; those of phrases, too. `holid*` is in it when a word begins so. */
  words: string[]
  /** The same as other nodes cut them, and as the word index has them: whole words only. */
  wireWords: string[]
  /** Words that stand for some of `words`, too: `dont` for the `don` and the `t` of `don't`. */
  alike: Map<string, string[]>
  /** What names are compared with for ranking: the pieces of the words in their order, or else those of the tag filters. */
  pieces: string[]
  /** A hint for a store with an index: only entries that have one mark of each list are wanted. See name-terms.ts. */
  marks?: string[][]
  /** Words that must follow one another in the path. */
  phrases: string[][]
  /** Words, or sequences of words, that must not be in the path. */
  excluded: string[][]
  /** Media types, `video` or `video/mp4`, in lower case. Empty: any. */
  mimes: string[]
  /** Endings of the name without the leading dot, in lower case. Empty: any. */
  exts: string[]
  /** Cids as text, version 1 in base32. Empty: any. */
  cids: string[]
  tags: TagFilter[]
  /** Bytes, both ends included. */
  minSize: number
  maxSize: number
  /** ms since the epoch; entries modified before it do not match. */
  newerThan: number
}

interface TagFilter {
  field: TagField
  /** Its words or its phrase. */
  value: ParsedQuery
  isExcluded: boolean
}

/** No space follows the colon: `Title: Subtitle` is a common file name. */
const TAG_TERM = `(-?)(${TAG_FIELDS.join('|')}):(?:"([^"]*)"?|(\\S+))`
const TAG_FILTER = new RegExp(`^${TAG_TERM}$`, 'i')
const TERM = new RegExp(`(-?)"([^"]*)"?|${FILTER_TERM}|${TAG_TERM}|\\S+`, 'gi')
/** Fewer letters begin too many words; where a name is cut into pairs, each part of it is found anyway. */
const BEGINNING = new RegExp(`(?:(?![${UNSPACED}])[\\p{L}\\p{N}\\p{M}]){3,}\\*$`, 'u')
const CURLY_QUOTES = /[“”„«»]/g
/** What phones and word processors make of a `-` before a word. */
const DASHES = /(?<!\S)[‐‑–—−](?=\S)/g
/** ASCII as Chinese and Japanese keyboards give it. */
const FULL_WIDTH = /[\uff01-\uff5e]/g
/** Comes along with what is copied. Joiners are kept: they part Persian words. */
const UNSEEN = /[\p{Default_Ignorable_Code_Point}--[\u200c\u200d]]/gv

/**
 * Reads a query. `now`: ms since the epoch, from which `newer:` counts back.
 *
 * @throws QueryError
 */
export function parseQuery(text: string, now: number): ParsedQuery {
  const bytes = Buffer.byteLength(text)
  if (bytes > MAX_TYPED_QUERY_BYTES)
    throw new QueryError({ code: 'too-long', bytes, limit: MAX_TYPED_QUERY_BYTES })

  const query = emptyQuery(text)
  for (const [term, minus, quoted] of termsOf(text)) {
    const filters = quoted == null ? (addTagFilter(query, term) ?? addFilter(query, term, now)) : undefined
    if (filters !== undefined) {
      query.filters.push(...filters)
      query.terms.push(...filters)
    } else {
      const isExcluded = quoted == null ? term.startsWith('-') : minus === '-'
      const hasWords = addWords(query, quoted ?? term, isExcluded, quoted != null)
      if (hasWords) query.terms.push(quoted == null ? term : `${minus}"${quoted}"`)
    }
  }
  if (query.words.length === 0 && query.filters.every(filter => filter.startsWith('-')))
    throw new QueryError({ code: 'empty' })
  if (query.words.length === 0)
    query.pieces = query.tags.flatMap(({ value, isExcluded }) => (isExcluded ? [] : value.pieces))
  query.words = [...new Set(query.words)]
  query.wireWords = [...new Set(query.wireWords)]
  return query
}

export const EVERYTHING = parseQuery('size:>=0', 0)

function emptyQuery(text: string): ParsedQuery {
  return {
    text,
    terms: [],
    filters: [],
    words: [],
    wireWords: [],
    alike: new Map(),
    pieces: [],
    phrases: [],
    excluded: [],
    mimes: [],
    exts: [],
    cids: [],
    tags: [],
    minSize: 0,
    maxSize: Infinity,
    newerThan: -Infinity
  }
}

/** Reads `artist:nina` or `-album:"at the gate"`. @returns as `addFilter`; a tag's name without a word is no filter */
function addTagFilter(query: ParsedQuery, term: string): string[] | undefined {
  const [, minus, name, quoted, word = ''] = TAG_FILTER.exec(term) ?? []
  if (name === undefined) return undefined
  const field = name.toLowerCase() as TagField
  const value = emptyQuery(quoted === undefined ? word : `"${quoted}"`)
  if (!addWords(value, quoted ?? word, false, quoted !== undefined)) return undefined
  query.tags.push({ field, value, isExcluded: minus === '-' })
  return [`${minus}${field}:${value.text}`]
}

/** For each tag that a match must have, the values of which one must fit. */
export function requiredTags({ tags }: ParsedQuery): Map<TagField, TagFilter[]> {
  return Map.groupBy(
    tags.filter(({ isExcluded }) => !isExcluded),
    ({ field }) => field
  )
}

/** Whether the tags of a file can decide if it matches. */
export function dependsOnTags({ words, excluded, tags }: ParsedQuery): boolean {
  return words.length + excluded.length + tags.length > 0
}

/** Words of a query, of which other nodes take MAX_QUERY_WORDS, whether or not its filters can be read. */
export function wordCount(text: string): number {
  let words = 0
  for (const [term, , quoted] of termsOf(text)) {
    if (quoted != null || !isFilter(term)) words += runsOf(quoted ?? term).length
  }
  return words
}

/** Whether `entry` is what `query` asks for. */
export function matches(query: ParsedQuery, entry: TaggedEntry): boolean {
  return matchesFilters(query, entry) && hasWords(query, entry)
}

/** The part of `matches` that is about words. */
export function hasWords(query: ParsedQuery, entry: TaggedEntry): boolean {
  return matchesWords(query, entryWords(entry), () => looseEntryWords(entry))
}

export function looseEntryWords({ path, tags }: Pick<TaggedEntry, 'path' | 'tags'>): string[] {
  return [...loosePathWords(path), ...tagTexts(tags).flatMap(text => ['', ...looseWordsOf(text)])]
}

/** The words of its path and its tags. An empty word between them keeps a phrase from spanning two. */
export function entryWords({ path, tags }: TaggedEntry): string[] {
  return tags === undefined
    ? wordsOf(path)
    : [path, ...tagTexts(tags)].flatMap(text => [...wordsOf(text), ''])
}

/** The part of `matches` that needs no words: cheap, so it goes first. */
export function matchesFilters(query: ParsedQuery, entry: TaggedEntry): boolean {
  return (
    entry.size >= query.minSize &&
    entry.size <= query.maxSize &&
    entry.modified >= query.newerThan &&
    (query.cids.length === 0 || query.cids.includes(entry.cid)) &&
    (query.exts.length === 0 || query.exts.some(ext => hasExt(entry.name, ext))) &&
    (query.mimes.length === 0 || query.mimes.some(mime => isMime(entry.mime, mime))) &&
    (query.tags.length === 0 || matchesTags(query, entry.tags))
  )
}

function matchesTags(query: ParsedQuery, tags: Tags = {}): boolean {
  const fits = ({ field, value, isExcluded }: TagFilter): boolean =>
    matchesWords(
      value,
      wordsOf(tags[field] ?? ''),
      isExcluded ? undefined : () => looseWordsOf(tags[field] ?? '')
    )
  return (
    requiredTags(query)
      .values()
      .every(filters => filters.some(fits)) && !query.tags.some(filter => filter.isExcluded && fits(filter))
  )
}

/** @param looseWords - undefined if words must match as they were typed */
function matchesWords(query: ParsedQuery, words: readonly string[], looseWords?: () => string[]): boolean {
  let loose: string[] | undefined
  const hasLoosely = (word: string): boolean => {
    if (looseWords === undefined || query.phrases.some(phrase => phrase.includes(word))) return false
    loose ??= looseWords()
    return hasSequence(loose, piecesOf(word))
  }
  return (
    query.words.every(word => hasWord(query, words, word) || hasLoosely(word)) &&
    query.phrases.every(phrase => hasSequence(words, phrase)) &&
    !query.excluded.some(phrase => hasSequence(words, phrase) || hasBeginning(words, phrase[0] as string))
  )
}

/** The topmost folder of a path that has all the words of the query. */
export function matchingFolderOf(query: ParsedQuery, path: string): string | undefined {
  if (query.words.length === 0) return undefined
  let folder: string | undefined
  for (let end = path.lastIndexOf('/'); end > 0; end = path.lastIndexOf('/', end - 1)) {
    if (!folderMatches(query, path.slice(0, end))) break
    folder = path.slice(0, end)
  }
  return folder
}

/** Whether the name or path of a folder has all the words of the query. */
export function folderMatches(query: ParsedQuery, folder: string): boolean {
  return query.words.length > 0 && matchesWords(query, wordsOf(folder), () => looseWordsOf(folder))
}

function hasWord({ alike }: ParsedQuery, words: readonly string[], word: string): boolean {
  return (
    hasBeginning(words, word) ||
    words.includes(word) ||
    alike.get(word)?.some(other => words.includes(other)) === true
  )
}

/** A word that is among the words or the loose words of every match; undefined when there is none. */
export function requiredWord({ words, alike }: ParsedQuery): string | undefined {
  return words.find(word => !alike.has(word) && prefixOf(word) === undefined && piecesOf(word)[0] === word)
}

/** `holid` for the `holid*` among the words of a query; undefined for a whole word. */
export function prefixOf(word: string): string | undefined {
  return word.endsWith('*') ? word.slice(0, -1) : undefined
}

function hasBeginning(words: readonly string[], word: string): boolean {
  const beginning = prefixOf(word)
  return beginning !== undefined && words.some(other => other.startsWith(beginning))
}

/** Whether `sequence` stands in `words` without a gap. */
function hasSequence(words: readonly string[], sequence: readonly string[]): boolean {
  for (
    let at = words.indexOf(sequence[0] as string);
    at >= 0;
    at = words.indexOf(sequence[0] as string, at + 1)
  ) {
    if (sequence.every((word, i) => words[at + i] === word)) return true
  }
  return false
}

function termsOf(text: string): Iterable<RegExpExecArray> {
  const typed = text
    .replace(UNSEEN, '')
    .replace(FULL_WIDTH, sign => String.fromCharCode(sign.charCodeAt(0) - 0xfee0))
    .replace(CURLY_QUOTES, '"')
    .replace(DASHES, '-')
  return typed.matchAll(TERM)
}

function hasExt(name: string, ext: string): boolean {
  return name.length > ext.length + 1 && name.toLowerCase().endsWith(`.${ext}`)
}

function isMime(mime: string, wanted: string): boolean {
  const lower = mime.toLowerCase()
  return lower === wanted || lower.startsWith(`${wanted}/`)
}

/** False: there is no word in `text`. */
function addWords(query: ParsedQuery, text: string, excluded: boolean, phrase: boolean): boolean {
  const words = queryWordsOf(text)
  if (words.length === 0) return false
  const isBeginning = !phrase && BEGINNING.test(text) && (!excluded || words.length === 1)
  if (isBeginning) words.push(`${words.pop()}*`)
  if (excluded) {
    query.excluded.push(words)
    return true
  }
  // The protocol leaves what follows an emoji as a word.
  const wireWords = wireWordsOf(text).filter(word => queryWordsOf(word).length > 0)
  if (isBeginning) wireWords.pop()
  const pieces = comparedPieces(text)
  if (isBeginning && pieces.length > 0) pieces.push(`${pieces.pop()}*`)
  query.pieces.push(...pieces)
  query.words.push(...words)
  query.wireWords.push(...wireWords)
  if (phrase && words.length > 1) query.phrases.push(words)
  const joined = phrase || isBeginning || words.length === 1 ? undefined : joinedWordOf(text)
  if (joined !== undefined) for (const word of words) query.alike.set(word, [joined])
  return true
}
