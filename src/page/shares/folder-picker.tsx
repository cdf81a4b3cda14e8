/**
 * Browses the folders and files of the node's machine, so that the user can choose one without typing its
 * path.
 */

import type { ComponentChildren } from 'preact'
import { useEffect, useRef, useState } from 'preact/hooks'
import type { Folder } from '../../node/api/file-shapes.ts'
import { callApi } from '../api/client.ts'
import { peerDisplayName } from '../api/live.ts'
import { folderStrings } from '../files/folder-words.ts'
import { ErrorMessage } from '../ui/async-value.tsx'
import { type ErrorText, explainError } from '../ui/attempt.ts'
import { GroupChip } from '../ui/current-group.tsx'
import { iconKindOf, Kind } from '../ui/kind-icon.tsx'
import { Dialog } from '../ui/parts.tsx'
import { navigate } from '../ui/routes.ts'
import { uiStrings } from '../words/ui-strings.ts'
import { promptForAudience, sendDroppedFiles } from './dropped.ts'
import { FileButton } from './file-button.tsx'
import { pickedDevice, pickerMode } from './picking.ts'
import { ReceiveDialog } from './receive.tsx'
import { RecipientChoice, TextDialog } from './send-options.tsx'
import { confirmReplacingSend, consumeRecipientScope, send } from './sending.ts'
import { ShareFolderDialog } from './share-folder.tsx'

export function FolderPicker() {
  const w = uiStrings.value
  const isSend = pickerMode.value === 'send'
  const member = pickedDevice.value && peerDisplayName(pickedDevice.value)
  const [chosen, setChosen] = useState<Folder | 'text' | 'phone'>()

  const close = (): void => {
    pickerMode.value = undefined
  }
  const finish = (): void => {
    close()
    navigate('myShares')
  }

  const sendPath = async (sent: string): Promise<void> => {
    if (!(await confirmReplacingSend())) return
    void send([sent], pickedDevice.value ?? consumeRecipientScope())
    finish()
  }

  if (chosen === 'text') return <TextDialog device={pickedDevice.value} onClose={close} />
  if (chosen === 'phone' || pickerMode.value === 'phone') return <ReceiveDialog onClose={close} />
  if (chosen !== undefined) return <ShareFolderDialog folder={chosen} onShared={finish} onClose={close} />

  const other = (next: 'text' | 'phone', label: string) => (
    <button type="button" class="link" onClick={() => setChosen(next)}>
      {label}
    </button>
  )

  return (
    <PathPicker
      title={isSend ? w.pickSend(member) : w.pickFolder}
      label={isSend ? name => w.sendHere(name, member) : w.pickHere}
      refusesHome={isSend}
      onFolder={isSend ? ({ path }) => sendPath(path) : setChosen}
      onFile={isSend ? sendPath : undefined}
      onClose={close}
    >
      <GroupChip />
      <div class="acts">
        <FileButton
          class="link"
          label={isSend ? w.sendFiles : w.addFiles}
          onFiles={files => {
            close()
            if (isSend) void sendDroppedFiles(files, pickedDevice.value)
            else promptForAudience(files)
          }}
        />
        {isSend && other('text', w.sendText)}
        {isSend && member === undefined && other('phone', w.receive.title)}
      </div>
      {isSend && member === undefined && <RecipientChoice />}
    </PathPicker>
  )
}

interface PathPickerProps {
  title: string
  /** Returns the label of the button that chooses the open folder. */
  label?(name: string): string
  /** Whether the home folder and its ancestors are excluded from the choice. */
  refusesHome?: boolean
  /**
   * Called with the chosen folder. If omitted, only files can be chosen. The dialog shows errors from both
   * callbacks.
   */
  onFolder?(folder: Folder): Promise<void> | void
  /** Called with the chosen file. If omitted, files are not listed. */
  onFile?: ((path: string) => Promise<void> | void) | undefined
  /** Makes the path editable. Called instead of `onFolder` with a typed path, which may not exist yet. */
  onTypedPath?(path: string): void
  onClose(): void
  /** Further controls, above the list. */
  children?: ComponentChildren
}

export function PathPicker({
  title,
  label,
  refusesHome,
  onFolder,
  onFile,
  onTypedPath,
  onClose,
  children
}: PathPickerProps) {
  const w = uiStrings.value
  const [path, setPath] = useState<string>()
  const [offset, setOffset] = useState<number>()
  const [typed, setTyped] = useState<string>()
  const [listing, setListing] = useState<Folder>()
  const [problem, setProblem] = useState<ErrorText>('')
  const list = useRef<HTMLUListElement>(null)

  useEffect(() => {
    const controller = new AbortController()
    callApi('GET /folders', { query: { path, offset }, signal: controller.signal }).then(
      folder => {
        setListing(shown =>
          offset && shown ? { ...folder, entries: [...shown.entries, ...folder.entries] } : folder
        )
        setProblem('')
        if (!offset) list.current?.scrollTo(0, 0)
      },
      error => !controller.signal.aborted && setProblem(explainError(error))
    )
    return () => controller.abort()
  }, [path, offset])

  const reportFailure = (choice: Promise<void> | void): void =>
    void Promise.resolve(choice).catch(error => setProblem(explainError(error)))
  const entries = listing?.entries.filter(({ isFolder }) => onFile !== undefined || isFolder) ?? []
  // Folders come first, so no folder follows a file that is left out.
  const hasMore = listing !== undefined && listing.more > 0 && entries.length === listing.entries.length

  const open = (folder: string): void => {
    setPath(folder)
    setOffset(undefined)
    setTyped(undefined)
  }
  const showMore = (): void => {
    setPath(listing?.path)
    setOffset(listing?.entries.length)
  }
  // File managers copy a path with quotes.
  const typedPath = typed?.trim().replace(/^(["'])(.*)\1$/, '$2')
  const typedName = typedPath?.split(/[/\\]/).findLast(Boolean)
  const canChoose =
    listing !== undefined &&
    (typed === undefined || typedName !== undefined) &&
    !(refusesHome && listing.holdsHome)
  const choose = (event: Event): void => {
    event.preventDefault()
    if (canChoose) reportFailure(typedPath === undefined ? onFolder?.(listing) : onTypedPath?.(typedPath))
  }

  return (
    <Dialog title={title} onClose={onClose}>
      <h2>{title}</h2>
      {children}
      {onTypedPath === undefined ? (
        <p class="code listed-path">
          <bdi>{listing?.path}</bdi>
        </p>
      ) : (
        <form class="typed-path" onSubmit={choose}>
          <label>
            {w.typePath}
            <input
              value={typed ?? listing?.path}
              autocomplete="off"
              autocapitalize="off"
              spellcheck={false}
              onInput={({ currentTarget }) => setTyped(currentTarget.value)}
            />
          </label>
        </form>
      )}
      <ErrorMessage text={problem} />
      <ul class="files" ref={list}>
        {listing?.parent != null && (
          <li>
            <button type="button" onClick={() => open(listing.parent as string)}>
              ↑ {w.up}
            </button>
          </li>
        )}
        {entries.map(entry => (
          <li key={entry.path}>
            <button
              type="button"
              onClick={() => (entry.isFolder ? open(entry.path) : reportFailure(onFile?.(entry.path)))}
            >
              <Kind of={iconKindOf(entry.name, entry.isFolder)} />
              <bdi>{entry.name}</bdi>
              {!entry.isFolder && <span>{w.f.bytes(entry.size)}</span>}
            </button>
          </li>
        ))}
        {listing !== undefined && entries.length === 0 && <li class="empty">{w.emptyFolder}</li>}
        {hasMore && (
          <li>
            <button type="button" onClick={showMore}>
              ↓ {folderStrings.value.showMore}
            </button>
          </li>
        )}
      </ul>
      <p class="acts">
        {listing !== undefined && onFolder !== undefined && (
          <button type="button" class="main" disabled={!canChoose} onClick={choose}>
            <bdi>{label?.(typedName ?? listing.name)}</bdi>
          </button>
        )}
        <button type="button" onClick={onClose}>
          {w.cancel}
        </button>
      </p>
    </Dialog>
  )
}
