/**
 * Which downloads run. Those with a connected source share a few places. The others take turns to search for one, and cost
 * nothing in between. Pure.
 */
import type { PeerKey } from '../../base/ports.ts'
import { setMostRecent } from '../../base/set-most-recent.ts'
import type { DownloadItem } from './download-item.ts'

/** Downloads that run at the same time. */
const MAX_RUNNING = 4
/** Those that somebody reads do not wait for others, up to this number. */
const MAX_RUNNING_READ = 8
/** One without a source for so long, ms, keeps no other from running: most answer within a second. */
const GIVE_WAY_MS = 3_000
/** Downloads that keep searching although no caller waits for them. */
const MAX_SEARCHING = 8
/** Long enough for a DHT lookup and a relayed dial. */
const SEARCH_TURN_MS = 30_000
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

  constructor(connectedAt: (peer: PeerKey) => number | undefined) {
    this.#connectedAt = connectedAt
  }

  /** Also updates `lacksSource` and `strandedAt` of each download. @param items - oldest first */
  next(items: readonly DownloadItem[], now: number): Turns {
    const isActive = (item: DownloadItem): boolean => item.isRunning && now - item.fedAt < GIVE_WAY_MS
    const foreground = items.filter(item => !item.isReplica && (item.isRunning || item.isQueued))
    this.#checkSources(foreground, now)
    const running = foreground.filter(item => item.isRunning)
    const queued = foreground.filter(item => !item.isRunning)
    const sourceless = queued.filter(item => item.lacksSource)
    const searching = running.filter(item => item.lacksSource && !item.isAwaited)

    const busy = running.filter(item => isActive(item) && !item.lacksSource).length
    for (const item of queued)
      if (item.lacksSource && hasPlace(item, busy) && this.#groupOf(item).failure) item.strandedAt ??= now
      else item.strandedAt = undefined
    const ready = this.#withSource(queued, busy)
    // A search may succeed at once, so it starts only while there is a place for the download.
    const active = running.filter(isActive).length + ready.length
    const searches = this.#searches(sourceless, active, searching.length, now)
    // Replicas never take a slot from the user, and keep one of their own.
    const replicas = items.filter(item => item.isReplica)
    const slots = Math.max(1, MAX_RUNNING - active - searches.length) - replicas.filter(isActive).length
    // A new run uses a peer that has returned at once, instead of after its backoff.
    const revived = searching.filter(
      item => now - item.fedAt >= GIVE_WAY_MS && this.#isPromising(item, this.#newestConnection(item))
    )
    const overdue = searching
      .filter(item => now - item.fedAt >= SEARCH_TURN_MS)
      .slice(0, Math.max(0, searching.length + sourceless.length - MAX_SEARCHING))
    return {
      start: [...ready, ...searches, ...replicas.filter(item => item.isQueued).slice(0, Math.max(0, slots))],
      suspend: [...revived.filter(item => item.hasLostSources), ...overdue].filter(
        item => item.job?.state === 'finding' && !item.isMoving
      )
    }
  }

  /** If a download succeeds after a miss, the others that missed at the same peers may succeed too. */
  onFinished(item: DownloadItem): void {
    const group = this.#groupOf(item)
    group.failure = undefined
    if (group.missed.has(item)) group.missed = new WeakMap()
  }

  #checkSources(items: readonly DownloadItem[], now: number): void {
    const connections = new Map<Group, number | undefined>()
    for (const item of items) {
      const group = this.#groupOf(item)
      if (!connections.has(group)) connections.set(group, this.#newestConnection(item))
      const connection = connections.get(group)
      const isStarved = item.isRunning && now - item.fedAt >= GIVE_WAY_MS
      if (group.failure?.connection !== connection) group.failure = undefined
      if (isStarved && (!item.lacksSource || connection === undefined)) {
        group.missed.set(item, connection)
        group.failure = { connection }
      }
      const isFed = item.isRunning && (item.isMoving || now - item.startedAt >= GIVE_WAY_MS)
      item.lacksSource = isStarved || !(isFed || this.#isPromising(item, connection))
    }
  }

  #isPromising(item: DownloadItem, connection: number | undefined): boolean {
    return connection !== undefined && connection !== this.#groupOf(item).missed.get(item)
  }

  #withSource(queued: readonly DownloadItem[], active: number): DownloadItem[] {
    const ready = queued.filter(item => !item.lacksSource)
    const { likely = [], doubtful = [] } = Object.groupBy(ready, item =>
      this.#groupOf(item).failure ? 'doubtful' : 'likely'
    )
    // A peer that has withdrawn many files is most likely to have what was requested last.
    const start: DownloadItem[] = []
    for (const item of likely.concat(doubtful.reverse()))
      if (hasPlace(item, active + start.length)) start.push(item)
    return start
  }

  /** Groups take turns, so that many downloads from one peer do not delay the dial to another. */
  #searches(
    waiting: readonly DownloadItem[],
    active: number,
    searching: number,
    now: number
  ): DownloadItem[] {
    const start: DownloadItem[] = []
    const searchedAt = (item: DownloadItem): number => this.#groupOf(item).searchedAt
    const mayStart = (item: DownloadItem): boolean =>
      hasPlace(item, active + start.length) &&
      (item.isAwaited || searching + start.length < MAX_SEARCHING || searchedAt(item) === -Infinity) &&
      !start.includes(item)
    const order = (a: DownloadItem, b: DownloadItem): number =>
      Number(b.isAwaited) - Number(a.isAwaited) || searchedAt(a) - searchedAt(b) || a.startedAt - b.startedAt
    for (let left = waiting.filter(mayStart); left.length > 0; left = left.filter(mayStart)) {
      const first = left.reduce((best, item) => (order(item, best) < 0 ? item : best))
      this.#groupOf(first).searchedAt = now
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

function hasPlace({ isRead }: DownloadItem, active: number): boolean {
  return active < (isRead ? MAX_RUNNING_READ : MAX_RUNNING)
}
