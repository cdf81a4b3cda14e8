/**
 * Shows which providers a search covered and missed, with a button to extend or retry it.
 */

import { peersLeftOut } from '../../base/peers-left-out.ts'
import type { Gap } from '../../node/api/api.ts'
import { peerDisplayName } from '../api/live.ts'
import { withoutOfflineMembers } from '../search/gaps.ts'
import * as search from '../search/search.ts'
import { memberCatalogStatusText } from '../ui/presence.ts'
import { uiStrings } from '../words/ui-strings.ts'

const NAMED_PEERS = 3

export function SearchCoverage() {
  const w = uiStrings.value
  const [exact, last] = [search.exactEvent.value, search.doneEvent.value]
  if (exact === undefined || last === undefined || search.searchPhase.value !== 'over') return null

  // Without an exact hit, the search for similar words reaches as far as the first one.
  const done = search.rows.value.some(({ isSimilar }) => !isSimilar) ? exact : last
  const leftOut = done === last ? undefined : peersLeftOut(last.gaps, exact.gaps)
  const { coverage, gaps, next, offlineMembers: offline = [] } = done
  const namesOf = ({ peers, count }: Omit<Gap, 'reason'>): string => {
    const names = peers.slice(0, NAMED_PEERS).map(peerDisplayName)
    return w.coverage.nodes(names, count - names.length)
  }
  const textOf = (gap: Gap): string =>
    gap.reason === 'unreachable' && gap.count === 0
      ? w.coverage.cutOff
      : w.coverage.gaps[gap.reason](namesOf(gap))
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
      {gaps.length === 0 && w.coverage.all(coverage.providers)}
      {withoutOfflineMembers(gaps, offline).map(gap => (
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
