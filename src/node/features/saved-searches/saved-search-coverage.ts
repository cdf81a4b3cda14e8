/**
 * Keeps saved searches up to date with the providers that the catalog cache does not cover, and reports the
 * providers that a saved search has not been matched against.
 */
import type { Clock, PeerKey } from '../../../base/ports.ts'
import type { KnownProvider } from '../../../catalog/index.ts'
import {
  censusGaps,
  coverageGapsOf,
  type Gap,
  type GapReason,
  type ProvidersToSearch
} from '../../../search/index.ts'
import type { SavedSearchRecord } from '../../network/search/ports.ts'
import { OnDemandInterval } from '../../timing/on-demand-interval.ts'
import type { SavedSearchPageReader } from './saved-search-page-reader.ts'
import type { SavedSearchRunner } from './saved-search-runner.ts'

const CHECK_MS = 1_000

export interface SavedSearchCoveragePorts {
  clock: Clock
  savedSearches(): SavedSearchRecord[]
  census(): ProvidersToSearch
  dependsOnTags(want: SavedSearchRecord): boolean
  /** Nicknames of the peers whose restricted shares are still to be matched against the saved searches. */
  peersAwaitingMatch(): Map<PeerKey, string>
  pages: SavedSearchPageReader
  searches: SavedSearchRunner
}

export class SavedSearchCoverage {
  readonly #ports: SavedSearchCoveragePorts
  /**
   * The providers whose catalogs were not cached at the last check. If a provider is uncached at only one
   * check, its catalog is probably being pulled.
   */
  #uncached = new Set<PeerKey>()
  readonly #checks: OnDemandInterval

  constructor(ports: SavedSearchCoveragePorts) {
    this.#ports = ports
    this.#checks = new OnDemandInterval(ports.clock, {
      intervalMs: CHECK_MS,
      task: () => this.#check(),
      hasWork: () => ports.savedSearches().length > 0
    })
  }

  start(): void {
    this.#checks.start()
  }

  async stop(): Promise<void> {
    this.#checks.stop()
    await Promise.all([this.#ports.pages.stop(), this.#ports.searches.stop()])
  }

  onActivated(): void {
    this.#checks.wake()
  }

  async onAdded(want: SavedSearchRecord): Promise<void> {
    const { pages, searches } = this.#ports
    if (want.network) await searches.searchNow(want)
    else pages.reset()
  }

  gapsOf(want: SavedSearchRecord): Gap[] {
    const census = this.#ports.census()
    const byReason = new Map(censusGaps(census).map(reason => [reason, new Map<PeerKey, string>()]))
    const unmatched = this.#ports.peersAwaitingMatch()
    if (unmatched.size > 0 && want.account === undefined) byReason.set('busy', unmatched)
    for (const provider of census.providers) {
      const reason = this.#gapOf(want, provider) ?? (provider.listing === 'whole' ? undefined : 'unlisted')
      if (reason !== undefined)
        byReason.set(reason, (byReason.get(reason) ?? new Map()).set(provider.peer, provider.nickname))
    }
    return coverageGapsOf(byReason)
  }

  #gapOf(want: SavedSearchRecord, provider: KnownProvider): GapReason | undefined {
    const { pages, searches, dependsOnTags } = this.#ports
    // Only the provider can search the music tags of its files.
    if (provider.hasTags && dependsOnTags(want))
      return want.network ? searches.coverageGapOf(want, provider) : 'withheld'
    if (provider.cacheStamp !== undefined) return undefined
    if (want.network) return searches.coverageGapOf(want, provider)
    return pages.hasRead(provider) ? undefined : pages.canRead(provider) ? 'busy' : 'withheld'
  }

  #check(): void {
    const { savedSearches, census, pages, searches } = this.#ports
    const { local = [], network = [] } = Object.groupBy(savedSearches(), want =>
      want.network ? 'network' : 'local'
    )
    const current =
      local.length + network.length === 0
        ? []
        : census().providers.filter(({ cacheStamp, hasTags }) => cacheStamp === undefined || hasTags)
    const uncached = current.filter(({ peer }) => this.#uncached.has(peer))
    this.#uncached = new Set(current.map(({ peer }) => peer))
    pages.update(local.length === 0 ? [] : uncached.filter(({ cacheStamp }) => cacheStamp === undefined))
    searches.update(network, uncached)
  }
}
