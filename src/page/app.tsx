/**
 * The application layout: the navigation, header, notices and player around the current view.
 */

import { useEffect, useRef } from 'preact/hooks'
import { isViewer, sessionState } from './api/client.ts'
import { arrivals } from './api/folders.ts'
import { hasSeveralNodes } from './api/group-nodes.ts'
import { peerDisplayName, status } from './api/live.ts'
import { FindView } from './find/find.tsx'
import { SearchField } from './find/search-field.tsx'
import { BottomBar, DirectoryDialogs, NetworkLink, Sidebar } from './frame/navigation.tsx'
import { Notices } from './frame/notices.tsx'
import { playlistState } from './player/playback.ts'
import { BrowserUploadProgress, DropZone } from './shares/drop-zone.tsx'
import { pickerMode } from './shares/picking.ts'
import { ShareActions } from './shares/share-actions.tsx'
import { SignedOut } from './signed-out.tsx'
import { UpdateConfirmation } from './transfers/updates.tsx'
import { CurrentQuestion } from './ui/ask.tsx'
import { networkName } from './ui/current-group.tsx'
import { isAddingGroup } from './ui/invitation.ts'
import { lazy } from './ui/lazy.tsx'
import { currentRoute } from './ui/routes.ts'
import { CurrentToast, showToast } from './ui/toast.tsx'
import { EmptyState } from './ui/view.tsx'
import { isWideViewport } from './ui/wide.ts'
import { uiStrings } from './words/ui-strings.ts'
import './ui/colours.ts'
// The rate graphs need samples from before their views are opened.
import './transfers/rates.ts'

const FolderPicker = lazy(async () => (await import('./shares/folder-picker.tsx')).FolderPicker)
const AddGroupDialog = lazy(async () => (await import('./group/group.tsx')).AddGroupDialog)
const Player = lazy(async () => {
  const [{ Player }, { explainUndecodableTrack }] = await Promise.all([
    import('./player/player.tsx'),
    import('./list/undecodable-track.tsx')
  ])
  return () => <Player onUnplayable={explainUndecodableTrack} />
})

const VIEWS = {
  find: FindView,
  transfers: lazy(async () => (await import('./transfers/transfers.tsx')).Transfers),
  myShares: lazy(async () => (await import('./shares/shares.tsx')).MyShares),
  network: lazy(async () => (await import('./network/network.tsx')).NetworkPage),
  browse: lazy(async () => (await import('./browse/browse.tsx')).Browse),
  settings: lazy(async () => (await import('./manage/node-settings.tsx')).NodeSettingsView),
  group: lazy(async () => (await import('./group/group.tsx')).GroupView)
}

export function App() {
  const w = uiStrings.value
  const name =
    status.value && (status.value.group || hasSeveralNodes.value ? networkName.value : status.value.nickname)
  useEffect(() => {
    document.title = name === undefined ? 'p2pnode' : `${name} – p2pnode`
  }, [name])

  if (sessionState.value === 'closed') return <SignedOut />
  const isRefused = currentRoute.value === 'browse' && isViewer.value
  const View = isRefused ? Refused : VIEWS[currentRoute.value]
  return (
    <>
      <button type="button" class="skip" onClick={() => document.getElementById('content')?.focus()}>
        {w.skip}
      </button>
      {isWideViewport.value && <Sidebar />}
      <Header />
      <div class="toasts" role="status">
        <BrowserUploadProgress />
        <CurrentToast />
        <ArrivalNotice />
      </div>
      <main id="content" tabIndex={-1}>
        <Notices />
        <View />
      </main>
      {!isWideViewport.value && <BottomBar />}
      {playlistState.value !== 'none' && <Player />}
      <UpdateConfirmation />
      <DropZone />
      {pickerMode.value !== undefined && <FolderPicker key={pickerMode.value} />}
      <DirectoryDialogs />
      {isAddingGroup.value && <AddGroupDialog />}
      <CurrentQuestion />
    </>
  )
}

function Refused() {
  const w = uiStrings.value
  return <EmptyState kind="folder" title={w.errors.forbidden} text={w.refusedHelp} />
}

/** Announces new files in followed folders. */
function ArrivalNotice() {
  const all = arrivals.value
  const seenAt = useRef<number>(undefined)
  useEffect(() => {
    if (all === undefined) return
    const [latest] = all
    const isNew = latest !== undefined && seenAt.current !== undefined && latest.at > seenAt.current
    seenAt.current = Math.max(seenAt.current ?? 0, latest?.at ?? 0)
    if (isNew && latest.author !== undefined)
      showToast(`${uiStrings.value.home.from(latest.files, peerDisplayName(latest.author))}.`)
  }, [all])
  return null
}

function Header() {
  return (
    <header class="top">
      {!isWideViewport.value && <NetworkLink />}
      {!isViewer.value && <SearchField />}
      {isWideViewport.value && !isViewer.value && <ShareActions />}
    </header>
  )
}
