/**
 * Accepts dropped files anywhere on the page. A drop on the Send button or dialog sends them, and a drop on
 * an open group folder adds them to it. Any other drop prompts for an audience.
 */

import { useLayoutEffect, useState } from 'preact/hooks'
import { isHiddenName } from '../../base/hidden-name.ts'
import { MAX_SEPARATE_FILES } from '../../base/loose-files.ts'
import { MAX_INVITATION_BYTES } from '../../typed/invitation-text.ts'
import { isAdmin, isViewer } from '../api/client.ts'
import { GroupChip } from '../ui/current-group.tsx'
import { openIfInvitation } from '../ui/invitation.ts'
import { lazy } from '../ui/lazy.tsx'
import { MessageList } from '../ui/lines.tsx'
import { Remarks } from '../ui/remarks.tsx'
import { ERROR_TOAST_MS, TOAST_MS, Toast } from '../ui/toast.tsx'
import { ifMayEnd, workOf } from '../ui/unfinished-work.ts'
import { uiStrings } from '../words/ui-strings.ts'
import {
  addDroppedFiles,
  browserUploadStatus,
  browserUploadTarget,
  type DroppedFile,
  listDroppedFiles,
  pendingBrowserUploads,
  promptForAudience,
  sendDroppedFiles,
  shareDroppedFiles,
  showBrowserUploadError,
  showBrowserUploadErrorText,
  stopUploads
} from './dropped.ts'
import { exclusionText } from './exclusion-text.ts'
import { pickedDevice, pickerMode } from './picking.ts'

const AudienceDialog = lazy(async () => (await import('./audience.tsx')).AudienceDialog)

type Purpose = 'share' | 'send'

export function DropZone() {
  const w = uiStrings.value
  const [hovered, setHovered] = useState<Purpose>()

  // The listeners must exist before the page is painted, or the browser would handle an early drop.
  useLayoutEffect(() => {
    const controller = new AbortController()
    const { signal } = controller
    const hasFiles = (event: DragEvent): boolean => event.dataTransfer?.types.includes('Files') === true

    const onDragOver = (event: DragEvent): void => {
      if (!hasFiles(event)) return
      event.preventDefault()
      if (!isViewer.value) setHovered(purposeOf(event))
    }

    const onDragLeave = (event: DragEvent): void => {
      if (event.relatedTarget === null) setHovered(undefined)
    }

    const onDrop = (event: DragEvent): void => {
      setHovered(undefined)
      if (!hasFiles(event) || event.dataTransfer === null) return

      // By default, the browser would leave the page and show the file.
      event.preventDefault()
      if (isViewer.value) return void showBrowserUploadErrorText(uiStrings.value.dropRefused.viewer)

      const purpose = purposeOf(event)
      const folder = browserUploadTarget.value
      const device = pickerMode.value === 'send' ? pickedDevice.value : undefined
      const onFiles = (files: readonly DroppedFile[]): void => {
        if (files.length === 0) showBrowserUploadErrorText(uiStrings.value.dropRefused.empty)
        else if (purpose === 'send') void sendDroppedFiles(files, device)
        else if (folder !== undefined) addDroppedFiles(files, folder)
        else joinOrShare(files).catch(showBrowserUploadError)
      }

      const listed = listDroppedFiles(event.dataTransfer.items).catch(showBrowserUploadError)
      ifMayEnd(pickerMode.value && workOf('dialog'), () => {
        pickerMode.value = undefined
        void listed.then(files => files && onFiles(files))
      })
    }

    addEventListener('dragover', onDragOver, { signal })
    addEventListener('dragleave', onDragLeave, { signal })
    addEventListener('drop', onDrop, { signal })
    return () => controller.abort()
  }, [])

  const target = hovered === 'share' ? browserUploadTarget.value : undefined
  const [pending] = pendingBrowserUploads.value
  const next = (): void => {
    pendingBrowserUploads.value = pendingBrowserUploads.value.filter(each => each !== pending)
  }
  const name = w.items([...new Set(pending?.files.map(({ path }) => path.split('/', 1)[0] as string))])
  const looseFiles = pending?.files.filter(({ path }) => !path.includes('/') && !isHiddenName(path)) ?? []

  return (
    <>
      {hovered !== undefined && (
        <div class={`drop to-${hovered}`}>
          <p>
            {target ? `${w.dropInto(target.name)} ${target.audience}` : w.dropHere[hovered]} <GroupChip />
          </p>
        </div>
      )}
      {pending !== undefined && (
        <AudienceDialog
          key={pending.id}
          name={name}
          note={looseFiles.length > MAX_SEPARATE_FILES ? w.looseFiles(MAX_SEPARATE_FILES) : undefined}
          onShare={async to => {
            shareDroppedFiles(pending.files, to)
            next()
          }}
          onSend={
            isAdmin.value
              ? () => void sendDroppedFiles(pending.files).then(isSent => isSent && next())
              : undefined
          }
          onClose={next}
        />
      )}
    </>
  )
}

/** A file that holds nothing but an invitation is a secret, and is not offered for sharing. */
async function joinOrShare(files: readonly DroppedFile[]): Promise<void> {
  const file = files.length === 1 && isAdmin.value ? files[0]?.file : undefined
  const text = file && file.size <= MAX_INVITATION_BYTES ? await file.text() : ''
  if (!(/^\s*p2pnode-group:/.test(text) && openIfInvitation(text))) promptForAudience(files)
}

function purposeOf({ target }: DragEvent): Purpose {
  const isSendArea = target instanceof Element && target.closest('[data-sends]') !== null
  return isSendArea || pickerMode.value === 'send' ? 'send' : 'share'
}

export function BrowserUploadProgress() {
  const w = uiStrings.value
  const { value } = browserUploadStatus
  if (value === undefined) return null
  const isClean =
    value.state === 'added'
      ? value.hidden === 0
      : value.state === 'shared' && !value.warnings && value.alreadyPublic.length + value.leftOut.length === 0
  const ms = value.state === 'uploading' ? undefined : isClean ? TOAST_MS : ERROR_TOAST_MS
  const close = (): void => {
    // Closing the toast of a finished upload must not cancel the next upload.
    if (value.state === 'uploading') stopUploads()
    else browserUploadStatus.value = undefined
  }
  return (
    <Toast about={value} ms={ms} onClose={close}>
      <GroupChip />
      {value.state === 'uploading' && (
        <p>
          <bdi>
            {value.isPaused ? w.uploadPaused(value.name) : w.adding(value.name, Math.floor(value.part * 100))}
          </bdi>
        </p>
      )}
      {value.state === 'failed' && <p class="trouble">{value.text}</p>}
      {value.state === 'added' && (
        <>
          <p>
            <bdi>{(value.isInbox ? w.folders.addedToHandIn : w.addedTo)(value.folder, value.files)}</bdi>{' '}
            {value.hidden > 0 && w.hiddenLeftOut(value.hidden)}
          </p>
          <MessageList lines={value.renamed.map(({ name, savedAs }) => w.savedAs(name, savedAs))} />
        </>
      )}
      {value.state === 'shared' && (
        <>
          <p>{w.added(value.files)}</p>
          <Remarks remarks={value.warnings} />
          <ul class="left-out">
            {[
              ...value.alreadyPublic.map(w.alreadyPublic),
              ...value.leftOut.map(file => exclusionText(file, w))
            ].map(text => (
              <li key={text} class="trouble">
                <bdi>{text}</bdi>
              </li>
            ))}
          </ul>
        </>
      )}
    </Toast>
  )
}
