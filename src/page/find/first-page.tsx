/**
 * The first visit: three things to do, and who is here.
 */

import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import { isAdmin, isViewer } from '../api/client.ts'
import { devices, peers, shownName, status } from '../api/live.ts'
import { ReceiveOffer, SendActions, ShareActions } from '../shares/actions.tsx'
import { BrowseLink } from '../ui/browse-link.tsx'
import { Coast, Island } from '../ui/parts.tsx'
import { pathTo } from '../ui/places.ts'
import { presenceText } from '../ui/presence.ts'
import { isLow, isWide } from '../ui/wide.ts'
import { words } from '../words/words.ts'
import { Invite } from './invite.tsx'
import { WantList } from './want-list.tsx'

/** People who are drawn, those with most files. */
const ISLANDS = 3
const SIZES = [150, 112, 80]
const COASTS = {
  wide: { from: 350, to: 205, deep: 420 },
  low: { from: 195, to: 175, deep: 260 },
  narrow: { from: 230, to: 200, deep: 300 }
}

export function FirstPage({ field }: { field: ComponentChildren }) {
  const w = words.value
  const [isInviting, setInviting] = useState(false)
  const connected = new Set(peers.value.map(({ peerId }) => peerId))
  const unconnected = devices.value.filter(({ peerId }) => !connected.has(peerId))
  const others = [...peers.value, ...unconnected.filter(({ isOnline }) => isOnline)].sort(
    (a, b) => (b.files ?? 0) - (a.files ?? 0)
  )
  const drawn = others.slice(0, ISLANDS)
  const offline = unconnected.filter(({ isOnline }) => !isOnline).slice(0, ISLANDS - drawn.length)
  const files = others.reduce((sum, peer) => sum + (peer.files ?? 0), 0)
  return (
    <div class="first">
      <section class="hero">
        <div class="say">
          <h1>{isViewer.value ? w.viewerTitle : w.findTitle}</h1>
          {isViewer.value ? <p>{w.viewerHelp}</p> : field}
          {status.value !== undefined && (
            <p>
              <span>
                {others.length === 0
                  ? w.nobodyYet
                  : w.shared(drawn.map(shownName), others.length - drawn.length, files)}
              </span>{' '}
              {devices.value.length > 0 && (
                <>
                  <a href={pathTo('group')}>{w.group.allMembers}</a>
                  {isAdmin.value && ' · '}
                </>
              )}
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
              <BrowseLink at={peer.peerId}>
                <Island seed={peer.peerId} size={SIZES[i] as number} sea />
                <b>
                  <bdi>{shownName(peer)}</bdi>
                </b>
              </BrowseLink>
              {peer.files !== undefined && <span>{w.entries(peer.files)}</span>}
            </li>
          ))}
          {offline.map((device, i) => (
            <li key={device.peerId} class={`island-${drawn.length + i} offline`}>
              <div>
                <Island seed={device.peerId} size={SIZES[drawn.length + i] as number} sea />
                <b>
                  <bdi>{shownName(device)}</bdi>
                </b>
              </div>
              <span>{presenceText(device, w)}</span>
            </li>
          ))}
        </ul>
      </section>
      <Coast {...(isLow.value ? COASTS.low : isWide.value ? COASTS.wide : COASTS.narrow)} />
      <section class="shore">
        {!isViewer.value && (
          <div>
            <h2>{w.dropTitle}</h2>
            <p>{isAdmin.value ? w.dropHelp : w.userDropHelp}</p>
            <ShareActions />
          </div>
        )}
        {isAdmin.value && (
          <div data-sends>
            <h2>{w.handTitle}</h2>
            <p>{w.handHelp}</p>
            <SendActions />
          </div>
        )}
        {isAdmin.value && <ReceiveOffer />}
      </section>
      {isInviting && <Invite onClose={() => setInviting(false)} />}
    </div>
  )
}
