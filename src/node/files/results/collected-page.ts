/**
 * Collects the hits of one search request, from which its folders and row numbers are derived.
 */
import type { PageLocations, SearchDoneEvent } from '../../../search/index.ts'
import type { Hit, SearchEvent, SearchOptions, SearchQuery } from '../../api/api.ts'
import { MAX_LISTED_ROWS } from '../../api/limits.ts'
import type { ListedRows } from '../../network/search/listed-rows.ts'
import { type LocatedHit, locateHits } from './candidate-folders.ts'
import type { InspectOptions } from './folder-inspector.ts'

export type HitEvent = Exclude<SearchEvent, SearchDoneEvent>

export class CollectedPage {
  readonly request: SearchQuery
  readonly options: SearchOptions
  /** The numbered rows for `get N`. */
  readonly list: ReturnType<ListedRows['beginList']>
  /** Whether the search may not dial. */
  isNearby = false
  readonly #hits = new Map<number, Hit>()
  readonly #locations: PageLocations[] = []

  constructor(request: SearchQuery, options: SearchOptions, list: CollectedPage['list']) {
    this.request = request
    this.options = options
    this.list = list
  }

  get hits(): Hit[] {
    return [...this.#hits.values()]
  }

  get size(): number {
    return this.#hits.size
  }

  readonly addLocations = (page: PageLocations): void => {
    this.#locations.push(page)
  }

  add(event: HitEvent): void {
    // An update may concern a hit on an earlier result page.
    if (event.type === 'hit' || this.#hits.has(event.row)) this.#hits.set(event.row, event)
  }

  /** Adds a hit that is listed under its own number. */
  addNumbered(event: HitEvent): void {
    if (event.row <= MAX_LISTED_ROWS) this.add(event)

    const shown = event.providers.find(({ confirmed }) => confirmed) ?? event.providers[0]
    this.list.set(event.row, { ...event, from: shown?.peerId, path: shown?.path ?? event.path })
  }

  locate(): LocatedHit[] {
    return locateHits(
      this.hits,
      this.#locations.flatMap(({ locations }) => locations)
    )
  }

  /**
   * Reports whether folders may be missing, because a limit was reached or only a third party has named a
   * provider.
   */
  cutHolders(): Pick<SearchDoneEvent, 'areHoldersCut'> {
    const lacksPaths = this.hits.some(({ providers }) =>
      providers.some(({ path, how, denied }) => path === undefined && how !== 'own' && !denied)
    )
    return lacksPaths || this.#locations.some(({ isCut }) => isCut) ? { areHoldersCut: true } : {}
  }

  /** @param done - undefined while the search is running */
  inspectOptions(done: SearchDoneEvent | undefined): InspectOptions {
    const unreachable = done?.gaps.flatMap(({ reason, peers }) => (reason === 'unreachable' ? peers : []))
    const absent = new Set(unreachable?.map(({ peerId }) => peerId))
    const { options, request, isNearby } = this
    return { ...options, offline: request.offline, absent, isNearby, isProvisional: done === undefined }
  }
}
