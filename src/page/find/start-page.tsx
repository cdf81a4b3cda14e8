/**
 * The Home view: what needs attention, what is new, and the group's folders.
 */

import { FolderUp, Users } from 'lucide'
import { useState } from 'preact/hooks'
import { isAdmin, isViewer, urlOfNode } from '../api/client.ts'
import { firstRunStep } from '../api/first-run.ts'
import { groupFolders, showsGroupFolders } from '../api/folders.ts'
import { distinctGroupName, otherGroupNodes } from '../api/group-nodes.ts'
import { peers, status } from '../api/live.ts'
import { hasAskedForNews, NewFolders, useNewFolders } from '../home/news.tsx'
import { openSharePicker } from '../shares/picking.ts'
import { Icon } from '../ui/icon.tsx'
import { lazy } from '../ui/lazy.tsx'
import { nobodyText, PeopleList, people } from '../ui/people.tsx'
import { pathTo } from '../ui/routes.ts'
import { EmptyState, Title } from '../ui/view.tsx'
import { isWideViewport } from '../ui/wide.ts'
import { uiStrings } from '../words/ui-strings.ts'
import { SavedSearchList } from './saved-search-list.tsx'
import { LookupStatus } from './search-field.tsx'

const Welcome = lazy(async () => (await import('../home/welcome.tsx')).Welcome)
const GroupFolders = lazy(async () => (await import('../home/group-folders.tsx')).GroupFolders)
const FolderAlerts = lazy(async () => (await import('../home/group-folders.tsx')).FolderAlerts)
const ConnectPeerDialog = lazy(
  async () => (await import('../group/connect-peer-dialog.tsx')).ConnectPeerDialog
)

export function StartPage() {
  return firstRunStep.value === 'unknown' ? null : <Home />
}

function Home() {
  const w = uiStrings.value
  const newFolders = useNewFolders()
  const [isConnecting, setConnecting] = useState(false)
  const isWelcoming = firstRunStep.value !== 'over'
  // A node that is alone may list its own copies, and still needs a way to connect.
  const hasNews = newFolders.length > 0 && (peers.value.length > 0 || people.value.length > 0)
  const isEmpty = !hasNews && groupFolders.value.length === 0 && !isViewer.value

  return (
    <div class="home">
      <LookupStatus />
      {isWelcoming && <Welcome />}
      {isViewer.value && <Title text={w.viewerTitle} detail={w.viewerHelp} />}
      {!isViewer.value && !isWelcoming && newFolders.length === 0 && <h1 class="unseen">{w.home.title}</h1>}
      {!isWideViewport.value && <PeopleList />}
      <SavedSearchList />
      {showsGroupFolders.value && <FolderAlerts />}
      {newFolders.length > 0 && <NewFolders rows={newFolders} />}
      {isEmpty && !isWelcoming && status.value !== undefined && (
        <NothingNew onConnect={() => setConnecting(true)} />
      )}
      {showsGroupFolders.value && <GroupFolders />}
      {isConnecting && <ConnectPeerDialog onClose={() => setConnecting(false)} />}
    </div>
  )
}

function NothingNew({ onConnect }: { onConnect(): void }) {
  const w = uiStrings.value
  const isAlone = people.value.length === 0
  if (peers.value.length > 0 && !hasAskedForNews.value) return null

  return (
    <EmptyState
      kind={isAlone ? 'group' : 'folder'}
      title={isAlone ? w.frame.nobody : w.start.nothing}
      text={isAlone && !status.value?.group ? nobodyText() : w.start.nothingHelp}
    >
      {isAdmin.value && (
        <button type="button" class="main" aria-haspopup="dialog" onClick={openSharePicker}>
          <Icon of={FolderUp} />
          {w.frame.shareFolder}
        </button>
      )}
      {status.value?.group === null &&
        otherGroupNodes.value.map(
          ({ name, group, problem }) =>
            group &&
            !problem && (
              <a key={name} class="button" href={urlOfNode(name)}>
                <Icon of={Users} />
                <bdi>{w.group.named(distinctGroupName(group.name, name))}</bdi>
              </a>
            )
        )}
      {isAdmin.value && status.value?.group === null && otherGroupNodes.value.length === 0 && (
        <a class="button" href={pathTo('group')}>
          <Icon of={Users} />
          {w.group.start}
        </a>
      )}
      {isAdmin.value && peers.value.length === 0 && !status.value?.group?.isRemoved && (
        <button type="button" class="link" aria-haspopup="dialog" onClick={onConnect}>
          {w.invite}
        </button>
      )}
    </EmptyState>
  )
}
