/**
 * Ranks the matching documents of several shares, and returns them best first, one step at a time.
 *
 * A cursor has the form `SCORE:POSITION:SHARE`, and names only a share and a document that its requester may
 * see. Each step ranks all matches again, so no state depends on a requester.
 */
import { documentScore, nameScore } from '../../../catalog/document-score.ts'
import {
  matchesExtensions,
  matchesFilters,
  matchesQueryWords,
  type ParsedQuery
} from '../../../catalog/index.ts'
import { MATCH_CLASS, spellingsOf, textTermsOf } from '../../../catalog/text-terms.ts'
import type { Entry } from '../../../wire/entry.ts'
import type { TaggedEntry } from '../../../wire/tags.ts'
import type { CollectionText, TextMatch, TextMatches, TextSummary } from './text-ports.ts'

/** A word on more readable pages than this is not counted, because counting reads each occurrence. */
const MAX_COUNTED_PAGES = 2_000
/** A step ends once it has this many documents, and has compared this many characters for their passages. */
const MIN_STEP_DOCUMENTS = 10
const STEP_COST = 1_000_000
/** The first step has no more than one result page, so that it is quick. */
const FIRST_STEP_DOCUMENTS = 50
/** A cursor is remote input. */
const CURSOR = /^(\d{1,9}):(\d{1,13}):(.+)$/

export interface TextShare {
  id: string
  text: Pick<CollectionText, 'search'>
}

export interface TextStep<Share> {
  found: Array<{ share: Share; entry: TaggedEntry }>
  cursor?: string
}

/** A document's place in the order of results. */
interface Place {
  score: number
  position: number
  shareId: string
}

interface RankedDocument<Share> extends Place {
  share: Share
  match: TextMatch
}

/**
 * @param shares - the shares that the requester may search
 * @throws if an index cannot be read
 */
export function searchText<Share extends TextShare>(
  shares: readonly Share[],
  query: ParsedQuery,
  { limit, cursor = '' }: { limit: number; cursor?: string | undefined }
): TextStep<Share> {
  const after = placeOf(cursor)
  const maxFound = after === undefined ? Math.min(limit, FIRST_STEP_DOCUMENTS) : limit
  const remaining = rankDocuments(shares, query).filter(
    each => after === undefined || inOrder(after, each) < 0
  )
  const isWanted = (entry: Entry | undefined): entry is Entry =>
    entry !== undefined && matchesFilters(query, entry) && matchesQueryWords(query, entry)

  const found: TextStep<Share>['found'] = []
  let spent = 0
  for (const { share, match, score, position } of remaining) {
    const entry = match.files
      .values()
      .filter(({ name }) => matchesExtensions(query, name))
      .map(file => file.entry())
      .find(isWanted)
    if (entry === undefined) continue

    const isFull = found.length >= maxFound || (found.length >= MIN_STEP_DOCUMENTS && spent >= STEP_COST)
    if (isFull) return { found, cursor }

    const { cost, ...passage } = match.passage()
    found.push({ share, entry: { ...entry, passage: { ...passage, score } } })
    spent += cost
    cursor = `${score}:${position}:${share.id}`
  }
  return { found }
}

function rankDocuments<Share extends TextShare>(
  shares: readonly Share[],
  { inside }: ParsedQuery
): Array<RankedDocument<Share>> {
  if (inside === undefined) return []

  const terms = textTermsOf(inside)
  const searches = shares.flatMap(share => {
    const search = share.text.search(terms)
    return search ? { share, search } : []
  })
  if (searches.every(({ search }) => search.matches.length === 0)) return []

  const words = spellingsOf(terms.wanted, MATCH_CLASS.otherForms)
  const all = searches.map(({ search }) => search)
  const counted = words.map(spellings => (isCommon(spellings, all) ? undefined : spellings))

  const ranked = searches.flatMap(({ share, search }) => {
    const countIn = wordCounter(search)
    return search.matches.map(match => {
      const { matchClass, length, pages, hasPhrase, position } = match
      const counts = counted.map(spellings => spellings && countIn(match, spellings))
      const byName = Math.max(...match.files.map(({ name }) => nameScore(words, name)))
      const score = documentScore({ matchClass, length, pages, hasPhrase, counts, nameScore: byName })
      return { share, match, score, position, shareId: share.id }
    })
  })
  return ranked.sort(inOrder)
}

/** Returns a function that counts a word as it was typed or, in a document that lacks a word, in all its forms. */
function wordCounter(search: TextMatches): (match: TextMatch, spellings: readonly string[]) => number {
  const counts = new Map<string, Map<number, number>>()

  return ({ matchClass, position }, spellings) => {
    let sum = 0
    for (const spelling of matchClass === MATCH_CLASS.otherForms ? spellings : spellings.slice(0, 1)) {
      if (!counts.has(spelling)) counts.set(spelling, search.countWord(spelling))
      sum += counts.get(spelling)?.get(position) ?? 0
    }
    return sum
  }
}

function isCommon(spellings: readonly string[], searches: readonly TextMatches[]): boolean {
  let left = MAX_COUNTED_PAGES + 1
  for (const search of searches) if (left > 0) left -= search.countPages(spellings, left)
  return left === 0
}

function inOrder(a: Place, b: Place): number {
  return (
    b.score - a.score ||
    a.position - b.position ||
    Number(a.shareId > b.shareId) - Number(a.shareId < b.shareId)
  )
}

/** An unknown cursor means the start. */
function placeOf(cursor: string): Place | undefined {
  const [, score, position, shareId] = CURSOR.exec(cursor) ?? []
  return shareId === undefined ? undefined : { score: Number(score), position: Number(position), shareId }
}

export function totalOf(summaries: readonly TextSummary[]): TextSummary {
  const total = { documents: 0, unread: 0, isScanning: false }
  for (const { documents, unread, isScanning } of summaries) {
    total.documents += documents
    total.unread += unread
    total.isScanning ||= isScanning
  }
  return total
}
