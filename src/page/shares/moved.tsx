/**
 * Recovery actions for a share or a group folder whose directory was moved, replaced or lost.
 */

import { useState } from 'preact/hooks'
import type { GroupFolder, Share } from '../../node/api/api.ts'
import type { Folder } from '../../node/api/file-shapes.ts'
import { ApiError, callApi } from '../api/client.ts'
import { groupFolders, refreshFolders } from '../api/folders.ts'
import { refreshState } from '../api/live.ts'
import { ask } from '../ui/ask.tsx'
import { ErrorMessage } from '../ui/async-value.tsx'
import { TranslatedError, useAction } from '../ui/attempt.ts'
import { Confirm } from '../ui/confirm.tsx'
import { lazy } from '../ui/lazy.tsx'
import { ActivityIndicator } from '../ui/parts.tsx'
import { uiStrings } from '../words/ui-strings.ts'
import { audienceLabel } from './audience.tsx'

const PathPicker = lazy(async () => (await import('./folder-picker.tsx')).PathPicker)

export function LocateShare({ share: { id, name, to } }: { share: Share }) {
  const album = groupFolders.value.find(({ own }) => own?.share === id)
  if (album !== undefined) return <LocateGroupFolder folder={album} />
  // Ask for confirmation, because a wrongly chosen folder would be published immediately.
  const move = async (path: string): Promise<void> => {
    if (await ask(uiStrings.value.moved.sure(path, audienceLabel(to)), uiStrings.value.ask.share))
      await callApi('POST /shares/:id/move', { params: { id }, body: { path } })
  }
  return <Locate name={name} onFolder={({ path }) => move(path)} onFile={move} />
}

export function MissingGroupFolder({ folder }: { folder: GroupFolder }) {
  const w = uiStrings.value.moved
  const { id, name } = folder
  const { problem, isBusy, run } = useAction()
  const rejoin = (): Promise<void> =>
    callApi('POST /group/folders/:id/join', { params: { id }, body: {} }).then(refreshState)
  return (
    <div class="problem">
      <p class="trouble">{w.missing}</p>
      {folder.isInbox && folder.creator.isSelf && <p>{w.notRecovered}</p>}
      <div class="acts">
        <button
          type="button"
          aria-label={`${w.getBack}: ${name}`}
          aria-disabled={isBusy}
          onClick={() => run(rejoin)}
        >
          {w.getBack}
        </button>
        <LocateGroupFolder folder={folder} />
      </div>
      <ErrorMessage text={problem} />
    </div>
  )
}

function LocateGroupFolder({ folder: { id, name, own, members } }: { folder: GroupFolder }) {
  const { moved: w, folders } = uiStrings.value
  const subfolders = (own === null ? members : [own]).flatMap(
    ({ path }) => path?.replace(/^.*[\\/]/s, '') ?? []
  )
  const move = async ({ path: output, entries }: Folder): Promise<void> => {
    // Joining the group folder in a directory without its existing subfolders would create a second local
    // copy.
    if (!entries.some(entry => entry.isFolder && subfolders.includes(entry.name)))
      throw new TranslatedError(w.notHere(subfolders[0] ?? ''))
    const join = (yes: boolean): Promise<unknown> =>
      callApi('POST /group/folders/:id/join', { params: { id }, body: { output, yes } })
    await join(false).catch(async error => {
      if (!(error instanceof ApiError && error.reason === 'existing-files')) throw error
      if (await ask(folders.existing, folders.shareExisting)) await join(true)
    })
    await refreshFolders()
  }
  return <Locate name={name} onFolder={move} />
}

interface LocateProps {
  name: string
  onFolder(folder: Folder): Promise<void>
  onFile?(path: string): Promise<void>
}

function Locate({ name, onFolder, onFile }: LocateProps) {
  const w = uiStrings.value.moved
  const [isOpen, setOpen] = useState(false)
  const close = (): void => setOpen(false)
  return (
    <>
      <button
        type="button"
        aria-haspopup="dialog"
        aria-label={`${w.locate}: ${name}`}
        onClick={() => setOpen(true)}
      >
        {w.locate}
      </button>
      {isOpen && (
        <PathPicker
          title={w.where(name)}
          label={w.here}
          onFolder={folder => onFolder(folder).then(refreshState).then(close)}
          onFile={onFile && (path => onFile(path).then(refreshState).then(close))}
          onClose={close}
        />
      )}
    </>
  )
}

export function ConfirmDeletions({ id, name }: Pick<Share, 'id' | 'name'>) {
  const w = uiStrings.value.moved
  const [isOpen, setOpen] = useState(false)
  const title = `${w.confirm}: ${name}`
  return (
    <>
      <button type="button" aria-haspopup="dialog" aria-label={title} onClick={() => setOpen(true)}>
        {w.confirm}
      </button>
      {isOpen && (
        <Confirm
          title={title}
          action={w.confirm}
          run={() => callApi('POST /shares/confirm', { body: { id } }).then(refreshState)}
          onClose={() => setOpen(false)}
        >
          <p>{w.confirmHelp}</p>
        </Confirm>
      )}
    </>
  )
}

/**
 * Offers to recover the files that a share lost when a backup was restored, and that its followers still
 * have.
 */
export function RecoverFilesPrompt({ share: { id, kept }, name }: { share: Share; name: string }) {
  const w = uiStrings.value.moved
  const { problem, isBusy, run } = useAction()
  const recover = (): Promise<void> =>
    callApi('POST /shares/:id/recover', { params: { id } }).then(refreshState)
  if (kept === undefined) return null
  if (kept.isFetching)
    return (
      <p role="status">
        <ActivityIndicator /> {w.recovering}
      </p>
    )
  return (
    <div class="problem">
      <p class="trouble">{w.kept(kept.files)}</p>
      <button
        type="button"
        aria-label={`${w.recover}: ${name}`}
        aria-disabled={isBusy}
        onClick={() => run(recover)}
      >
        {w.recover}
      </button>
      <ErrorMessage text={problem} />
    </div>
  )
}
