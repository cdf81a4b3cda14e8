/**
 * Decides which downloads run, which search, and why each of the others waits. Pure. The rules are in
 * docs/reference/downloads.md, and `request-order.ts` orders the requests of the running downloads.
 *
 * Uncoordinated downloads would compete for sources, disk space and destinations, and could block each other.
 * A download is rescheduled after listing and after planning. An early listing is therefore an ordinary run
 * that stops before it writes, and only missing files reserve disk space. A waiting download has no job: it
 * plans again on its next turn, and so finds the files that were saved meanwhile.
 */
import type { PeerKey } from '../../../../base/ports.ts'
import { realPathsOverlap } from '../../../paths.ts'
import type {
  DownloadKind,
  DownloadSnapshot,
  ScheduleDecision,
  SchedulerInput,
  WaitReason
} from './scheduler-types.ts'
import { chooseSourceSearches } from './searches.ts'
import { SourceSlots } from './source-slots.ts'

export const MAX_RUNNING_DOWNLOADS = 16
/**
 * The maximum number of urgent downloads (streamed files and transfers by send code) that run in addition to
 * MAX_RUNNING_DOWNLOADS. Any more are scheduled as `file` downloads.
 */
export const MAX_URGENT_DOWNLOADS = 8
/**
 * Replica downloads run only while fewer than this many downloads are running, but one replica download may
 * always run.
 */
const MAX_WITH_REPLICAS = 4
/**
 * The number of waiting downloads whose listings are prefetched, for each kind and set of candidate sources.
 */
export const MAX_PREFETCHED_LISTINGS = 32

export interface Schedule {
  /** The decision for each download that is not `ending` or `restarting`, by id. */
  decisions: ReadonlyMap<string, ScheduleDecision>
  /** Whether a source has a free slot, for a running download that has only just found that source. */
  hasFreeSlot(peer: PeerKey, kind: DownloadKind): boolean
}

export function schedule({ downloads, freeBytes, servedAt }: SchedulerInput, now: number): Schedule {
  const ordered = sortByPriority(downloads, servedAt)
  const grants = new Grants(ordered, freeBytes)
  const decisions = new Map<string, ScheduleDecision>()
  const serve = (download: DownloadSnapshot): void => {
    if (download.status === 'restarting') grants.sourceSlots.take(download)
    else decisions.set(download.id, grants.decide(download))
  }

  // When few downloads can start, an idle source gets a download before a busy source gets a second one.
  const later: DownloadSnapshot[] = []
  for (const download of ordered.filter(({ status }) => status !== 'ending'))
    if (!isRunning(download) && grants.sourceSlots.wouldShareSources(download)) later.push(download)
    else serve(download)
  later.forEach(serve)

  const waitingFor = (reason: WaitReason): DownloadSnapshot[] =>
    ordered.filter(({ id }) => {
      const decision = decisions.get(id)
      return decision?.action === 'wait' && decision.reason === reason
    })
  const unlisted = frontOf(waitingFor('source-busy')).filter(({ isListed }) => !isListed)
  for (const { id, hasSource } of chooseSourceSearches([...unlisted, ...waitingFor('no-source')], now))
    decisions.set(id, { action: 'search', reason: hasSource ? 'source-busy' : 'no-source' })

  return { decisions, hasFreeSlot: (peer, kind) => grants.sourceSlots.hasFreeSlot(peer, kind) }
}

/** Whether a download counts as running. A download that has lost its sources holds no resources. */
function isRunning({ status, hasSource }: DownloadSnapshot): boolean {
  return status === 'running' && hasSource
}

/**
 * Sorts downloads by priority: urgent ones, those moved to the front, the rest by least recently served
 * account, and replicas last.
 */
function sortByPriority(
  all: readonly DownloadSnapshot[],
  servedAt: SchedulerInput['servedAt']
): DownloadSnapshot[] {
  const urgent = all.filter(
    ({ kind, hasSource, status }) => kind === 'urgent' && hasSource && status !== 'ending'
  )
  const surplus = new Set(
    urgent.sort((a, b) => Number(isRunning(b)) - Number(isRunning(a))).slice(MAX_URGENT_DOWNLOADS)
  )

  const rank = ({ kind, isFirst }: DownloadSnapshot): number => {
    if (kind === 'urgent') return 0
    if (kind === 'replica') return 3
    return isFirst ? 1 : 2
  }
  const lastServed = (download: DownloadSnapshot): number =>
    (rank(download) === 2 ? servedAt.get(download.account) : undefined) ?? -Number.MAX_VALUE

  return all
    .map((download): DownloadSnapshot => (surplus.has(download) ? { ...download, kind: 'file' } : download))
    .sort((a, b) => rank(a) - rank(b) || lastServed(a) - lastServed(b))
}

function frontOf(waiting: readonly DownloadSnapshot[]): DownloadSnapshot[] {
  const queues = Map.groupBy(waiting, ({ group, kind }) => `${kind} ${group}`)
  const front = new Set([...queues.values()].flatMap(queue => queue.slice(0, MAX_PREFETCHED_LISTINGS)))
  return waiting.filter(download => front.has(download) || download.status !== 'waiting')
}

/**
 * The resources that one scheduling pass has allocated: source slots, destination paths, disk space and
 * concurrency slots. A running download keeps all but its source slots.
 */
class Grants {
  readonly sourceSlots: SourceSlots
  readonly #paths: string[] = []
  readonly #freeBytes: Map<number, number>
  #running = 0
  #replicas = 0

  constructor(downloads: readonly DownloadSnapshot[], freeBytes: SchedulerInput['freeBytes']) {
    const running = downloads.filter(isRunning)
    this.sourceSlots = new SourceSlots(running)
    this.#freeBytes = new Map(freeBytes)

    for (const download of running) this.#occupyPathAndRunSlot(download)
    for (const download of running.filter(hasReservedSpace)) this.#reserveSpace(download)
    for (const { status, path } of downloads)
      if ((status === 'ending' || status === 'restarting') && path !== undefined) this.#paths.push(path)
  }

  decide(download: DownloadSnapshot): ScheduleDecision {
    const reason = this.#waitReasonOf(download)
    if (reason !== undefined) return { action: 'wait', reason }

    if (!isRunning(download)) this.#occupyPathAndRunSlot(download)
    if (!hasReservedSpace(download)) this.#reserveSpace(download)

    return { action: 'run', turns: this.sourceSlots.take(download) }
  }

  #waitReasonOf(download: DownloadSnapshot): WaitReason | undefined {
    const { path, disk, hasSource, status } = download
    const isStarting = !isRunning(download)
    const isPathTaken =
      isStarting && path !== undefined && this.#paths.some(other => realPathsOverlap(other, path))
    if (isPathTaken) return 'same-path'

    const lacksSpace =
      disk &&
      !hasReservedSpace(download) &&
      disk.bytes > Math.max(0, this.#freeBytes.get(disk.id) ?? Infinity)
    if (lacksSpace) return 'disk'

    // A source search may succeed immediately, so it starts only while its download could run.
    if (!hasSource) return status === 'waiting' && !this.#hasRunSlot(download) ? 'limit' : 'no-source'
    if (this.sourceSlots.mustWait(download)) return 'source-busy'
    return isStarting && !this.#hasRunSlot(download) ? 'limit' : undefined
  }

  #hasRunSlot({ kind }: DownloadSnapshot): boolean {
    if (kind === 'replica') return this.#replicas < Math.max(1, MAX_WITH_REPLICAS - this.#running)
    return kind === 'urgent' || this.#running < MAX_RUNNING_DOWNLOADS
  }

  #occupyPathAndRunSlot({ kind, path }: DownloadSnapshot): void {
    if (path !== undefined) this.#paths.push(path)
    if (kind === 'replica') this.#replicas++
    else if (kind !== 'urgent') this.#running++
  }

  #reserveSpace({ disk }: DownloadSnapshot): void {
    if (disk) this.#freeBytes.set(disk.id, (this.#freeBytes.get(disk.id) ?? Infinity) - disk.bytes)
  }
}

function hasReservedSpace(download: DownloadSnapshot): boolean {
  return isRunning(download) && download.disk?.isReserved === true
}
