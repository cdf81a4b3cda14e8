/**
 * Searches for the wants that may use the network: once everywhere, and then at each uncached provider that appears or changes.
 */
import type { Clock, PeerKey } from '../../base/ports.ts'
import type { KnownProvider } from '../../catalog/index.ts'
import type { GapReason } from '../../search/index.ts'
import type { Hit, SearchQuery } from '../api/api.ts'
import { TaskLanes } from '../timing/task-lanes.ts'
import type { SavedWant } from './ports.ts'
import type { Searches } from './searches.ts'
import { MAX_MATCHES } from './wants.ts'

/** Between two requests of one want to one provider, ms. */
const PAUSE_MS = 60_000
const MAX_RUNNING = 4

export interface WantSearchesPorts {
  searches: Pick<Searches, 'search'>
  providers(): readonly KnownProvider[]
  clock: Clock
  onHit(want: SavedWant, hit: Hit): void
  onError(error: unknown): void
}

interface Asked {
  seq: number
  at: number
  gap: GapReason | undefined
}

export class WantSearches {
  readonly #ports: WantSearchesPorts
  /** By the id of the want. `running` settles when its search ends. */
  readonly #wants = new Map<string, { asked: Map<PeerKey, Asked>; running: Promise<void> | undefined }>()
  readonly #lanes = new TaskLanes<'all'>(MAX_RUNNING)
  readonly #stopping = new AbortController()

  constructor(ports: WantSearchesPorts) {
    this.#ports = ports
  }

  async stop(): Promise<void> {
    this.#stopping.abort(new Error('the node is stopping'))
    await Promise.all(this.#wants.values().map(({ running }) => running))
  }

  /** Undefined: the want has seen the provider's current files. One that waits for its turn counts as `busy`. */
  gapOf({ id }: SavedWant, { peer, seq }: KnownProvider): GapReason | undefined {
    const asked = this.#wants.get(id)?.asked.get(peer)
    return asked?.seq === seq ? asked.gap : 'busy'
  }

  /** Starts the searches that are due. @param wants - all that have `network` */
  update(wants: readonly SavedWant[], uncached: readonly KnownProvider[]): void {
    const now = this.#ports.clock.steadyNow()
    const peers = new Set(uncached.map(({ peer }) => peer))
    for (const id of this.#wants.keys()) if (!wants.some(want => want.id === id)) this.#wants.delete(id)
    for (const want of wants) {
      const { asked, running } = this.#wants.get(want.id) ?? {}
      if (running !== undefined) continue
      for (const [peer, { at }] of asked ?? [])
        if (!peers.has(peer) && now >= at + PAUSE_MS) asked?.delete(peer)
      const due = uncached.filter(
        each =>
          this.gapOf(want, each) !== undefined &&
          now >= (asked?.get(each.peer)?.at ?? Number.NEGATIVE_INFINITY) + PAUSE_MS
      )
      if (due.length > 0) void this.#start(want, asked === undefined ? undefined : due, true)
    }
  }

  /** The search of a want that was just added. Never rejects. */
  async searchNow(want: SavedWant): Promise<void> {
    await (this.#wants.get(want.id)?.running ?? this.#start(want, undefined, false))
  }

  /** @param only - undefined: everybody */
  #start(want: SavedWant, only: readonly KnownProvider[] | undefined, isBackground: boolean): Promise<void> {
    const state = this.#wants.get(want.id) ?? { asked: new Map<PeerKey, Asked>(), running: undefined }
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
    want: SavedWant,
    asked: Map<PeerKey, Asked>,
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
        // A full page is as many matches as a want keeps, and it reports that itself.
        const gaps = event.hits === MAX_MATCHES ? [] : event.gaps
        // A gap names only its first providers, so any other may be affected.
        const gapOf = (peer: PeerKey) =>
          gaps.find(({ peers, count }) => count > peers.length || peers.some(({ peerId }) => peerId === peer))
            ?.reason
        record(peer => (gapOf(peer) === 'more' ? 'timeout' : gapOf(peer)))
      }
    }
  }
}
