/**
 * The application layout: the header, notices and player around the current view.
 */

import { useEffect, useRef, useState } from 'preact/hooks'
import type { Problem } from '../base/reasons.ts'
import type { Group } from '../node/api/group-shapes.ts'
import { isAdmin, isViewer, sessionState } from './api/client.ts'
import { arrivals, folderDecisionCount, followDecisionCount, groupSubfolders } from './api/folders.ts'
import {
  activeTransferCount,
  connectionState,
  peerDisplayName,
  savedSearchMatches,
  shares,
  status,
  wasNodeStopped
} from './api/live.ts'
import { FindView } from './find/find.tsx'
import { SearchField, SearchLink } from './find/search-field.tsx'
import { DhtConsentPrompt } from './group/consent.tsx'
import { IncomingOfferPrompts } from './group/offers.tsx'
import { playlistState } from './player/playback.ts'
import { clear as clearSearch, areResultsShown as showsResults } from './search/search.ts'
import { BrowserUploadProgress, DropZone } from './shares/drop-zone.tsx'
import { promptForAudience } from './shares/dropped.ts'
import { FileButton } from './shares/file-button.tsx'
import { openSendPicker, openSharePicker, pickerMode } from './shares/picking.ts'
import { SignedOut } from './signed-out.tsx'
import { UpdateConfirmation } from './transfers/updates.tsx'
import { CurrentQuestion } from './ui/ask.tsx'
import { explainWarning } from './ui/attempt.ts'
import { Icon } from './ui/icon.tsx'
import { lazy } from './ui/lazy.tsx'
import { currentRoute, NAVIGATION_ROUTES, pathTo } from './ui/routes.ts'
import { CurrentToast, showToast } from './ui/toast.tsx'
import { uiStrings } from './words/ui-strings.ts'
import './ui/colours.ts'
// The rate graphs need samples from before their views are opened.
import './transfers/rates.ts'

const FolderPicker = lazy(async () => (await import('./shares/folder-picker.tsx')).FolderPicker)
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
  const name = status.value?.group?.name ?? status.value?.nickname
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
      <Notices />
      <Header />
      <div class="toasts" role="status">
        <BrowserUploadProgress />
        <CurrentToast />
        <ArrivalNotice />
      </div>
      <main id="content" tabIndex={-1}>
        <View />
      </main>
      {playlistState.value !== 'none' && <Player />}
      <UpdateConfirmation />
      <DropZone />
      {pickerMode.value !== undefined && <FolderPicker key={pickerMode.value} />}
      <CurrentQuestion />
    </>
  )
}

function Refused() {
  const w = uiStrings.value
  return (
    <div class="closed">
      <h1>{w.errors.forbidden}</h1>
      <p>{w.refusedHelp}</p>
    </div>
  )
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

/** Clears the search results. A query that resembles a secret is not in the URL, so navigating alone would not clear them. */
function leaveResults({ ctrlKey, metaKey }: MouseEvent): void {
  if (showsResults.value && !ctrlKey && !metaKey) clearSearch()
}

function Header() {
  const w = uiStrings.value
  const counts = {
    find: folderDecisionCount.value,
    transfers: followDecisionCount.value + activeTransferCount.value,
    myShares: 0,
    network: 0
  }
  return (
    <header class="top">
      <a class="logo" href={pathTo('find')} onClick={leaveResults}>
        <img src="icon.svg" width="28" height="28" alt="" />
        p2pnode
      </a>
      <nav aria-label={w.places}>
        {NAVIGATION_ROUTES.map(name => (
          <a
            key={name}
            href={pathTo(name)}
            aria-current={
              currentRoute.value === name && !(name === 'find' && showsResults.value) ? 'page' : undefined
            }
            onClick={name === 'find' ? leaveResults : undefined}
          >
            {name === 'find' ? w.home.title : w[name]}
            {counts[name] > 0 && (
              <span
                class="count"
                title={name === 'find' || followDecisionCount.value > 0 ? w.home.decisions : undefined}
              >
                {counts[name]}
              </span>
            )}
          </a>
        ))}
      </nav>
      {!isViewer.value && <SearchField />}
      <HeaderActions />
      {status.value !== undefined && <NetworkLink group={status.value.group ?? undefined} />}
      {status.value !== undefined && (
        <a
          class="node"
          href={pathTo('settings')}
          title={w.manage.title}
          aria-label={w.manage.title}
          aria-current={currentRoute.value === 'settings' ? 'page' : undefined}
        >
          <Icon name="settings" />
        </a>
      )}
    </header>
  )
}

function HeaderActions() {
  const w = uiStrings.value
  if (isViewer.value) return null
  if (!isAdmin.value) return <FileButton label={w.ask.share} class="main" onFiles={promptForAudience} />

  return (
    <div class="acts">
      <button type="button" class="main" aria-haspopup="dialog" onClick={openSharePicker}>
        {w.ask.share}
      </button>
      <button type="button" aria-haspopup="dialog" data-sends onClick={openSendPicker}>
        {w.offers.send}
      </button>
    </div>
  )
}

function NetworkLink({ group }: { group: Group | undefined }) {
  const w = uiStrings.value.group
  const name = group === undefined ? w.open : group.isRemoved ? w.removedFrom(group.name) : group.name
  return (
    <a
      class={group?.isRemoved ? 'net trouble' : 'net'}
      href={pathTo('group')}
      title={name}
      aria-label={group?.isRemoved === false ? w.named(name) : name}
      aria-current={currentRoute.value === 'group' ? 'page' : undefined}
    >
      <svg width="14" height="14" viewBox="0 0 14 14" aria-hidden="true">
        <path
          d={
            group === undefined
              ? 'M1 7a6 6 0 1 0 12 0A6 6 0 1 0 1 7h12M7 1c-3 3-3 9 0 12 3-3 3-9 0-12'
              : 'M2.5 6h9v7h-9zM4.5 6V3.5a2.5 2.5 0 0 1 5 0V6'
          }
        />
      </svg>
      <bdi>{name}</bdi>
    </a>
  )
}

/** Shows the notices that appear above every view. */
function Notices() {
  const w = uiStrings.value
  const [dismissed, setDismissed] = useState<readonly string[]>([])
  const internet = status.value?.group?.isRemoved ? undefined : status.value?.group?.internet
  const sharesWithError = (reason: string) =>
    shares.value.filter(({ errors }) => errors.some(error => error.reason === reason))
  const isNeeded = ({ message, reason }: Problem): boolean => {
    if (reason === 'not-in-backup')
      return sharesWithError(reason).length > 0 || shares.value.some(({ moreErrors }) => moreErrors > 0)
    // The home view has its own prompt for a missing group folder.
    if (reason === 'path-missing') {
      const missing = sharesWithError(reason)
      return (
        !missing.some(({ path }) => message.startsWith(path)) ||
        missing.some(({ path }) => !groupSubfolders.value.has(path))
      )
    }
    // Each followed folder shows its own problem, and the prompt below asks for Internet consent.
    return reason !== 'follow-needs-attention' && reason !== 'files-withheld' && reason !== 'internet-consent'
  }
  const warnings =
    status.value?.warningDetails.filter(each => isNeeded(each) && !dismissed.includes(each.message)) ?? []
  return (
    <div class={connectionState.value === 'gone' ? 'notices gone' : 'notices'} role="alert">
      {connectionState.value === 'gone' && (
        <p class="verbatim">
          <b>{wasNodeStopped.value ? w.stopped : w.gone}</b> {w.goneHelp}
        </p>
      )}
      {internet?.state === 'asking' && isAdmin.value && currentRoute.value !== 'group' && (
        <DhtConsentPrompt nodes={internet.rendezvous} />
      )}
      {isAdmin.value && <IncomingOfferPrompts />}
      {warnings.map(warning => (
        <p key={warning.message} class={warning.message.startsWith('/') ? 'verbatim' : ''}>
          {explainWarning(warning)}{' '}
          {warning.reason === 'path-missing' && sharesWithError(warning.reason).length > 0 && (
            <a href={pathTo('myShares')}>{w.myShares}</a>
          )}{' '}
          <button type="button" class="link" onClick={() => setDismissed([...dismissed, warning.message])}>
            {w.close}
          </button>
        </p>
      ))}
      {[...new Map(savedSearchMatches.value.map(each => [each.id, each])).values()].map(
        ({ id, text, match }) => (
          <p key={id}>
            <b>
              <bdi>{w.appeared(match.name)}</bdi>
            </b>{' '}
            <SearchLink text={text}>
              <bdi>{w.showMatches(text)}</bdi>
            </SearchLink>{' '}
            <button
              type="button"
              class="link"
              onClick={() =>
                (savedSearchMatches.value = savedSearchMatches.value.filter(each => each.id !== id))
              }
            >
              {w.close}
            </button>
          </p>
        )
      )}
    </div>
  )
}
