/**
 * The home view: this node's content, the known peers, and the share, send and receive actions.
 */

import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import { isAdmin, isViewer } from '../api/client.ts'
import { arrivals, groupFolders, showsFolderList } from '../api/folders.ts'
import { devices, peerDisplayName, peers, status } from '../api/live.ts'
import { firstRunStep } from '../home/first-run.ts'
import { GroupFolderShortcuts } from '../home/folder-shortcuts.tsx'
import { NewFolders, useNewFolders } from '../home/news.tsx'
import { ReceivePrompt, SendActions, ShareActions } from '../shares/actions.tsx'
import { BrowseLink } from '../ui/browse-link.tsx'
import { lazy } from '../ui/lazy.tsx'
import { PeerAvatar, WavyBorder } from '../ui/parts.tsx'
import { presenceText } from '../ui/presence.ts'
import { pathTo } from '../ui/routes.ts'
import { isShortViewport, isWideViewport } from '../ui/wide.ts'
import { uiStrings } from '../words/ui-strings.ts'
import { ConnectPeerDialog } from './connect-peer-dialog.tsx'
import { SavedSearchList } from './saved-search-list.tsx'

/** The maximum number of peer avatars. The peers with the most files are shown. */
const MAX_AVATARS = 3
const AVATAR_SIZES = [150, 112, 80]
const BORDER_SHAPES = {
  wide: { from: 350, to: 205, deep: 420 },
  low: { from: 195, to: 175, deep: 260 },
  narrow: { from: 230, to: 200, deep: 300 }
}

const Welcome = lazy(async () => (await import('../home/welcome.tsx')).Welcome)
const LocalContent = lazy(async () => (await import('../home/local-content.tsx')).LocalContent)

export function StartPage({ field }: { field: ComponentChildren }) {
  if (firstRunStep.value === 'unknown') return null
  return firstRunStep.value === 'over' ? <Home field={field} /> : <Welcome field={field} />
}

function Home({ field }: { field: ComponentChildren }) {
  const w = uiStrings.value
  const [isInviting, setInviting] = useState(false)
  const connected = new Set(peers.value.map(({ peerId }) => peerId))
  const unconnected = devices.value.filter(({ peerId }) => !connected.has(peerId))
  const others = [...peers.value, ...unconnected.filter(({ isOnline }) => isOnline)].sort(
    (a, b) => (b.files ?? 0) - (a.files ?? 0)
  )
  const shownPeers = others.slice(0, MAX_AVATARS)
  const offline = unconnected.filter(({ isOnline }) => !isOnline).slice(0, MAX_AVATARS - shownPeers.length)
  const files = others.reduce((sum, peer) => sum + (peer.files ?? 0), 0)
  // The file count of a group folder's member overstates what it has added, because its catalog also has an entry for every
  // member's subfolder.
  const inAlbums = new Set(
    groupFolders.value.flatMap(({ isInbox, members }) => (isInbox ? [] : members.map(({ peerId }) => peerId)))
  )
  const summary = others.some(({ peerId }) => inAlbums.has(peerId)) ? w.folders.online : w.shared
  const hasHoldings = showsFolderList.value || Boolean(arrivals.value?.length)
  const newFolders = useNewFolders()
  const isFilled = hasHoldings || newFolders.length > 0
  const group = status.value?.group
  const title = showsFolderList.value ? (group?.name ?? w.home.title) : w.findTitle
  return (
    <div class={isFilled ? 'first home' : 'first'}>
      <section class="hero">
        <div class="say">
          <h1>
            <bdi>{isViewer.value ? w.viewerTitle : title}</bdi>
          </h1>
          {isViewer.value ? <p>{w.viewerHelp}</p> : field}
          {status.value !== undefined && !group?.isRemoved && (
            <p>
              <span>
                {others.length === 0
                  ? group
                    ? w.group.alone
                    : w.nobodyYet
                  : summary(shownPeers.map(peerDisplayName), others.length - shownPeers.length, files)}
              </span>{' '}
              {(group || isAdmin.value) && (
                <>
                  <a href={pathTo('group')}>
                    {!group
                      ? w.welcome.group[0]
                      : group.isFounder && devices.value.length === 0
                        ? w.group.inviteTitle
                        : w.group.allMembers}
                  </a>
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
          <SavedSearchList />
        </div>
        <ul class="islands">
          {shownPeers.map((peer, i) => (
            <li key={peer.peerId} class={`island-${i}`}>
              <BrowseLink at={peer.peerId}>
                <PeerAvatar seed={peer.peerId} size={AVATAR_SIZES[i] as number} sea />
                <b>
                  <bdi>{peerDisplayName(peer)}</bdi>
                </b>
              </BrowseLink>
              {peer.files !== undefined && !inAlbums.has(peer.peerId) && <span>{w.entries(peer.files)}</span>}
            </li>
          ))}
          {offline.map((device, i) => (
            <li key={device.peerId} class={`island-${shownPeers.length + i} offline`}>
              <BrowseLink at={device.peerId}>
                <PeerAvatar seed={device.peerId} size={AVATAR_SIZES[shownPeers.length + i] as number} sea />
                <b>
                  <bdi>{peerDisplayName(device)}</bdi>
                </b>
              </BrowseLink>
              <span>{presenceText(device, w)}</span>
            </li>
          ))}
        </ul>
      </section>
      {newFolders.length > 0 && <GroupFolderShortcuts />}
      {newFolders.length > 0 && <NewFolders rows={newFolders} />}
      {hasHoldings && <LocalContent />}
      <WavyBorder
        {...(isShortViewport.value || isFilled
          ? BORDER_SHAPES.low
          : isWideViewport.value
            ? BORDER_SHAPES.wide
            : BORDER_SHAPES.narrow)}
      />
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
        {isAdmin.value && <ReceivePrompt />}
      </section>
      {isInviting && <ConnectPeerDialog onClose={() => setInviting(false)} />}
    </div>
  )
}
