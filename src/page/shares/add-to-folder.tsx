/**
 * The buttons that add files to a group folder: from this device, or from a phone.
 */
import { useState } from 'preact/hooks'
import type { GroupFolder } from '../../node/api/group-folder-shapes.ts'
import { isGroupMember } from '../api/folders.ts'
import { peerDisplayName, status } from '../api/live.ts'
import { uiStrings } from '../words/ui-strings.ts'
import { addDroppedFiles } from './dropped.ts'
import { FileButton } from './file-button.tsx'
import { ReceiveDialog } from './receive.tsx'

/** The lifetime of a URL that uploads into a group folder. */
const UPLOAD_LINK_TTL_MS = 60 * 60_000

/** Tells the user who receives the files that are added to the folder. */
export function audienceOf({ isInbox, creator }: GroupFolder): string {
  const w = uiStrings.value.folders
  if (!isInbox) return w.forGroup(status.value?.group?.name ?? '')
  return creator.isSelf ? w.forYou : w.forCreator(peerDisplayName(creator))
}

export function AddToFolder({ folder }: { folder: GroupFolder }) {
  const w = uiStrings.value.folders
  const [isReceiving, setReceiving] = useState(false)
  const { name, own, problem } = folder
  if (own?.share == null || problem !== undefined || !isGroupMember.value) return null

  return (
    <>
      <FileButton
        label={w.addFiles}
        name={`${w.addFiles}: ${name}`}
        class="main"
        onFiles={files => addDroppedFiles(files, folder)}
      />
      <button
        type="button"
        class="link"
        aria-haspopup="dialog"
        aria-label={`${w.fromPhone}: ${name}`}
        onClick={() => setReceiving(true)}
      >
        {w.fromPhone}
      </button>
      {isReceiving && (
        <ReceiveDialog
          title={`${w.addFiles}: ${name}`}
          audience={audienceOf(folder)}
          request={{ folder: own.path, expiresInMs: UPLOAD_LINK_TTL_MS }}
          onClose={() => setReceiving(false)}
        />
      )}
    </>
  )
}
