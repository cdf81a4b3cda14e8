/**
 * The buttons that add files to a group folder: from this device, or from a phone.
 */
import { Plus, Smartphone } from 'lucide'
import { useState } from 'preact/hooks'
import type { GroupFolder } from '../../node/api/group-folder-shapes.ts'
import { isGroupMember } from '../api/folders.ts'
import { peerDisplayName, status } from '../api/live.ts'
import { Icon } from '../ui/icon.tsx'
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

export function canAddTo({ own, problem }: GroupFolder): boolean {
  return own?.share != null && problem === undefined && isGroupMember.value
}

/** The actions of the folder's own view. */
export function AddToFolder({ folder }: { folder: GroupFolder }) {
  const [isReceiving, setReceiving] = useState(false)
  if (!canAddTo(folder)) return null

  return (
    <>
      <AddFilesButton folder={folder} class="main" />
      <FromPhoneButton folder={folder} onClick={() => setReceiving(true)} />
      {isReceiving && <FromPhoneDialog folder={folder} onClose={() => setReceiving(false)} />}
    </>
  )
}

export function AddFilesButton({ folder, class: className = '' }: { folder: GroupFolder; class?: string }) {
  const { addFiles } = uiStrings.value.folders
  return (
    <FileButton
      icon={Plus}
      label={addFiles}
      name={`${addFiles}: ${folder.name}`}
      class={className}
      onFiles={files => addDroppedFiles(files, folder)}
    />
  )
}

export function FromPhoneButton({ folder, onClick }: { folder: GroupFolder; onClick(): void }) {
  const { fromPhone } = uiStrings.value.folders
  return (
    <button
      type="button"
      aria-haspopup="dialog"
      aria-label={`${fromPhone}: ${folder.name}`}
      onClick={onClick}
    >
      <Icon of={Smartphone} />
      {fromPhone}
    </button>
  )
}

export function FromPhoneDialog({ folder, onClose }: { folder: GroupFolder; onClose(): void }) {
  if (folder.own === null || !canAddTo(folder)) return null
  return (
    <ReceiveDialog
      title={`${uiStrings.value.folders.addFiles}: ${folder.name}`}
      audience={audienceOf(folder)}
      request={{ folder: folder.own.path, expiresInMs: UPLOAD_LINK_TTL_MS }}
      onClose={onClose}
    />
  )
}
