/**
 * Chooses the downloads that search for a source or fetch their listing early. They take turns, and cost nothing in between. Pure.
 */
import type { DownloadSnapshot } from './scheduler-types.ts'

export const MAX_SEARCHING = 8
/** No search is interrupted sooner, ms: most sources answer within a second. */
const MIN_SEARCH_MS = 3_000
/** After this time a search yields to one of equal rank, ms. Long enough for a DHT lookup and a relayed dial. */
const SEARCH_TURN_MS = 30_000

interface Ranked {
  download: DownloadSnapshot
  /** The lowest goes first. */
  rank: number
  /** Breaks ties: when it, or the group that it leads, last began a search. */
  searchedAt: number
}

/** @param wanting - those without a source, and those with a busy source that are not listed yet */
export function chooseSearches(wanting: readonly DownloadSnapshot[], now: number): DownloadSnapshot[] {
  const isWithin = ({ status, startedAt }: DownloadSnapshot, ms: number): boolean =>
    status === 'running' || (status === 'searching' && now - startedAt < ms)
  const byTurn = (a: Ranked, b: Ranked): number =>
    a.rank - b.rank ||
    Number(isWithin(b.download, SEARCH_TURN_MS)) - Number(isWithin(a.download, SEARCH_TURN_MS)) ||
    Number(a.searchedAt > b.searchedAt) - Number(a.searchedAt < b.searchedAt)

  // Each group has a leader, so that many downloads from one peer do not delay the dial to another.
  const ranked = [
    ...Map.groupBy(wanting, ({ id, group, hasSource }) => `${hasSource} ${group || id}`).values()
  ].flatMap(group => {
    const members = group.map(download => ({
      download,
      rank: rankOf(download),
      searchedAt: download.hasSource ? 0 : download.startedAt
    }))
    const leader = members.reduce((best, each) => (byTurn(each, best) < 0 ? each : best))
    leader.searchedAt = members.reduce((latest, { searchedAt }) => Math.max(latest, searchedAt), -Infinity)
    const isPressing =
      !leader.download.hasSource && (leader.download.isAwaited || leader.searchedAt === -Infinity)
    leader.rank = isPressing ? RANK.pressing : leader.rank - RANK.lead
    return members
  })
  for (const each of ranked)
    if (isWithin(each.download, each.download.hasSource ? SEARCH_TURN_MS : MIN_SEARCH_MS))
      each.rank = RANK.begun
  return ranked
    .sort(byTurn)
    .slice(0, MAX_SEARCHING)
    .map(({ download }) => download)
}

/** `pressing`: the leader of a group that is awaited, or was never searched for. Other leaders gain `lead`. */
const RANK = { begun: 0, pressing: 1, listing: 3, awaited: 5, other: 7, lead: 1 }

function rankOf({ hasSource, isAwaited }: DownloadSnapshot): number {
  return hasSource ? RANK.listing : isAwaited ? RANK.awaited : RANK.other
}
