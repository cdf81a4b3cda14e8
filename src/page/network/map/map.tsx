/**
 * The map: who is there, and how a question spreads.
 */

import { shownName, status } from '../../api/live.ts'
import type { Flood } from '../../search/floods.ts'
import { BrowseLink } from '../../ui/browse-link.tsx'
import { FloodChart, nicknames } from './flood-chart.tsx'
import { MapLegend } from './legend.tsx'
import { shown, usePlayer } from './player.ts'
import { Timeline } from './timeline.tsx'
import { useTwoHopPeers } from './two-hop-peers.ts'
import { mapWords } from './words.ts'

export { ValueChart } from './value-chart.tsx'

export function NetworkMap() {
  usePlayer()
  const flood = shown.value
  const around = useTwoHopPeers(flood === undefined)
  return (
    <div class="sea-map">
      <FloodChart flood={flood} copies={flood?.visits ?? around} />
      {flood !== undefined && <Timeline flood={flood} />}
      <MapLegend flood={flood} />
      {flood !== undefined && <InWords flood={flood} />}
    </div>
  )
}

/** For those who cannot see the map, or want to know more than it shows. */
function InWords({ flood }: { flood: Flood }) {
  const w = mapWords.value
  const names = nicknames(flood)
  const nameOf = (peer: string): string =>
    peer === status.value?.peerId ? w.map.you : shownName({ peerId: peer, nickname: names.get(peer) })
  const first = flood.visits.filter(({ again }) => !again).toSorted((a, b) => a.hops - b.hops)
  return (
    <details class="in-words">
      <summary>{w.map.inWords}</summary>
      <table>
        <thead>
          <tr>
            {w.map.nodeColumns.map(name => (
              <th key={name} scope="col">
                {name}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {first.map(({ peer, from, hops, hits }) => (
            <tr key={peer}>
              <th scope="row">
                <BrowseLink at={peer}>
                  <bdi>{nameOf(peer)}</bdi>
                </BrowseLink>
              </th>
              <td>{w.f.number(hops)}</td>
              <td>
                <bdi>{nameOf(from)}</bdi>
              </td>
              <td>{hits > 0 ? w.files(hits) : w.map.nothing}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </details>
  )
}
