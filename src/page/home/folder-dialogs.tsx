/**
 * The dialogs for creating and joining a group folder. Both state in advance which members will receive this
 * device's files.
 */
import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import type { GroupFolder, GroupFolderLocation } from '../../node/api/group-folder-shapes.ts'
import { ApiError, callApi } from '../api/client.ts'
import { refreshFolders } from '../api/folders.ts'
import { peerDisplayName, status } from '../api/live.ts'
import { PathPicker } from '../shares/folder-picker.tsx'
import { TranslatedError } from '../ui/attempt.ts'
import { Confirm, type ConfirmProps } from '../ui/confirm.tsx'
import { GroupChip, showResultInGroup } from '../ui/current-group.tsx'
import { uiStrings } from '../words/ui-strings.ts'

export function CreateFolder({ onClose }: { onClose(): void }) {
  const w = uiStrings.value.folders
  const [name, setName] = useState('')
  const [inbox, setInbox] = useState(false)
  return (
    <LocationDialog
      title={w.create}
      action={w.createNow}
      subject={`${name} ${inbox}`}
      run={folderLocation => callApi('POST /group/folders', { body: { name, inbox, ...folderLocation } })}
      onClose={onClose}
    >
      <label>
        {w.name}
        <input
          required
          pattern=".*\S.*"
          maxLength={64}
          autocomplete="off"
          value={name}
          onInput={({ currentTarget }) => setName(currentTarget.value)}
        />
      </label>
      <div role="radiogroup" aria-label={w.kind}>
        {[false, true].map(isInbox => (
          <label key={isInbox} class="choice">
            <input type="radio" name="kind" checked={inbox === isInbox} onChange={() => setInbox(isInbox)} />
            <span>
              {isInbox ? w.inbox : w.album}
              <small>
                <bdi>{isInbox ? w.inboxHelp : w.albumHelp(status.value?.group?.name ?? '')}</bdi>
              </small>
            </span>
          </label>
        ))}
      </div>
    </LocationDialog>
  )
}

interface JoinFolderProps {
  folder: GroupFolder
  /** Text that tells the user who will receive the files that this device adds to the group folder. */
  audience: string
  onClose(): void
}

export function JoinFolder({
  folder: { id, name, isInbox, creator, path },
  audience,
  onClose
}: JoinFolderProps) {
  const w = uiStrings.value.folders
  return (
    <LocationDialog
      title={w.joinNamed(name)}
      action={w.joinNow}
      fixed={path}
      run={folderLocation =>
        callApi('POST /group/folders/:id/join', { params: { id }, body: folderLocation })
      }
      onClose={onClose}
    >
      <p>
        <b>
          <bdi>{audience}</bdi>
        </b>{' '}
        {!isInbox && w.joinHelp}
        {isInbox && !creator.isSelf && <bdi>{w.staysWith(peerDisplayName(creator))}</bdi>}
      </p>
    </LocationDialog>
  )
}

interface LocationDialogProps extends Omit<ConfirmProps, 'run'> {
  run(folderLocation: GroupFolderLocation): Promise<unknown>
  /** The directory of a folder that is already joined, which cannot be changed. */
  fixed?: string | null
  /**
   * A value that changes with the dialog's other inputs. A change resets the user's consent to sharing
   * existing files.
   */
  subject?: string
  children: ComponentChildren
}

/**
 * Lets the user choose a group folder's local directory, and asks for consent before sharing files that are
 * already in it.
 */
function LocationDialog({ run, fixed = null, subject = '', children, ...rest }: LocationDialogProps) {
  const w = uiStrings.value.folders
  const [output, setOutput] = useState<string>()
  const [isPicking, setPicking] = useState(false)
  const [refused, setRefused] = useState<string>()
  const [agreed, setAgreed] = useState<string>()

  const attempt = JSON.stringify([subject, output])
  const submit = async (): Promise<void> => {
    await run({ output, yes: agreed === attempt }).catch(error => {
      if (!(error instanceof ApiError && error.reason === 'existing-files')) throw error
      setRefused(attempt)
      throw new TranslatedError(fixed === null ? w.existing : `${uiStrings.value.causeOf('existing-files')}.`)
    })
    await refreshFolders()
    showResultInGroup(uiStrings.value.groups.folderReady)
  }

  return (
    <>
      <Confirm {...rest} run={submit}>
        <GroupChip />
        {children}
        <p>
          <bdi>
            {output === undefined && fixed === null ? w.defaultPlace : w.place(output ?? fixed ?? '')}
          </bdi>{' '}
          {fixed === null && (
            <button type="button" class="link" aria-haspopup="dialog" onClick={() => setPicking(true)}>
              {w.changePlace}
            </button>
          )}
        </p>
        {refused === attempt && (
          <label class="choice">
            <input
              type="checkbox"
              required
              checked={agreed === attempt}
              onChange={() => setAgreed(agreed === attempt ? undefined : attempt)}
            />
            {w.shareExisting}
          </label>
        )}
      </Confirm>
      {isPicking && (
        <PathPicker
          title={w.changePlace}
          label={w.placeHere}
          onFolder={({ path }) => {
            setOutput(path)
            setPicking(false)
          }}
          onClose={() => setPicking(false)}
        />
      )}
    </>
  )
}
