/**
 * Shows which providers a search covered and missed, with a button to extend or retry it.
 */

import { peersLeftOut } from '../../base/peers-left-out.ts'
import type { Gap } from '../../node/api/api.ts'
import { peerDisplayName } from '../api/live.ts'
import { withoutOfflineMembers } from '../search/gaps.ts'
import * as search from '../search/search.ts'
import { kindOf } from '../ui/kinds.ts'
import { memberCatalogStatusText } from '../ui/presence.ts'
import { uiStrings } from '../words/ui-strings.ts'
import { SearchLink } from './search-field.tsx'

const NAMED_PEERS = 3

/** Counts the files among the hits, or the folders if there are no files. */
export function countHits(): string {
  const count = search.hits.value.length
  const folders = search.hits.value.filter(({ mime }) => kindOf(mime) === 'folder').length

  return uiStrings.value.filesAndFolders(count - folders, count === folders ? folders : 0)
}

export function SearchCoverage() {
  const w = uiStrings.value
  const [exact, last] = [search.exactEvent.value, search.doneEvent.value]
  if (exact === undefined || last === undefined || search.searchPhase.value !== 'over') return null

  // Without an exact hit, the search for similar words reaches as far as the first one.
  const done = search.rows.value.some(({ isSimilar }) => !isSimilar) ? exact : last
  const leftOut = done === last ? undefined : peersLeftOut(last.gaps, exact.gaps)
  const { coverage, gaps, next, offlineMembers = [] } = done
  const owners = done.documents?.offlineOwners ?? []
  const offline = offlineMembers.filter(member => !owners.some(({ peerId }) => peerId === member.peerId))
  const textOf = (gap: Gap): string => {
    if (gap.reason === 'unreachable' && gap.count === 0) return w.coverage.cutOff
    if (gap.reason === 'unlisted' && done.documents) return w.inside.stillReading(namesOf(gap))
    return w.coverage.gaps[gap.reason](namesOf(gap))
  }
  const holders = new Set(search.hits.value.flatMap(({ providers }) => providers.map(({ peerId }) => peerId)))
  const described = offline.filter(({ list, peerId }) => list && (list !== 'whole' || holders.has(peerId)))
  const others = offline.filter(member => !described.includes(member))
  const has = (...reasons: Gap['reason'][]): boolean => gaps.some(({ reason }) => reasons.includes(reason))
  const searchAgainButton = (label: string, options: Parameters<typeof search.search>[1]) => (
    <button
      type="button"
      class="link"
      onClick={() => void search.search(search.queryText.value, options, search.filter.value)}
    >
      {label}
    </button>
  )
  return (
    <p>
      {done.documents ? `${documentCounts(done)} ` : gaps.length === 0 && w.coverage.all(coverage.providers)}
      {withoutOfflineMembers(gaps, [...offline, ...owners]).map(gap => (
        <bdi key={gap.reason}>{textOf(gap)} </bdi>
      ))}
      {leftOut && <bdi> {w.coverage.similarLeftOut(namesOf(leftOut))}</bdi>}
      {others.length > 0 && <bdi> {w.offlineMembers(namesOf({ peers: others, count: others.length }))}</bdi>}
      {described.map(member => (
        <bdi key={member.peerId}> {memberCatalogStatusText(member, w)}</bdi>
      ))}
      {offline.some(({ hasTags }) => hasTags) && ` ${w.coverage.offlineTags}`}
      {search.areHoldersCut.value && ` ${w.coverage.holdersCut}`}
      {search.rows.value.some(({ offlineFiles, have }) => offlineFiles && have !== 'all') &&
        ` ${w.coverage.partlyOffline}`}{' '}
      {has('withheld')
        ? searchAgainButton(w.coverage.askPeers, { network: true })
        : next === undefined &&
          gaps.length > 0 &&
          searchAgainButton(has('horizon') ? w.coverage.wider : w.retry, { wide: true, network: true })}
    </p>
  )
}

/** Shows what the search inside documents covered, if one followed the search of names. */
export function InsideCoverage() {
  const w = uiStrings.value
  const [exact, done] = [search.exactEvent.value, search.insideEvent.value]
  if (exact === undefined || search.searchPhase.value !== 'over') return null
  if (search.isInsideRefused.value) return <p>{w.inside.refused}</p>

  const hasNoText = exact.inside === undefined && exact.documents === undefined
  if (hasNoText && exact.coverage.providers > 0 && search.rows.value.length === 0)
    return <p>{w.inside.notAllowed}</p>
  if (done?.documents === undefined) return null

  const reading = done.gaps.find(({ reason }) => reason === 'unlisted')
  const withoutUnlisted = (gaps: readonly Gap[]): Gap[] => gaps.filter(({ reason }) => reason !== 'unlisted')
  const reported = exact.gaps.filter(({ reason }) => reason !== 'more')
  const leftOut = peersLeftOut(
    withoutUnlisted(withoutOfflineMembers(done.gaps, done.documents.offlineOwners ?? [])),
    withoutUnlisted(reported)
  )

  return (
    <p>
      {documentCounts(done)}
      {reading && <bdi> {w.inside.stillReading(namesOf(reading))}</bdi>}
      {leftOut && (
        <>
          <bdi> {w.inside.leftOut(namesOf(leftOut))}</bdi>{' '}
          <SearchLink text={done.documents.query}>{w.inside.searchAll}</SearchLink>
        </>
      )}
    </p>
  )
}

function documentCounts({ coverage, documents }: search.SearchDone): string {
  const { inside } = uiStrings.value
  const { providersWithoutText = 0, unread = 0, offlineOwners = [], copies = 0 } = documents ?? {}
  const hasPassages = [...search.rows.value, ...search.insideRows.value].some(({ passage }) => passage)

  return [
    // Providers count only their public documents.
    (coverage.filesCovered > 0 || !hasPassages) && inside.searched(coverage.filesCovered, coverage.covered),
    offlineOwners.length > 0 &&
      inside.offlineOwners(namesOf({ peers: offlineOwners, count: offlineOwners.length }), copies > 0),
    providersWithoutText > 0 && inside.withoutText(providersWithoutText),
    unread > 0 && inside.unread(unread)
  ]
    .filter(Boolean)
    .join(' ')
}

function namesOf({ peers, count }: Omit<Gap, 'reason'>): string {
  const names = peers.slice(0, NAMED_PEERS).map(peerDisplayName)
  return uiStrings.value.coverage.nodes(names, count - names.length)
}
