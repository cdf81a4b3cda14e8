/**
 * A table of all connected peers.
 */

import { useState } from 'preact/hooks'
import { callApi, isAdmin } from '../api/client.ts'
import { peerDisplayName, peers } from '../api/live.ts'
import { ConnectPeerButton } from '../group/connect-peer-dialog.tsx'
import { BrowseLink } from '../ui/browse-link.tsx'
import { PaginationButtons, paginate } from '../ui/pagination.tsx'
import { nobodyText } from '../ui/people.tsx'
import { Avatar } from '../ui/person.tsx'
import { showErrorToast } from '../ui/toast.tsx'
import { uiStrings } from '../words/ui-strings.ts'

export function Peers() {
  const w = uiStrings.value

  const all = [...peers.value].sort((a, b) => Number(b.neighbour) - Number(a.neighbour) || a.since - b.since)
  const [page, setPage] = useState(0)
  const { from, visible } = paginate(all, page)
  const { name, files, way, answer, since } = w.columns

  return (
    <section class="peers">
      <header>
        <h2>{all.length === 0 ? nobodyText() : w.computers(all.length)}</h2>
        {isAdmin.value && <ConnectPeerButton class={all.length === 0 ? 'main' : ''} />}
      </header>
      {all.length > 0 && (
        <table>
          <thead>
            <tr>
              {[name, files, way, answer, since].map(column => (
                <th key={column} scope="col">
                  {column}
                </th>
              ))}
              <td />
            </tr>
          </thead>
          <tbody>
            {visible.map(peer => (
              <tr key={peer.peerId}>
                <th scope="row">
                  <Avatar peerId={peer.peerId} />
                  <div>
                    <BrowseLink at={peer.peerId}>
                      <bdi>{peerDisplayName(peer)}</bdi>
                    </BrowseLink>
                    <details>
                      <summary aria-label={`${w.details}: ${peerDisplayName(peer)}`}>{w.details}</summary>
                      <p class="code">{peer.peerId}</p>
                      <p class="code">{peer.address}</p>
                    </details>
                  </div>
                </th>
                <td>{peer.files !== undefined && w.entries(peer.files)}</td>
                <td>{w.ways[peer.path]}</td>
                <td>{peer.rttMs !== null && `${w.f.number(Math.max(1, peer.rttMs))} ms`}</td>
                <td>{w.f.time(peer.since)}</td>
                <td>
                  {isAdmin.value && (
                    <button
                      type="button"
                      class="link"
                      aria-label={`${w.disconnect}: ${peerDisplayName(peer)}`}
                      onClick={() =>
                        void callApi('DELETE /peers/:peer', { params: { peer: peer.peerId } }).catch(
                          showErrorToast
                        )
                      }
                    >
                      {w.disconnect}
                    </button>
                  )}
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
      <PaginationButtons label={w.table} from={from} count={all.length} onPageChange={setPage} />
    </section>
  )
}
