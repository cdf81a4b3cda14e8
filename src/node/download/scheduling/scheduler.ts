/**
 * Decides which downloads run, which search, and why each of the others waits. Pure. The rules are in docs/reference/downloads.md,
 * and `request-order.ts` orders the requests of the running downloads.
 */
import type { PeerKey } from '../../../base/ports.ts'
import { overlapsReal } from '../../share/share-refusals.ts'
import type {
  Decision,
  DownloadKind,
  DownloadSnapshot,
  SchedulerInput,
  WaitReason
} from './scheduler-types.ts'
import { chooseSearches } from './searches.ts'
import { SourceSlots } from './source-slots.ts'

export const MAX_RUNNING = 16
/** Readers and sends that run beside those. Any more count as files. */
export const MAX_URGENT = 8
/** Replicas run only while fewer downloads do, but one always may. */
const MAX_WITH_REPLICAS = 4
/** Waiting downloads of one group and kind whose listings are fetched early. */
export const FRONT_LENGTH = 32

export interface Schedule {
  /** By id, for every download that is not `ending` or `restarting`. */
  decisions: ReadonlyMap<string, Decision>
  /** Whether a source has a turn left, for a running download that has only just found it. */
  isFree(peer: PeerKey, kind: DownloadKind): boolean
}

export function schedule({ downloads, freeBytes, servedAt }: SchedulerInput, now: number): Schedule {
  const ordered = inOrderOfService(downloads, servedAt)
  const grants = new Grants(ordered, freeBytes)
  const decisions = new Map<string, Decision>()
  const serve = (download: DownloadSnapshot): void => {
    if (download.status === 'restarting') grants.turns.take(download)
    else decisions.set(download.id, grants.decide(download))
  }
  // When few downloads can start, an idle source gets one before a busy source gets another.
  const later: DownloadSnapshot[] = []
  for (const download of ordered.filter(({ status }) => status !== 'ending'))
    if (!isRunning(download) && grants.turns.isShared(download)) later.push(download)
    else serve(download)
  later.forEach(serve)

  const waitingFor = (reason: WaitReason): DownloadSnapshot[] =>
    ordered.filter(({ id }) => {
      const decision = decisions.get(id)
      return decision?.action === 'wait' && decision.reason === reason
    })
  const unlisted = frontOf(waitingFor('source-busy')).filter(({ isListed }) => !isListed)
  for (const { id, hasSource } of chooseSearches([...unlisted, ...waitingFor('no-source')], now))
    decisions.set(id, { action: 'search', reason: hasSource ? 'source-busy' : 'no-source' })
  return { decisions, isFree: (peer, kind) => grants.turns.isFree(peer, kind) }
}

/** A download that has lost its sources holds nothing. */
function isRunning({ status, hasSource }: DownloadSnapshot): boolean {
  return status === 'running' && hasSource
}

/** Urgent downloads, those moved to the front, then the account that was served longest ago; replicas last. */
function inOrderOfService(
  all: readonly DownloadSnapshot[],
  servedAt: SchedulerInput['servedAt']
): DownloadSnapshot[] {
  const urgent = all.filter(
    ({ kind, hasSource, status }) => kind === 'urgent' && hasSource && status !== 'ending'
  )
  const surplus = new Set(
    urgent.sort((a, b) => Number(isRunning(b)) - Number(isRunning(a))).slice(MAX_URGENT)
  )
  const rank = ({ kind, isFirst }: DownloadSnapshot): number =>
    kind === 'urgent' ? 0 : kind === 'replica' ? 3 : isFirst ? 1 : 2
  const lastServed = (download: DownloadSnapshot): number =>
    (rank(download) === 2 ? servedAt.get(download.account) : undefined) ?? -Number.MAX_VALUE
  return all
    .map((download): DownloadSnapshot => (surplus.has(download) ? { ...download, kind: 'file' } : download))
    .sort((a, b) => rank(a) - rank(b) || lastServed(a) - lastServed(b))
}

function frontOf(waiting: readonly DownloadSnapshot[]): DownloadSnapshot[] {
  const lines = Map.groupBy(waiting, ({ group, kind }) => `${kind} ${group}`)
  const front = new Set([...lines.values()].flatMap(line => line.slice(0, FRONT_LENGTH)))
  return waiting.filter(download => front.has(download) || download.status !== 'waiting')
}

/** What one schedule has given out: turns, paths, disk space and slots. A running download keeps the last three. */
class Grants {
  readonly turns: SourceSlots
  readonly #paths: string[] = []
  readonly #freeBytes: Map<number, number>
  #running = 0
  #replicas = 0

  constructor(downloads: readonly DownloadSnapshot[], freeBytes: SchedulerInput['freeBytes']) {
    const running = downloads.filter(isRunning)
    this.turns = new SourceSlots(running)
    this.#freeBytes = new Map(freeBytes)
    for (const download of running) this.#occupy(download)
    for (const download of running.filter(hasPromise)) this.#promise(download)
    for (const { status, path } of downloads)
      if ((status === 'ending' || status === 'restarting') && path !== undefined) this.#paths.push(path)
  }

  decide(download: DownloadSnapshot): Decision {
    const reason = this.#obstacleOf(download)
    if (reason !== undefined) return { action: 'wait', reason }
    if (!isRunning(download)) this.#occupy(download)
    if (!hasPromise(download)) this.#promise(download)
    return { action: 'run', turns: this.turns.take(download) }
  }

  #obstacleOf(download: DownloadSnapshot): WaitReason | undefined {
    const { path, disk, hasSource, status } = download
    const isStarting = !isRunning(download)
    if (isStarting && path !== undefined && this.#paths.some(other => overlapsReal(other, path)))
      return 'same-path'
    if (disk && !hasPromise(download) && disk.bytes > Math.max(0, this.#freeBytes.get(disk.id) ?? Infinity))
      return 'disk'
    // A search may succeed at once, so it begins only while its download could run.
    if (!hasSource) return status === 'waiting' && !this.#hasSlot(download) ? 'limit' : 'no-source'
    if (this.turns.mustWait(download)) return 'source-busy'
    return isStarting && !this.#hasSlot(download) ? 'limit' : undefined
  }

  #hasSlot({ kind }: DownloadSnapshot): boolean {
    if (kind === 'replica') return this.#replicas < Math.max(1, MAX_WITH_REPLICAS - this.#running)
    return kind === 'urgent' || this.#running < MAX_RUNNING
  }

  #occupy({ kind, path }: DownloadSnapshot): void {
    if (path !== undefined) this.#paths.push(path)
    if (kind === 'replica') this.#replicas++
    else if (kind !== 'urgent') this.#running++
  }

  #promise({ disk }: DownloadSnapshot): void {
    if (disk) this.#freeBytes.set(disk.id, (this.#freeBytes.get(disk.id) ?? Infinity) - disk.bytes)
  }
}

function hasPromise(download: DownloadSnapshot): boolean {
  return isRunning(download) && download.disk?.isPromised === true
}
