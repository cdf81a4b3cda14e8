/**
 * The Find view, which shows search results, or the home view if there is no search.
 */

import { computed, signal } from '@preact/signals'
import { useLayoutEffect } from 'preact/hooks'
import { isViewer } from '../api/client.ts'
import { SortMenu, type SortOrder } from '../list/sort-menu.tsx'
import { isFilterActive } from '../search/filter.ts'
import * as search from '../search/search.ts'
import { classifyInput, queryForUrl } from '../ui/input-action.ts'
import { Kind } from '../ui/kind-icon.tsx'
import { lazy } from '../ui/lazy.tsx'
import { ActivityIndicator } from '../ui/parts.tsx'
import { pathTo, routeParameters } from '../ui/routes.ts'
import { uiStrings } from '../words/ui-strings.ts'
import { countHits, InsideCoverage, SearchCoverage } from './coverage.tsx'
import { Filters } from './filters.tsx'
import { SaveSearchPrompt } from './save-search-prompt.tsx'
import { StartPage } from './start-page.tsx'

const Results = lazy(async () => (await import('./results.tsx')).Results)

const order = signal<SortOrder>({ sort: undefined, order: 'asc' })
// A new query resets the sort order to best match first.
search.queryText.subscribe(() => {
  order.value = { sort: undefined, order: 'asc' }
})
const setOrder = (next: SortOrder): void => {
  order.value = next
}

/** Whether the rows show more files than were counted, because some have the same content. */
const hasRepeatedFiles = computed(() => {
  const files = search.rows.value.flatMap(row => (row.kind === 'file' ? [row] : (row.matches ?? [])))
  return new Set(files.map(({ cid }) => cid)).size < files.length
})

const hasResults = computed(() => search.hits.value.length > 0 || search.insideRows.value.length > 0)

export function FindView() {
  const urlQuery = isViewer.value ? '' : (routeParameters.value.q ?? '')
  useLayoutEffect(() => {
    // A query that resembles a secret is searched without appearing in the URL.
    if (urlQuery === queryForUrl(search.queryText.peek())) return
    // The user may have typed a secret into the address bar.
    if (classifyInput(urlQuery).action !== 'search') search.clear()
    else void search.search(urlQuery)
  }, [urlQuery])
  if (!search.areResultsShown.value) return <StartPage />
  return (
    <div class="found">
      <h1 class="unseen">{uiStrings.value.results}</h1>
      {(hasResults.value || isFilterActive(search.filter.value)) && (
        <Filters>
          <SortMenu kind="results" rows={search.hits.value} order={order.value} onOrder={setOrder} />
        </Filters>
      )}
      {hasResults.value && <Suggestions />}
      <Results key={search.startedAt.value} order={order.value} onOrder={setOrder} />
      <SearchStatus />
    </div>
  )
}

/** Shows the status of the search in one sentence. */
function SearchStatus() {
  const w = uiStrings.value
  const count = search.hits.value.length
  const counted = countHits()
  const isSearching = search.searchPhase.value === 'asking'
  const isUnfiltered = !isFilterActive(search.filter.value)
  const isEmpty =
    isUnfiltered &&
    !isSearching &&
    !hasResults.value &&
    search.searchError.value === '' &&
    !search.isStopped.value
  const isTextQuery = search.exactEvent.value?.documents !== undefined

  return (
    <div class={isEmpty ? 'life nothing empty-state' : 'life'} role="status">
      {isSearching && <ActivityIndicator />}
      {isEmpty && <Kind of="file" />}
      {isEmpty && (
        <h2>
          <bdi>{w.none(search.queryText.value)}</bdi>
        </h2>
      )}
      <p hidden={isEmpty}>
        {search.searchError.value !== '' && (
          <>
            <span class="trouble">
              {w.searchFailed} {search.searchError.value}
            </span>{' '}
            <button type="button" class="link" onClick={() => void search.search(search.queryText.value)}>
              {w.retry}
            </button>{' '}
          </>
        )}
        {search.isStopped.value && !hasResults.value && w.searchStopped}
        {isSearching && (count === 0 ? w.asking : <b>{w.soFar(counted)}</b>)}
        {!isSearching && count === 0 && hasResults.value && <b>{w.inside.only}</b>}
        {!isSearching && count > 0 && (
          <b class={search.insideRows.value.length > 0 ? 'unseen' : undefined}>{w.over(counted)}</b>
        )}{' '}
        {!isSearching && hasRepeatedFiles.value && w.coverage.countedOnce}
        {isSearching && (
          <button type="button" class="link" onClick={search.stop}>
            {w.stop}
          </button>
        )}
      </p>
      {!hasResults.value && <Suggestions />}
      {isEmpty && <p>{w.wordStartHint}</p>}
      <SearchCoverage />
      <InsideCoverage />
      {isEmpty && !isTextQuery && <SaveSearchPrompt text={search.queryText.value} />}
    </div>
  )
}

function Suggestions() {
  const texts = search.suggestions.value
  if (texts.length === 0 || isFilterActive(search.filter.value) || search.searchPhase.value === 'asking')
    return null

  return (
    <p class="suggestions">
      {uiStrings.value.didYouMean}
      {texts.map(text => (
        <a key={text} href={pathTo('find', { q: queryForUrl(text) })}>
          <bdi>{text}</bdi>
        </a>
      ))}
    </p>
  )
}
