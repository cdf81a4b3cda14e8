/**
 * Marks the results of a search for similar words, and holds back the rows that exceed its first page. The
 * search itself counts a folder as one result, however many of its files get a row.
 */
import { setMostRecent } from '../../../base/set-most-recent.ts'
import type { FileResult, ResultRow, SearchDoneEvent } from '../../../search/index.ts'
import type { SearchEvent, SearchOptions, SearchQuery } from '../../api/api.ts'

const MAX_HELD_PAGES = 64

export class SimilarPages {
  /** The second part of each page that was split, by continuation token. */
  readonly #held = new Map<string, { done: SearchDoneEvent; publicOnly: boolean | undefined }>()

  /** Returns the page that a continuation token stands for, if it was held back. */
  heldPage(token: string | undefined, { publicOnly }: SearchOptions): SearchDoneEvent | undefined {
    const held = this.#held.get(token ?? '')
    return held?.publicOnly || !publicOnly ? held?.done : undefined
  }

  /** Returns an event of a search for similar words as its caller receives it. */
  present(event: SearchEvent, { similar, limit }: SearchQuery, { publicOnly }: SearchOptions): SearchEvent {
    if (event.rows === undefined) return event

    const rows = event.rows.map(row => ({ ...marked(row), matches: row.matches?.map(marked) }))
    if (event.type !== 'done' || similar === undefined || limit === undefined) return { ...event, rows }

    const [first, rest] = splitRows(rows, limit)
    if (rest.length === 0) return { ...event, rows }

    const next = `${similar}-rest`
    setMostRecent(this.#held, next, { done: { ...event, hits: 0, rows: rest }, publicOnly }, MAX_HELD_PAGES)
    return { ...event, rows: first, next }
  }
}

function marked<Result extends FileResult>(result: Result): Result {
  return { ...result, isSimilar: true }
}

/** Splits rows after `count` row numbers. A folder whose matches are split is repeated in the second part. */
function splitRows(rows: readonly ResultRow[], count: number): [ResultRow[], ResultRow[]] {
  const numbers = rows.flatMap(row =>
    [...(row.isRepeated ? [] : [row]), ...(row.matches ?? [])].flatMap(each => each.row ?? [])
  )
  const last = numbers[count - 1] ?? Infinity
  const isLater = ({ row = 0 }: FileResult): boolean => row > last

  const first: ResultRow[] = []
  const rest: ResultRow[] = []
  for (const result of rows) {
    const { matches = [] } = result
    const later = matches.findIndex(isLater)

    if (isLater(result)) rest.push(result)
    else if (later < 0) first.push(result)
    else {
      first.push({ ...result, matches: matches.slice(0, later) })
      rest.push({ ...result, matches: matches.slice(later), isRepeated: true })
    }
  }
  return [first, rest]
}
