/**
 * The buttons that add files to a group folder: from this device, or from a phone.
 */
import { useState } from 'preact/hooks'
import type { GroupFolder } from '../../node/api/group-folder-shapes.ts'
import { isGroupMember } from '../api/folders.ts'
import { uiStrings } from '../words/ui-strings.ts'
import { addDroppedFiles } from './dropped.ts'
import { FileButton } from './file-button.tsx'
import { ReceiveDialog } from './receive.tsx'

/** The lifetime of a URL that uploads into a group folder. */
const UPLOAD_LINK_TTL_MS = 60 * 60_000

/** @param audience - tells the user who will receive the files */
export function AddToFolder({ folder, audience }: { folder: GroupFolder; audience: string }) {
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
          audience={audience}
          request={{ folder: own.path, expiresInMs: UPLOAD_LINK_TTL_MS }}
          onClose={() => setReceiving(false)}
        />
      )}
    </>
  )
}
