/**
 * The state of the running or most recent search. The search continues while the user is in another view.
 */

import { batch, computed, signal } from '@preact/signals'
import type { Hit, ResultRow, SearchEvent, SearchQuery } from '../../node/api/api.ts'
import { ApiError, callApi, streamEvents } from '../api/client.ts'
import { download } from '../api/live.ts'
import { type ErrorText, explainError } from '../ui/attempt.ts'
import type { FetchAction } from '../ui/input-action.ts'
import { openIfInvitation, openJoinForm, receiveInvitation } from '../ui/invitation.ts'
import { mentionResharingOf } from '../ui/reshare-notice.tsx'
import { navigate } from '../ui/routes.ts'
import { filteredQuery, NO_FILTER, type ResultFilter } from './filter.ts'
import { MAX_TTL, recordFlood, wasMapOpened } from './floods.ts'

/** The number of results in each page after the first. */
const PAGE_SIZE = 200
/** The number of results from inside documents in the first page, and in later pages. */
const INSIDE_PAGE_SIZE = { first: 10, later: 50 }
/** Hits that arrive within this interval are rendered together, in ms. */
const RENDER_BATCH_MS = 100

export type SearchDone = Extract<SearchEvent, { type: 'done' }>

export type SearchPhase = 'none' | 'asking' | 'over' | 'fetching'

export const queryText = signal('')
export const searchPhase = signal<SearchPhase>('none')
/** Whether the results are shown instead of the Home view. */
export const areResultsShown = computed(() => searchPhase.value === 'asking' || searchPhase.value === 'over')
export const hits = signal<readonly Hit[]>([])
/** The rows of all result pages. */
export const rows = signal<readonly ResultRow[]>([])
export const startedAt = signal(0)
export const filter = signal(NO_FILTER)
export const searchError = signal<ErrorText>('')
/** The `done` event of the last page of exact results. */
export const exactEvent = signal<SearchDone | undefined>(undefined)
/** Similar queries that have a match, if the original query found nothing. */
export const suggestions = signal<readonly string[]>([])
/** Whether the user stopped the search, in which case an empty list does not mean that nothing matches. */
export const isStopped = signal(false)
/** The `done` event of the last result page. */
export const doneEvent = signal<SearchDone | undefined>(undefined)
/** Whether any result page omitted folders with matching files. */
export const areHoldersCut = signal(false)
/** Whether the node refused to search for the words inside documents. */
export const isInsideRefused = signal(false)
/** The `done` event of the last page of results from inside documents, which follow a search of names. */
export const insideEvent = signal<SearchDone | undefined>(undefined)
const insidePages = signal<ReadonlyArray<readonly ResultRow[]>>([])
/** The results from inside documents, except files that a later page of names has listed. */
export const insideRows = computed(() => {
  const listed = new Set<string | undefined>(hits.value.map(({ cid }) => cid))
  return insidePages.value.flat().filter(({ cid }) => !listed.has(cid))
})

/** The pasted share links by download id, so that a linked folder can be followed later. */
export const pastedLinks = new Map<string, string>()

let running: AbortController | undefined
/** The highest row number in the completed result pages. */
let lastRow = 0
let completedRows: readonly ResultRow[] = []
let completedInsidePages: typeof insidePages.value = []
let lastOptions: Parameters<typeof search>[1]

export function stop(): void {
  isStopped.value = searchPhase.value === 'asking'
  running?.abort()
  running = undefined
  if (searchPhase.value !== 'none')
    searchPhase.value = hits.value.length > 0 || queryText.value !== '' ? 'over' : 'none'
}

export function clear(): void {
  reset('')
}

function reset(words: string): void {
  stop()
  isStopped.value = false
  exactEvent.value = undefined
  suggestions.value = []
  doneEvent.value = undefined
  areHoldersCut.value = false
  queryText.value = words
  hits.value = []
  rows.value = []
  completedRows = []
  isInsideRefused.value = false
  insideEvent.value = undefined
  insidePages.value = []
  completedInsidePages = []
  searchError.value = ''
  searchPhase.value = 'none'
}

export async function search(
  words: string,
  options: Pick<SearchQuery, 'wide' | 'network'> = {},
  narrowed: ResultFilter = NO_FILTER
): Promise<void> {
  reset(words)
  const { signal } = begin('asking')
  filter.value = narrowed
  lastOptions = options
  startedAt.value = Date.now()

  await finish(signal, async () => {
    const { inside, insideRefusal } = await collectWithSimilar(options, signal)
    isInsideRefused.value = insideRefusal !== undefined
    if (inside !== undefined) await collectInside({ inside, limit: INSIDE_PAGE_SIZE.first }, signal)
  })
}

/** Searches again with another filter. */
export function applyFilter(next: ResultFilter): void {
  void search(queryText.value, lastOptions, next)
}

/** Adds the next result page to the hits. */
export async function loadMore(): Promise<void> {
  const after = doneEvent.value?.next
  if (after !== undefined) await resume(signal => collectWithSimilar({ after, limit: PAGE_SIZE }, signal))
}

/** Adds the next page of results from inside documents. */
export async function loadMoreInside(): Promise<void> {
  const after = insideEvent.value?.next
  if (after !== undefined)
    await resume(signal => collectInside({ after, limit: INSIDE_PAGE_SIZE.later }, signal))
}

async function resume(work: (signal: AbortSignal) => Promise<unknown>): Promise<void> {
  if (searchPhase.value !== 'over') return

  const { signal } = begin('asking')
  searchError.value = ''
  isStopped.value = false
  await finish(signal, () => work(signal))
}

async function finish(signal: AbortSignal, work: () => Promise<unknown>): Promise<void> {
  try {
    await work()
  } catch (error) {
    if (!signal.aborted) searchError.value = explainError(error)
  }
  if (!signal.aborted) searchPhase.value = 'over'
}

/**
 * Shows one result page and, after the last exact result, the first page for similar words. Returns the
 * former's event.
 */
async function collectWithSimilar(options: SearchQuery, signal: AbortSignal): Promise<SearchDone> {
  const done = await collect(options, signal)
  if (done.similar !== undefined) await collect({ similar: done.similar }, signal)
  return done
}

/**
 * Shows one page of results from inside documents as they arrive. @throws when the search fails or ends early
 */
async function collectInside(options: SearchQuery, signal: AbortSignal): Promise<void> {
  for await (const { data } of streamEvents('GET /search', { query: { rows: true, ...options }, signal })) {
    if (data.rows !== undefined) insidePages.value = [...completedInsidePages, data.rows]
    if (data.type !== 'done') continue

    completedInsidePages = insidePages.value
    insideEvent.value = data
    return
  }
  throw new ApiError('offline', '')
}

/** Shows the hits of one result page as they arrive. @throws when the search fails or ends early */
async function collect(options: SearchQuery, signal: AbortSignal): Promise<SearchDone> {
  const words = queryText.value
  const isFirst = options.after === undefined && options.similar === undefined
  // A result page that was stopped is requested again, and may number its hits differently.
  const earlier = hits.value.filter(({ row }) => !isFirst && row <= lastRow)
  const byRow = new Map(earlier.map(hit => [hit.row, hit]))
  let timer: ReturnType<typeof setTimeout> | undefined
  const publishHits = (): void => {
    clearTimeout(timer)
    timer = undefined
    if (!signal.aborted) hits.value = [...byRow.values()]
  }
  const query = {
    ...(isFirst && { ...filteredQuery(words, filter.value), ttl: MAX_TTL }),
    rows: true,
    offline: true,
    trace: wasMapOpened.value || undefined,
    ...options
  }
  try {
    for await (const { data } of streamEvents('GET /search', { query, signal })) {
      if (data.rows !== undefined) rows.value = [...completedRows, ...data.rows]
      if (data.type === 'done') {
        completedRows = rows.value
        batch(() => {
          doneEvent.value = data
          if (data.similarText === undefined) exactEvent.value = data
          if (isFirst) suggestions.value = data.suggestions ?? []
          if (data.areHoldersCut) areHoldersCut.value = true
          publishHits()
        })
        lastRow = [...byRow.keys()].reduce((last, row) => Math.max(last, row), 0)
        if (isFirst) recordFlood({ text: words, ttl: MAX_TTL }, byRow.values(), data)
        return data
      }
      byRow.set(data.row, data)
      timer ??= setTimeout(publishHits, RENDER_BATCH_MS)
    }
    throw new ApiError('offline', '')
  } finally {
    publishHits()
  }
}

/**
 * Downloads the target of a transfer code or share link, and shows it in Transfers. A code may also carry an
 * invitation.
 */
export async function fetchTarget({ target, isCode, bootstrap, rendezvous }: FetchAction): Promise<void> {
  clear()
  const { signal } = begin('fetching')
  // A failed dial is not fatal, because the sender may be reachable without these addresses.
  const dials = await Promise.allSettled(
    bootstrap.map(address => callApi('POST /peers/dial', { body: { address }, signal }))
  )
  const failedDial = dials.find(dial => dial.status === 'rejected')

  const start = async (): Promise<void> => {
    const { id } = await download(target, { signal, ...(rendezvous?.length ? { rendezvous } : {}) })
    if (target.startsWith('p2p:')) pastedLinks.set(id, target)
    navigate('transfers')
    if (!isCode) mentionResharingOf(id)
  }
  const join = async (error: unknown): Promise<void> => {
    if (!(error instanceof ApiError && error.reason === 'invitation-code')) throw error
    if (!openIfInvitation(await receiveInvitation(target, signal)))
      throw new ApiError('bad-input', '', undefined, 'invalid-invitation')
  }
  await start()
    .catch(join)
    .catch(error => (error.reason === 'other-group' ? openJoinForm(target) : Promise.reject(error)))
    .catch(error => {
      const isNotFound = error instanceof ApiError && error.code === 'no-source'
      if (!signal.aborted)
        searchError.value = explainError(isNotFound && failedDial ? failedDial.reason : error)
    })
  if (!signal.aborted) searchPhase.value = 'none'
}

function begin(next: SearchPhase): AbortController {
  running = new AbortController()
  searchPhase.value = next
  return running
}
