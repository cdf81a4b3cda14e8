/**
 * The Home view: the people, the group's folders, and what is new.
 */

import { useState } from 'preact/hooks'
import { isAdmin, isViewer } from '../api/client.ts'
import { firstRunStep } from '../api/first-run.ts'
import { showsGroupFolders } from '../api/folders.ts'
import { devices, peerDisplayName, peers, status } from '../api/live.ts'
import { NewFolders, useNewFolders } from '../home/news.tsx'
import { BrowseLink } from '../ui/browse-link.tsx'
import { lazy } from '../ui/lazy.tsx'
import { PeerAvatar, WavyBorder } from '../ui/parts.tsx'
import { presenceText } from '../ui/presence.ts'
import { pathTo } from '../ui/routes.ts'
import { uiStrings } from '../words/ui-strings.ts'
import { SavedSearchList } from './saved-search-list.tsx'
import { LookupStatus } from './search-field.tsx'

/** The number of people who are shown at first: those online, and among them those with the most files. */
const SHOWN_PEOPLE = 8

const Welcome = lazy(async () => (await import('../home/welcome.tsx')).Welcome)
const GroupFolders = lazy(async () => (await import('../home/group-folders.tsx')).GroupFolders)
const ConnectPeerDialog = lazy(async () => (await import('./connect-peer-dialog.tsx')).ConnectPeerDialog)

export function StartPage() {
  return firstRunStep.value === 'unknown' ? null : <Home />
}

function Home() {
  const newFolders = useNewFolders()
  const isEmpty = newFolders.length === 0 && !showsGroupFolders.value
  return (
    <div class="home">
      <LookupStatus />
      {firstRunStep.value !== 'over' && <Welcome />}
      <People />
      {showsGroupFolders.value && <GroupFolders />}
      {newFolders.length > 0 && <NewFolders rows={newFolders} />}
      {isEmpty && <WavyBorder />}
    </div>
  )
}

function People() {
  const w = uiStrings.value
  const [isConnecting, setConnecting] = useState(false)
  const [isAll, setAll] = useState(false)
  const group = status.value?.group

  const connected = new Set(peers.value.map(({ peerId }) => peerId))
  const unconnected = devices.value.filter(({ peerId }) => !connected.has(peerId))
  const online = [...peers.value, ...unconnected.filter(({ isOnline }) => isOnline)].sort(
    (a, b) => (b.files ?? 0) - (a.files ?? 0)
  )
  const people = [
    ...online.map(person => ({ person, absence: '' })),
    ...unconnected.flatMap(person => (person.isOnline ? [] : { person, absence: presenceText(person, w) }))
  ]

  const nobody = group ? w.group.alone : w.nobodyYet
  const members = group?.isFounder && devices.value.length === 0 ? w.group.inviteTitle : w.group.allMembers
  return (
    <section class="company" aria-label={w.home.people}>
      <div>
        <h1>
          <bdi>{isViewer.value ? w.viewerTitle : (group?.name ?? w.home.people)}</bdi>
        </h1>
        {isViewer.value && <p>{w.viewerHelp}</p>}
        {status.value !== undefined && !group?.isRemoved && (
          <>
            <p>{online.length === 0 ? nobody : w.home.online(online.length)}</p>
            <p class="acts">
              {(group || isAdmin.value) && <a href={pathTo('group')}>{group ? members : w.group.start}</a>}
              {isAdmin.value && (
                <button type="button" class="link" onClick={() => setConnecting(true)}>
                  {w.invite}
                </button>
              )}
              {people.length > SHOWN_PEOPLE && (
                <button type="button" class="link" aria-expanded={isAll} onClick={() => setAll(!isAll)}>
                  {isAll ? w.list.fewer : w.group.showAll(people.length)}
                </button>
              )}
            </p>
          </>
        )}
        <SavedSearchList />
      </div>
      <ul class="islands">
        {people.slice(0, isAll ? undefined : SHOWN_PEOPLE).map(({ person, absence }) => (
          <li key={person.peerId} class={absence && 'offline'}>
            <BrowseLink at={person.peerId}>
              <PeerAvatar seed={person.peerId} size={80} sea />
              <b>
                <bdi>{peerDisplayName(person)}</bdi>
              </b>
            </BrowseLink>
            {absence && <span>{absence}</span>}
          </li>
        ))}
      </ul>
      {isConnecting && <ConnectPeerDialog onClose={() => setConnecting(false)} />}
    </section>
  )
}
