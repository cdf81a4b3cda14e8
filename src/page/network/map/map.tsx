/**
 * The network map, which shows the nearby nodes and how a query spreads.
 */

import { peerDisplayName, status } from '../../api/live.ts'
import type { Flood } from '../../search/floods.ts'
import { BrowseLink } from '../../ui/browse-link.tsx'
import { FloodChart, nicknames } from './flood-chart.tsx'
import { MapLegend } from './legend.tsx'
import { shownFlood, useReplayPlayer } from './player.ts'
import { Timeline } from './timeline.tsx'
import { useTwoHopPeers } from './two-hop-peers.ts'
import { mapStrings } from './words.ts'

export { ValueChart } from './value-chart.tsx'

export function NetworkMap() {
  useReplayPlayer()
  const flood = shownFlood.value
  const nearby = useTwoHopPeers(flood === undefined)
  return (
    <div class="sea-map">
      <FloodChart flood={flood} deliveries={flood?.visits ?? nearby} />
      {flood !== undefined && <Timeline flood={flood} />}
      <MapLegend flood={flood} />
      {flood !== undefined && <TraceTable flood={flood} />}
    </div>
  )
}

/** The trace as a table, for screen readers and for details that the map omits. */
function TraceTable({ flood }: { flood: Flood }) {
  const w = mapStrings.value
  const names = nicknames(flood)
  const nameOf = (peer: string): string =>
    peer === status.value?.peerId ? w.map.you : peerDisplayName({ peerId: peer, nickname: names.get(peer) })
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
