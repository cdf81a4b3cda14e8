/**
 * Which downloads run. Each connected source has a few places. The others take turns to search for one, and cost
 * nothing in between. Pure.
 */
import type { PeerKey } from '../../base/ports.ts'
import { setMostRecent } from '../../base/set-most-recent.ts'
import type { DownloadItem } from './download-item.ts'
import { PLACES_PER_SOURCE, SourcePlaces } from './source-places.ts'

/** One without a source for so long, ms, keeps no other from running: most answer within a second. */
const GIVE_WAY_MS = 3_000
/** The same when all its sources have refused it. */
const REFUSED_MS = 500
/** Downloads that keep searching although no caller waits for them. */
const MAX_SEARCHING = 8
/** Long enough for a DHT lookup and a relayed dial. */
const SEARCH_TURN_MS = 30_000
/** More than can start at once from the same sources. */
const FRONT_LENGTH = 32
const MAX_GROUPS = 10_000

/** What is known about the downloads that have the same candidate sources. */
interface Group {
  searchedAt: number
  /** Set while its latest download has found no source, with the newest connection at that time. */
  failure?: { connection: number | undefined } | undefined
  /** Its downloads that found no source, each with the newest connection that it could use. */
  missed: WeakMap<DownloadItem, number | undefined>
}

export interface Turns {
  start: DownloadItem[]
  /** Their turn to search is over. */
  suspend: DownloadItem[]
}

export class DownloadQueue {
  readonly #connectedAt: (peer: PeerKey) => number | undefined
  readonly #groups = new Map<string, Group>()
  /** The newest connection to a candidate when each run began. */
  readonly #startedWith = new WeakMap<DownloadItem, number | undefined>()

  constructor(connectedAt: (peer: PeerKey) => number | undefined) {
    this.#connectedAt = connectedAt
  }

  /** Also updates `peers`, `inLineAt`, `lacksSource` and `strandedAt` of each download. @param items - in the order of the list */
  next(items: readonly DownloadItem[], now: number): Turns {
    const isActive = (item: DownloadItem): boolean => item.isRunning && !isStarved(item, now)
    const foreground = items.filter(
      item => !item.isReplica && !item.hasArrived && (item.isRunning || item.isQueued)
    )
    const running = foreground.filter(item => item.isRunning)
    noteDeliveries(running, now)
    this.#checkSources(foreground, now)
    const queued = foreground.filter(item => !item.isRunning)
    const sourceless = queued.filter(item => item.lacksSource)
    const searching = running.filter(item => item.lacksSource && !item.isAwaited)

    const active = running.filter(isActive)
    const places = new SourcePlaces(active.filter(item => !item.lacksSource))
    for (const item of queued)
      if (item.lacksSource && places.has(item) && this.#groupOf(item).failure) item.strandedAt ??= now
      else item.strandedAt = undefined
    // When a peer returns, the downloads that happen to be searching for it get no advantage over earlier ones.
    const revived = new Set(
      searching.filter(item => isStarved(item, now) && this.#isPromising(item, this.#newestConnection(item)))
    )
    const ready = places.fill(
      foreground.filter(item => revived.has(item) || !(item.isRunning || item.lacksSource))
    )
    // A new run uses that peer at once, instead of after its backoff.
    const restarted = revived.values().filter(item => item.hasLostSources || !ready.includes(item))
    // A search may succeed at once, so it starts only while there is a place for the download.
    for (const item of active) if (item.lacksSource) places.take(item)
    const searches = this.#searches(sourceless, places, searching.length, now)
    // Replicas never take a slot from the user, and keep one of their own.
    const replicas = items.filter(item => item.isReplica)
    const slots = Math.max(1, PLACES_PER_SOURCE - places.total) - replicas.filter(isActive).length
    const overdue = searching
      .filter(item => now - item.fedAt >= SEARCH_TURN_MS)
      .slice(0, Math.max(0, searching.length + sourceless.length - MAX_SEARCHING))
    const start = [
      ...ready.filter(item => !item.isRunning),
      ...searches,
      ...replicas.filter(item => item.isQueued).slice(0, Math.max(0, slots))
    ]
    for (const item of start) {
      this.#startedWith.set(item, this.#newestConnection(item))
      if (item.isOutdated) this.#groupOf(item).missed.delete(item)
    }
    const early = active.filter(item => this.#wasEarly(item) && !item.isAwaited)
    const suspend = [...early, ...restarted, ...overdue]
    return { start, suspend: suspend.filter(item => item.job?.state === 'finding' && !item.isMoving) }
  }

  /** If a download succeeds after a miss, the others that missed at the same peers may succeed too. */
  onFinished(item: DownloadItem): void {
    const group = this.#groupOf(item)
    group.failure = undefined
    if (group.missed.has(item)) group.missed = new WeakMap()
  }

  #checkSources(items: readonly DownloadItem[], now: number): void {
    const connections = new Map<Group, number | undefined>()
    const online = new Map<Group, PeerKey[]>()
    for (const item of items) {
      const group = this.#groupOf(item)
      if (!connections.has(group)) {
        connections.set(group, this.#newestConnection(item))
        online.set(
          group,
          item.candidates.peers.filter(peer => this.#connectedAt(peer) !== undefined)
        )
      }
      item.peers =
        [item.usedPeers, online.get(group) ?? []].find(peers => peers.length > 0) ?? item.candidates.peers
      const connection = connections.get(group)
      const hasMissed = isStarved(item, now)
      if (group.failure?.connection !== connection) group.failure = undefined
      if (hasMissed && !this.#wasEarly(item) && (!item.lacksSource || connection === undefined)) {
        group.missed.set(item, connection)
        group.failure = { connection }
      }
      const isFed = item.isRunning && (item.isMoving || now - item.startedAt >= GIVE_WAY_MS)
      item.lacksSource = hasMissed || !(isFed || this.#isPromising(item, connection))
    }
  }

  /** It tried its sources before their current connection was made. */
  #wasEarly(item: DownloadItem): boolean {
    const connection = item.hasLostSources && !item.isRefused ? this.#newestConnection(item) : undefined
    return connection !== undefined && connection !== this.#startedWith.get(item)
  }

  #isPromising(item: DownloadItem, connection: number | undefined): boolean {
    // After a restart it asks for other content, so its miss says nothing.
    return (
      connection !== undefined && (item.isOutdated || connection !== this.#groupOf(item).missed.get(item))
    )
  }

  /** Groups take turns, so that many downloads from one peer do not delay the dial to another. */
  #searches(
    waiting: readonly DownloadItem[],
    places: SourcePlaces,
    searching: number,
    now: number
  ): DownloadItem[] {
    const start: DownloadItem[] = []
    const searchedAt = (item: DownloadItem): number => this.#groupOf(item).searchedAt
    const mayStart = (item: DownloadItem): boolean =>
      places.has(item) &&
      (item.isAwaited || searching + start.length < MAX_SEARCHING || searchedAt(item) === -Infinity) &&
      !start.includes(item)
    const order = (a: DownloadItem, b: DownloadItem): number =>
      Number(b.isAwaited) - Number(a.isAwaited) || searchedAt(a) - searchedAt(b) || a.startedAt - b.startedAt
    for (let left = waiting.filter(mayStart); left.length > 0; left = left.filter(mayStart)) {
      const first = left.reduce((best, item) => (order(item, best) < 0 ? item : best))
      this.#groupOf(first).searchedAt = now
      places.take(first)
      start.push(first)
    }
    return start
  }

  #newestConnection({ candidates }: DownloadItem): number | undefined {
    const times = candidates.peers.flatMap(peer => this.#connectedAt(peer) ?? [])
    return times.length === 0 ? undefined : Math.max(...times)
  }

  #groupOf({ candidates: { key } }: DownloadItem): Group {
    const known = this.#groups.get(key)
    if (known !== undefined) return known
    const group: Group = { searchedAt: -Infinity, missed: new WeakMap() }
    setMostRecent(this.#groups, key, group, MAX_GROUPS)
    return group
  }
}

/** Leaves out the downloads that cannot start before others with the same sources, so that a long queue is cheap to advance. */
export function frontOf(items: readonly DownloadItem[]): DownloadItem[] {
  const counts = new Map<string, number>()
  return items.filter(item => {
    if (!item.isQueued) return item.isRunning
    if (item.lacksSource || item.isUrgent || item.isReplica) return true
    const ahead = counts.get(item.candidates.key) ?? 0
    if (ahead < FRONT_LENGTH) counts.set(item.candidates.key, ahead + 1)
    return ahead < FRONT_LENGTH
  })
}

function isStarved(item: DownloadItem, now: number): boolean {
  return item.isRunning && now - item.fedAt >= (item.isRefused ? REFUSED_MS : GIVE_WAY_MS)
}

/** On a slow line, the first answer to a download waits behind the blocks of the others. */
function noteDeliveries(running: readonly DownloadItem[], now: number): void {
  const sources = new Map(running.map(item => [item, item.job?.sources ?? []]))
  const delivering = new Set(
    sources
      .values()
      .flatMap(all => all.flatMap(({ peer, state }) => (state.status === 'active' ? peer : [])).values())
  )
  for (const [item, own] of sources)
    if (
      !item.lacksSource &&
      own.some(({ peer, state }) => state.status === 'waiting' && delivering.has(peer))
    )
      item.inLineAt = now
}
