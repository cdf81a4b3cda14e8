/**
 * Finds the documents of one text index that match a query, with the facts that rank them. It uses no
 * statistics of the whole index, such as those of `bm25`, because they would reveal the words of hidden
 * documents.
 */
import type { DatabaseSync } from 'node:sqlite'
import { inflateSync } from 'node:zlib'
import { cutPassage, pageScore } from '../../../catalog/passages.ts'
import { MATCH_CLASS, type MatchClass, spellingsOf, type TextTerms } from '../../../catalog/text-terms.ts'
import { MAX_PARTS } from '../../../node/files/share/text/ports.ts'
import type { DocumentMatch, FoundPassage, TextMatches } from '../../../node/network/library/text-ports.ts'
import { anyWordOf, expressionsOf } from './text-expressions.ts'

/** The characters that are compared to choose a document's best page, and the least that a page counts for. */
const COMPARED_LENGTH = 200_000
const MIN_PAGE_LENGTH = 1_000
const BEST_FIRST = Object.values(MATCH_CLASS)

// Rows cross into JavaScript several times faster as one JSON array.
const MATCHING_PARTS = 'select json_group_array(rowid) json from words where words match ?'
const DOCUMENTS = `select json_group_array(json_array(document.id, cid, length)) json
  from json_each(?) cross join document on document.id = value`
const OCCURRENCES = `select json_group_array(json_array(id, n)) json
  from (select doc / ${MAX_PARTS} id, count(*) n from occurrences where term between ? and ? group by id)`

/** The ids of parts in ascending order, by the id of their document. */
type Parts = Map<number, number[]>

export class IndexSearch implements TextMatches<DocumentMatch> {
  readonly matches: DocumentMatch[] = []
  readonly #database: DatabaseSync
  readonly #terms: TextTerms
  readonly #isVisible: (cid: string) => boolean
  /** Most queries have the same expression for several classes. */
  readonly #parts = new Map<string, Parts>()

  constructor(database: DatabaseSync, terms: TextTerms, isVisible: (cid: string) => boolean) {
    this.#database = database
    this.#terms = terms
    this.#isVisible = isVisible

    const { byTerm, excluded, byClass, phrase, otherPhrase } = expressionsOf(terms)
    const partsOf = (id: number, expression: string): number[] => this.#matching(expression).get(id) ?? []
    const [first = '', ...others] = byTerm
    const ids = [...this.#matching(first).keys()].filter(
      id =>
        others.every(term => this.#matching(term).has(id)) && !(excluded && this.#matching(excluded).has(id))
    )

    for (const [id, cid, length] of this.#rows<[number, string, number]>(DOCUMENTS, JSON.stringify(ids))) {
      if (!isVisible(cid)) continue

      const best = BEST_FIRST.find(each => this.#matching(byClass[each]).has(id))
      const matchClass = best ?? MATCH_CLASS.otherForms
      const isExact = matchClass !== MATCH_CLASS.otherForms
      const pages = partsOf(id, byClass[isExact ? MATCH_CLASS.words : matchClass]).length
      const hasPhrase = this.#matching(isExact ? phrase : (otherPhrase ?? phrase)).has(id)

      const passage = (): FoundPassage => {
        const together = partsOf(id, byClass[matchClass])
        if (best !== undefined) return { ...this.#bestPassage(matchClass, together), count: together.length }

        const [rarest = []] = byTerm.map(term => partsOf(id, term)).sort((a, b) => a.length - b.length)
        return this.#bestPassage(matchClass, rarest)
      }
      this.matches.push({ cid, position: id, matchClass, length, pages, hasPhrase, passage })
    }
  }

  countPages(spellings: readonly string[], max: number): number {
    const parts = this.#database
      .prepare('select rowid from words where words match ?')
      .iterate(anyWordOf(spellings))
    const cidOf = this.#database.prepare('select cid from document where id = ?')
    let [pages, current, isVisible] = [0, -1, false]

    for (const { rowid } of parts) {
      const id = documentOf(rowid as number)
      if (id !== current) [current, isVisible] = [id, this.#isVisible(String(cidOf.get(id)?.cid))]
      if (isVisible && ++pages >= max) break
    }
    return pages
  }

  countWord(spelling: string): Map<number, number> {
    const range = [spelling.replace('*', ''), spelling.replace('*', '\u{10ffff}')]
    return new Map(this.#rows<[number, number]>(OCCURRENCES, ...range))
  }

  #matching(expression: string): Parts {
    const parts =
      this.#parts.get(expression) ?? Map.groupBy(this.#rows<number>(MATCHING_PARTS, expression), documentOf)
    this.#parts.set(expression, parts)
    return parts
  }

  #rows<Row>(sql: string, ...parameters: string[]): Row[] {
    return JSON.parse(this.#database.prepare(sql).get(...parameters)?.json as string)
  }

  #bestPassage(matchClass: MatchClass, parts: readonly number[]): FoundPassage {
    const partAt = this.#database.prepare('select page, is_list, text from part where id = ?')
    const spellings = spellingsOf(this.#terms.wanted, matchClass)

    let best: { page: number | null; text: string; score: number } | undefined
    let cost = 0
    for (const id of parts) {
      const part = partAt.get(id) as { page: number | null; is_list: number; text: Uint8Array } | undefined
      if (best !== undefined && (part?.is_list === 1 || cost >= COMPARED_LENGTH)) break

      const text = unpack(part?.text)
      const score = parts.length === 1 ? 0 : pageScore(spellings, text)
      if (best === undefined || score > best.score) best = { page: part?.page ?? null, text, score }
      cost += Math.max(text.length, MIN_PAGE_LENGTH)
    }

    const text = cutPassage(spellings, best?.text ?? '')
    return { text, ...(best?.page && { page: best.page }), cost }
  }
}

function documentOf(part: number): number {
  return Math.floor(part / MAX_PARTS)
}

/** SQLite does not notice damage inside a value, but the checksum of zlib does. */
function unpack(packed: Uint8Array | undefined): string {
  try {
    return inflateSync(packed as Uint8Array).toString()
  } catch (cause) {
    throw damageError('a stored page cannot be read', cause)
  }
}

/** Returns an error with the code SQLITE_CORRUPT. */
export function damageError(message: string, cause?: unknown): Error {
  return Object.assign(new Error(`the text index is damaged: ${message}`, { cause }), { errcode: 11 })
}
