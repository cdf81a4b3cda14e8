/**
 * Describes a search's coverage, its gaps, and how the user can close them.
 */
import { peersLeftOut } from '../../base/peers-left-out.ts'
import type { Gap, GapReason, SearchEvent, SearchQuery, StageReport } from '../../node/api/api.ts'
import { MAX_QUERY_HOPS } from '../../wire/limits.ts'
import { formatInteger, t } from '../language/language.ts'
import { offlineMemberText } from '../member-catalogs.ts'
import { escapeForTerminal } from './safe-text.ts'
import { formatCount } from './units.ts'

type SearchDone = Extract<SearchEvent, { type: 'done' }>

const NAMED_PEERS = 3

/** The gaps that an absent peer causes. */
const ABSENCE_REASONS: ReadonlySet<GapReason> = new Set(['unreachable', 'timeout'])

/**
 * Only a few offline members are named. Those whose member catalog is incomplete come first, and those
 * without one last.
 */
const MEMBER_ORDER = { partial: 0, 'no-room': 0, whole: 1, none: 2 } as const

/**
 * Summarises a search's coverage in one line. An absent member is named once: as offline if the state of its
 * member catalog explains what is missing, and otherwise in the gap that it caused.
 */
export function searchCoverageLine(done: SearchDone, request: SearchQuery): string {
  const { providersWithoutText = 0, unread = 0, offlineOwners = [], copies } = done.documents ?? {}
  const offline = namesOf({ count: offlineOwners.length, peers: offlineOwners })
  const offlineText = copies
    ? t`offline: ${offline}, so your copies were searched instead`
    : t`offline: ${offline}, whose documents were not searched`

  return [
    coveredText(done, request),
    ...done.stages.flatMap(({ limit }) => (limit === undefined ? [] : floodLimitText(limit))),
    ...(offlineOwners.length > 0 ? [offlineText] : []),
    ...(providersWithoutText > 0
      ? [t`no text is shared by ${formatCount(providersWithoutText, 'node')}`]
      : []),
    ...(unread > 0 ? [t`${formatCount(unread, 'document')} could not be fully read`] : [])
  ].join('; ')
}

function floodLimitText(limit: NonNullable<StageReport['limit']>): string {
  const causes: Record<typeof limit, string> = {
    busy: t`a rate limit stopped it: retry in a few seconds`,
    'old-version': t`some nodes run an older version of p2pnode`,
    'not-forwarded': t`a node did not forward it, or did not report`,
    timeout: t`it did not end in time`
  }
  return t`the flood may have missed nodes because ${causes[limit]}`
}

function coveredText(done: SearchDone, request: SearchQuery): string {
  const absences = done.gaps.filter(({ reason }) => ABSENCE_REASONS.has(reason))
  const unreached = new Set(absences.flatMap(({ peers }) => peers.map(({ peerId }) => peerId)))
  const owners = new Set(done.documents?.offlineOwners?.map(({ peerId }) => peerId))
  const members = (done.offlineMembers ?? [])
    .filter(({ peerId, list }) => !owners.has(peerId) && (list || !unreached.has(peerId)))
    .sort((a, b) => MEMBER_ORDER[a.list ?? 'none'] - MEMBER_ORDER[b.list ?? 'none'])

  const offline = owners.union(new Set(members.map(({ peerId }) => peerId)))
  const gaps = done.gaps.flatMap(gap => (absences.includes(gap) ? withoutPeers(gap, offline) : gap))
  if (members.length === 0) return searchedText(done, gaps, request)

  return `${searchedText(done, gaps, request)}; ${t`offline: ${namesOf({ count: members.length, peers: members })}`}`
}

/**
 * Reports the providers that a search has covered, but the search for similar words after it has left out.
 */
export function similarGapLine(similar: SearchDone, exact: SearchDone): string | undefined {
  const leftOut = peersLeftOut(similar.gaps, exact.gaps)
  if (leftOut === undefined) return undefined

  return t`similar words were not searched on ${namesOf(leftOut)}; to include them, search for: ${escapeForTerminal(similar.similarText ?? '')}`
}

/** Returns the rest of a gap, or nothing if only the given peers caused it. */
function withoutPeers(gap: Gap, peerIds: ReadonlySet<string>): Gap[] {
  const peers = gap.peers.filter(({ peerId }) => !peerIds.has(peerId))
  const removed = gap.peers.length - peers.length

  return removed > 0 && removed >= gap.count ? [] : [{ ...gap, peers, count: gap.count - removed }]
}

function searchedText(done: SearchDone, namedGaps: readonly Gap[], request: SearchQuery): string {
  const { coverage, gaps } = done
  const { providers, covered, files, filesCovered } = coverage
  const count = done.documents ? formatCount(files, 'document') : formatCount(files, 'file')
  if (gaps.length === 0) {
    if (files === 1) return t`searched ${count} on ${formatCount(providers, 'node')}`
    if (files > 1) return t`searched all ${count} on ${formatCount(providers, 'node')}`
    if (done.documents?.offlineOwners && providers === 0) return t`no documents were searched`
    if (done.documents)
      return providers > 0
        ? t`searched all documents that are shared with you`
        : t`there are no documents to search; the owner of a share can make them searchable with: p2pnode share --text PATH`
    // The file count is 0 if peers have only restricted shares, whose files are searched but not counted.
    if (providers > 0) return t`searched all files that are shared with you`
    return request.from === undefined
      ? t`no known node shares any public files`
      : t`${escapeForTerminal(request.from)} shares no public files`
  }

  const causeOf = (gap: Gap): string =>
    done.documents && gap.reason === 'unlisted'
      ? t`some documents on ${namesOf(gap)} have not been read yet`
      : coverageGapText(gap)
  const clauses = namedGaps.map(gap => `${causeOf(gap)}: ${remedyOf(gap, done, request)}`)
  // A provider with more matches than it returned counts as not searched, so "searched N of M files" would be
  // misleading.
  if (gaps.some(({ reason }) => reason === 'more')) return clauses.join('; ')
  const searched =
    covered === providers
      ? t`searched ${count} on ${formatCount(providers, 'known node')}`
      : filesCovered === files
        ? t`searched ${count}`
        : t`searched ${formatInteger(filesCovered)} of ${count}`
  return [searched, ...clauses].join('; ')
}

/** Explains why a saved search may be missing matches. */
export function savedSearchGapLine(gap: Gap): string {
  if (gap.reason === 'more') return t`only the latest 1,000 matches are kept: add a word or a filter`
  if (gap.reason === 'busy') return t`still checking the files shared by ${namesOf(gap)}`
  if (gap.reason !== 'withheld') return coverageGapText(gap)
  return t`the files or tags shared by ${namesOf(gap)} are not cached on this node; to search them, add this search again with --network`
}

export function coverageGapText(gap: Gap): string {
  if (isCutOffGap(gap)) return t`this node is not connected to the network`

  const names = namesOf(gap)
  const causes: Record<GapReason, string> = {
    more: t`there may be more matches`,
    busy: t`${names} could not answer because of high load`,
    timeout: t`${names} did not answer in time`,
    unreachable: t`${names} could not be reached`,
    'old-version': t`could not fully search ${names} because a peer runs an older version of p2pnode`,
    unlisted: t`some files shared by ${names} are not indexed`,
    joining: t`this node is still joining the network`,
    horizon: t`the search did not cover ${names}`,
    withheld: t`the search text may be part of a secret, so it was not sent to peers`
  }
  return causes[gap.reason]
}

function remedyOf(
  gap: Gap,
  { next, wholeWordsOnly, documents }: SearchDone,
  { ttl, strategy, wide, all, inside }: SearchQuery
): string {
  if (isCutOffGap(gap)) return t`run p2pnode doctor`
  if (inside !== undefined && (gap.reason === 'more' || gap.reason === 'horizon'))
    return t`search for ${escapeForTerminal(documents?.query ?? '')}`

  const isFlood = strategy === 'flood'
  const remedies: Record<GapReason, string> = {
    more: next === undefined ? t`add --all` : t`run p2pnode search --more, or repeat the search with --all`,
    busy: next === undefined ? t`retry later` : t`run p2pnode search --more`,
    timeout: t`increase --timeout`,
    unreachable: isFlood || wide || all ? t`retry later` : t`retry later, or add --wide`,
    'old-version': t`upgrade the older node, or use --from PEER`,
    unlisted: t`if a scan is running, retry after it finishes`,
    joining: t`retry in a few seconds`,
    horizon: wholeWordsOnly
      ? t`add --wide`
      : ttl !== undefined && ttl < MAX_QUERY_HOPS
        ? t`increase --ttl, or use --from PEER`
        : t`use --from PEER`,
    withheld: t`add --network to send it anyway`
  }
  return remedies[gap.reason]
}

function namesOf({ count: all, peers }: Omit<Gap, 'reason'>): string {
  const names = peers.slice(0, NAMED_PEERS).map(offlineMemberText)
  if (names.length === 0) return t`some nodes`
  return all > names.length
    ? t`${names.join(', ')} and ${formatInteger(all - names.length)} more`
    : names.join(', ')
}

/**
 * Whether a gap means that this node has no neighbours, rather than that certain providers did not respond.
 */
function isCutOffGap({ reason, count }: Gap): boolean {
  return reason === 'unreachable' && count === 0
}
