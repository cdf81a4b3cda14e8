/**
 * Runs the saved searches that may use the network: once network-wide, and then at each new or changed
 * provider whose catalog is not cached.
 */

import type { Clock, PeerKey } from '../../../base/ports.ts'
import type { KnownProvider } from '../../../catalog/index.ts'
import type { GapReason } from '../../../search/index.ts'
import type { Hit, SearchQuery } from '../../api/api.ts'
import type { SavedSearchRecord } from '../../network/search/ports.ts'
import type { Searches } from '../../network/search/searches.ts'
import { KeyedTaskQueue } from '../../timing/keyed-task-queue.ts'
import { MAX_MATCHES } from './saved-searches.ts'

/** The minimum interval between two requests for one saved search to one provider, in ms. */
const REQUERY_INTERVAL_MS = 60_000
const MAX_RUNNING = 4

export interface SavedSearchRunnerPorts {
  searches: Pick<Searches, 'search'>
  providers(): readonly KnownProvider[]
  clock: Clock
  onHit(want: SavedSearchRecord, hit: Hit): void
  onError(error: unknown): void
}

interface LastQuery {
  seq: number
  at: number
  gap: GapReason | undefined
}

export class SavedSearchRunner {
  readonly #ports: SavedSearchRunnerPorts
  /**
   * For each saved search id, its last query to each provider, and a promise for its network search if one is
   * in progress.
   */
  readonly #wants = new Map<string, { asked: Map<PeerKey, LastQuery>; running: Promise<void> | undefined }>()
  readonly #lanes = new KeyedTaskQueue<'all'>(MAX_RUNNING)
  readonly #stopping = new AbortController()

  constructor(ports: SavedSearchRunnerPorts) {
    this.#ports = ports
  }

  async stop(): Promise<void> {
    this.#stopping.abort(new Error('the node is stopping'))
    await Promise.all(this.#wants.values().map(({ running }) => running))
  }

  /**
   * Returns undefined if the saved search has been matched against the provider's current files. A provider
   * that is still queued counts as `busy`.
   */
  coverageGapOf({ id }: SavedSearchRecord, { peer, seq }: KnownProvider): GapReason | undefined {
    const asked = this.#wants.get(id)?.asked.get(peer)
    return asked?.seq === seq ? asked.gap : 'busy'
  }

  /** Starts the searches that are due. @param wants - all saved searches that have `network` */
  update(wants: readonly SavedSearchRecord[], uncached: readonly KnownProvider[]): void {
    const now = this.#ports.clock.steadyNow()
    const peers = new Set(uncached.map(({ peer }) => peer))
    for (const id of this.#wants.keys()) if (!wants.some(want => want.id === id)) this.#wants.delete(id)
    for (const want of wants) {
      const { asked, running } = this.#wants.get(want.id) ?? {}
      if (running !== undefined) continue
      for (const [peer, { at }] of asked ?? [])
        if (!peers.has(peer) && now >= at + REQUERY_INTERVAL_MS) asked?.delete(peer)
      const due = uncached.filter(
        each =>
          this.coverageGapOf(want, each) !== undefined &&
          now >= (asked?.get(each.peer)?.at ?? Number.NEGATIVE_INFINITY) + REQUERY_INTERVAL_MS
      )
      if (due.length > 0) void this.#start(want, asked === undefined ? undefined : due, true)
    }
  }

  /** Runs a newly added saved search for the first time. Never rejects. */
  async searchNow(want: SavedSearchRecord): Promise<void> {
    await (this.#wants.get(want.id)?.running ?? this.#start(want, undefined, false))
  }

  /** @param only - the providers to query; undefined for a network-wide search */
  #start(
    want: SavedSearchRecord,
    only: readonly KnownProvider[] | undefined,
    isBackground: boolean
  ): Promise<void> {
    const state = this.#wants.get(want.id) ?? { asked: new Map<PeerKey, LastQuery>(), running: undefined }
    const work = async (): Promise<void> => {
      if (only === undefined) await this.#search(want, state.asked, this.#ports.providers(), {}, isBackground)
      for (const provider of only ?? [])
        await this.#search(want, state.asked, [provider], { from: provider.peer }, isBackground)
    }
    state.running = (isBackground ? this.#lanes.run('all', work) : work())
      .catch(this.#ports.onError)
      .finally(() => {
        state.running = undefined
      })
    this.#wants.set(want.id, state)
    return state.running
  }

  async #search(
    want: SavedSearchRecord,
    asked: Map<PeerKey, LastQuery>,
    providers: readonly KnownProvider[],
    query: SearchQuery,
    isBackground: boolean
  ): Promise<void> {
    const { searches, clock, onHit } = this.#ports
    const record = (gapOf: (peer: PeerKey) => GapReason | undefined): void => {
      for (const { peer, seq } of providers) asked.set(peer, { seq, at: clock.steadyNow(), gap: gapOf(peer) })
    }
    record(() => 'busy')
    const request = { ...query, text: want.text, network: true, limit: MAX_MATCHES }
    for await (const event of searches.search(request, {
      signal: this.#stopping.signal,
      publicOnly: true,
      isBackground
    })) {
      if (event.type !== 'done') onHit(want, event)
      else {
        // Ignore coverage gaps once MAX_MATCHES is reached: a saved search retains no more matches, and
        // reports that limit itself.
        const gaps = event.hits === MAX_MATCHES ? [] : event.gaps
        // A coverage gap lists only its first few providers, so any unlisted provider may be affected too.
        const gapOf = (peer: PeerKey) =>
          gaps.find(({ peers, count }) => count > peers.length || peers.some(({ peerId }) => peerId === peer))
            ?.reason
        record(peer => (gapOf(peer) === 'more' ? 'timeout' : gapOf(peer)))
      }
    }
  }
}
