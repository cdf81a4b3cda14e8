/**
 * The first visit: three things to do, and who is here.
 */
import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import { isAdmin, isViewer } from '../api/client.ts'
import { peers, shownName, status } from '../api/live.ts'
import { pickToSend, pickToShare } from '../shares/picking.ts'
import { Coast, Island } from '../ui/parts.tsx'
import { isWide } from '../ui/wide.ts'
import { words } from '../words/words.ts'
import { Invite } from './invite.tsx'
import { WantList } from './want-list.tsx'

/** People who are drawn, those with most files. */
const ISLANDS = 3

export function FirstPage({ field }: { field: ComponentChildren }) {
  const w = words.value
  const [isInviting, setInviting] = useState(false)
  const others = [...peers.value].sort((a, b) => (b.files ?? 0) - (a.files ?? 0))
  const drawn = others.slice(0, ISLANDS)
  const files = others.reduce((sum, peer) => sum + (peer.files ?? 0), 0)
  return (
    <div class="first">
      <section class="hero">
        <div class="say">
          <h1>{isViewer.value ? w.viewerTitle : w.findTitle}</h1>
          {isViewer.value ? <p>{w.viewerHelp}</p> : field}
          {others.length > 0 && <p>{w.shared(drawn.map(shownName), others.length - drawn.length, files)}</p>}
          {others.length === 0 && status.value !== undefined && (
            <p>
              {w.nobodyYet}
              <br />
              {isAdmin.value && (
                <button type="button" class="link" onClick={() => setInviting(true)}>
                  {w.invite}
                </button>
              )}
            </p>
          )}
          <WantList />
        </div>
        <ul class="islands">
          {drawn.map((peer, i) => (
            <li key={peer.peerId} class={`island-${i}`}>
              <Island seed={peer.peerId} size={[150, 112, 80][i] as number} sea />
              <b>
                <bdi>{shownName(peer)}</bdi>
              </b>
              {peer.files !== undefined && <span>{w.entries(peer.files)}</span>}
            </li>
          ))}
        </ul>
      </section>
      <Coast from={isWide.value ? 350 : 230} to={isWide.value ? 205 : 200} deep={isWide.value ? 420 : 300} />
      <section class="shore">
        {!isViewer.value && (
          <div>
            <h2>{w.dropTitle}</h2>
            <p>{isAdmin.value ? w.dropHelp : w.userDropHelp}</p>
            {isAdmin.value && (
              <button type="button" onClick={pickToShare}>
                {w.chooseFolder}
              </button>
            )}
          </div>
        )}
        {isAdmin.value && (
          <div data-sends>
            <h2>{w.handTitle}</h2>
            <p>{w.handHelp}</p>
            <button type="button" onClick={pickToSend}>
              {w.chooseFile}
            </button>
          </div>
        )}
      </section>
      {isInviting && <Invite onClose={() => setInviting(false)} />}
    </div>
  )
}
