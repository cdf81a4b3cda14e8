/**
 * The state of the running or most recent search. The search continues while the user is in another view.
 */

import { batch, computed, signal } from '@preact/signals'
import type { Hit, ResultRow, SearchEvent, SearchQuery } from '../../node/api/api.ts'
import { ApiError, callApi, streamEvents } from '../api/client.ts'
import { download } from '../api/live.ts'
import { type ErrorText, explainError } from '../ui/attempt.ts'
import type { FetchAction } from '../ui/input-action.ts'
import { openIfInvitation, receiveInvitation } from '../ui/invitation.ts'
import { mentionResharing } from '../ui/reshare-notice.tsx'
import { navigate } from '../ui/routes.ts'
import { filteredQuery, NO_FILTER, type ResultFilter } from './filter.ts'
import { MAX_TTL, recordFlood, wasMapOpened } from './floods.ts'

/** The number of results in each page after the first. */
const PAGE_SIZE = 200
/** Hits that arrive within this interval are rendered together, in ms. */
const RENDER_BATCH_MS = 100

type SearchDone = Extract<SearchEvent, { type: 'done' }>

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

/** The pasted share links by download id, so that a linked folder can be followed later. */
export const pastedLinks = new Map<string, string>()

let running: AbortController | undefined
/** The highest row number in the completed result pages. */
let lastRow = 0
let completedRows: readonly ResultRow[] = []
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
  await finish(signal, () => collectWithSimilar(options, signal))
}

/** Searches again with another filter. */
export function applyFilter(next: ResultFilter): void {
  void search(queryText.value, lastOptions, next)
}

/** Adds the next result page to the hits. */
export async function loadMore(): Promise<void> {
  const after = doneEvent.value?.next
  if (after === undefined || searchPhase.value !== 'over') return
  const { signal } = begin('asking')
  searchError.value = ''
  isStopped.value = false
  await finish(signal, () => collectWithSimilar({ after, limit: PAGE_SIZE }, signal))
}

async function finish(signal: AbortSignal, work: () => Promise<void>): Promise<void> {
  try {
    await work()
  } catch (error) {
    if (!signal.aborted) searchError.value = explainError(error)
  }
  if (!signal.aborted) searchPhase.value = 'over'
}

/** Shows one result page and, after the last exact result, the first page for similar words. */
async function collectWithSimilar(options: SearchQuery, signal: AbortSignal): Promise<void> {
  await collect(options, signal)
  const similar = doneEvent.value?.similar
  if (similar !== undefined) await collect({ similar }, signal)
}

/** Shows the hits of one result page as they arrive. @throws when the search fails or ends early */
async function collect(options: SearchQuery, signal: AbortSignal): Promise<void> {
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
        return
      }
      byRow.set(data.row, data)
      timer ??= setTimeout(publishHits, RENDER_BATCH_MS)
    }
    throw new ApiError('offline', '')
  } finally {
    publishHits()
  }
}

/** Downloads the target of a transfer code or share link, and shows it in Transfers. A code may also carry an invitation. */
export async function fetchTarget({ target, isCode, bootstrap, rendezvous }: FetchAction): Promise<void> {
  clear()
  const { signal } = begin('fetching')
  // A failed dial is not fatal, because the sender may be reachable without these addresses.
  const dials = await Promise.allSettled(
    bootstrap.map(address => callApi('POST /peers', { body: { address }, signal }))
  )
  const failedDial = dials.find(dial => dial.status === 'rejected')

  const start = async (): Promise<void> => {
    const { id } = await download(target, { signal, ...(rendezvous?.length ? { rendezvous } : {}) })
    if (target.startsWith('p2p:')) pastedLinks.set(id, target)
    navigate('transfers')
    if (!isCode) await mentionResharing('')
  }
  const join = async (error: unknown): Promise<void> => {
    if (!(error instanceof ApiError && error.reason === 'invitation-code')) throw error
    if (!openIfInvitation(await receiveInvitation(target, signal)))
      throw new ApiError('bad-input', '', undefined, 'invalid-invitation')
  }
  await start()
    .catch(join)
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
