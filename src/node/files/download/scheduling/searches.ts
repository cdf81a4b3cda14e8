/**
 * Chooses the downloads that search for a source or prefetch their listing. Downloads search in rotation, and
 * use no resources while they wait. Pure.
 */
import type { DownloadSnapshot } from './scheduler-types.ts'

export const MAX_SEARCHING_DOWNLOADS = 8
/** The minimum time before a source search is interrupted, in ms. Most sources respond within a second. */
const MIN_SEARCH_MS = 3_000
/**
 * The time after which a source search yields to another of equal rank, in ms. Long enough for a DHT lookup
 * and a relayed dial.
 */
export const SEARCH_SLICE_MS = 30_000

interface Ranked {
  download: DownloadSnapshot
  /** The priority; the lowest value goes first. */
  rank: number
  /**
   * The tie-breaker: when the download last started a search. For the first of several downloads with the
   * same candidate sources, the latest time among them.
   */
  searchedAt: number
}

/**
 * @param candidates - the downloads without a source, and those that lack their listing and whose source is
 * busy
 */
export function chooseSourceSearches(
  candidates: readonly DownloadSnapshot[],
  now: number
): DownloadSnapshot[] {
  const isWithin = ({ status, startedAt }: DownloadSnapshot, ms: number): boolean =>
    status === 'running' || (status === 'searching' && now - startedAt < ms)
  const byPriority = (a: Ranked, b: Ranked): number =>
    a.rank - b.rank ||
    Number(isWithin(b.download, SEARCH_SLICE_MS)) - Number(isWithin(a.download, SEARCH_SLICE_MS)) ||
    Number(a.searchedAt > b.searchedAt) - Number(a.searchedAt < b.searchedAt)

  // Downloads with the same candidate sources form a group, and only its first download (the leader) gets a
  // better rank, so that many downloads from one peer do not delay the dial to another.
  const ranked = [
    ...Map.groupBy(candidates, ({ id, group, hasSource }) => `${hasSource} ${group || id}`).values()
  ].flatMap(group => {
    const members = group.map(download => ({
      download,
      rank: rankOf(download),
      searchedAt: download.hasSource ? 0 : download.startedAt
    }))

    const leader = members.reduce((best, each) => (byPriority(each, best) < 0 ? each : best))
    leader.searchedAt = members.reduce((latest, { searchedAt }) => Math.max(latest, searchedAt), -Infinity)

    const isPressing =
      !leader.download.hasSource && (leader.download.isAwaited || leader.searchedAt === -Infinity)
    leader.rank = isPressing ? RANK.pressing : leader.rank - RANK.lead

    return members
  })

  const hasJustBegun = (download: DownloadSnapshot): boolean =>
    isWithin(download, download.hasSource ? SEARCH_SLICE_MS : MIN_SEARCH_MS)
  for (const each of ranked) if (hasJustBegun(each.download)) each.rank = RANK.begun

  // An offline member's folders wait for a connection or a catalog change. The group itself redials its
  // members.
  return ranked
    .filter(({ download, rank }) => !download.awaitsMembers || rank <= RANK.awaited)
    .sort(byPriority)
    .slice(0, MAX_SEARCHING_DOWNLOADS)
    .map(({ download }) => download)
}

/**
 * Search ranks. A group is the downloads with the same candidate sources, and its leader is the first of
 * them. `pressing` is for the leader of a group that a caller awaits or that has never searched. Other
 * leaders move up by `lead`.
 */
const RANK = { begun: 0, pressing: 1, listing: 3, awaited: 5, other: 7, lead: 1 }

function rankOf({ hasSource, isAwaited }: DownloadSnapshot): number {
  if (hasSource) return RANK.listing
  return isAwaited ? RANK.awaited : RANK.other
}
