/**
 * Folders and files of the machine on which the node runs, to choose one without typing its path.
 */

import type { ComponentChildren } from 'preact'
import { useEffect, useRef, useState } from 'preact/hooks'
import type { Audience } from '../../node/api/api.ts'
import type { Folder } from '../../node/api/file-shapes.ts'
import { callApi, isOwnMachine } from '../api/client.ts'
import { shownName } from '../api/live.ts'
import { type Explanation, explain } from '../ui/attempt.ts'
import { Badge, Dialog } from '../ui/parts.tsx'
import { navigate } from '../ui/routes.ts'
import { words } from '../words/words.ts'
import { AudienceDialog } from './audience.tsx'
import { askAudience, sendDropped } from './dropped.ts'
import { FileButton } from './file-button.tsx'
import { pickedDevice, picking } from './picking.ts'
import { mayReplaceSend, send, takeRecipient } from './sending.ts'

export function FolderPicker() {
  const w = words.value
  const isSend = picking.value === 'send'
  const member = pickedDevice.value && shownName(pickedDevice.value)
  const [chosen, setChosen] = useState<Folder>()
  const close = (): void => {
    picking.value = undefined
  }
  const finish = (): void => {
    close()
    navigate('myShares')
  }
  const sendPath = (sent: string): void => {
    if (!mayReplaceSend()) return
    void send([sent], pickedDevice.value ?? takeRecipient())
    finish()
  }
  if (chosen !== undefined) {
    const share = async (to: Audience): Promise<void> => {
      await callApi('POST /shares', { body: { path: chosen.path, to, yes: chosen.holdsHome } })
      finish()
    }
    return <AudienceDialog name={chosen.name} holdsHome={chosen.holdsHome} onShare={share} onClose={close} />
  }
  return (
    <PathPicker
      title={isSend ? w.pickSend(member) : w.pickFolder}
      label={isSend ? name => w.sendHere(name, member) : w.pickHere}
      refusesHome={isSend}
      onFolder={isSend ? ({ path }) => sendPath(path) : setChosen}
      onFile={isSend ? sendPath : undefined}
      onClose={close}
    >
      {/* The page shows no upload button then, but a tunnel makes a distant node look local. */}
      {isOwnMachine && (
        <FileButton
          class="link"
          label={isSend ? w.sendFiles : w.addFiles}
          onFiles={files => {
            close()
            if (isSend) sendDropped(files, pickedDevice.value)
            else askAudience(files)
          }}
        />
      )}
    </PathPicker>
  )
}

interface PlacePickerProps {
  title: string
  /** Of the button that chooses the open folder. */
  label?(name: string): string
  /** The home folder and those above it cannot be chosen. */
  refusesHome?: boolean
  /** Without it, only a file can be chosen. The dialog shows the failure of either. */
  onFolder?(folder: Folder): Promise<void> | void
  /** Without it, files are not listed. */
  onFile?: ((path: string) => Promise<void> | void) | undefined
  onClose(): void
  /** Further actions. */
  children?: ComponentChildren
}

export function PathPicker({
  title,
  label,
  refusesHome,
  onFolder,
  onFile,
  onClose,
  children
}: PlacePickerProps) {
  const w = words.value
  const [path, setPath] = useState<string>()
  const [listing, setListing] = useState<Folder>()
  const [trouble, setTrouble] = useState<Explanation>('')
  const list = useRef<HTMLUListElement>(null)
  useEffect(() => {
    const over = new AbortController()
    callApi('GET /folders', { query: { path }, signal: over.signal }).then(
      news => {
        setListing(news)
        setTrouble('')
        list.current?.scrollTo(0, 0)
      },
      error => !over.signal.aborted && setTrouble(explain(error))
    )
    return () => over.abort()
  }, [path])
  const watch = (choice: Promise<void> | void): void =>
    void Promise.resolve(choice).catch(error => setTrouble(explain(error)))
  const entries = listing?.entries.filter(({ isFolder }) => onFile !== undefined || isFolder) ?? []
  return (
    <Dialog title={title} onClose={onClose}>
      <h2>{title}</h2>
      <p class="code">
        <bdi>{listing?.path}</bdi>
      </p>
      {trouble !== '' && (
        <p class="trouble" role="alert">
          {trouble}
        </p>
      )}
      <ul class="files" ref={list}>
        {listing?.parent != null && (
          <li>
            <button type="button" onClick={() => setPath(listing.parent as string)}>
              ↑ {w.up}
            </button>
          </li>
        )}
        {entries.map(entry => (
          <li key={entry.path}>
            <button
              type="button"
              onClick={() => (entry.isFolder ? setPath(entry.path) : watch(onFile?.(entry.path)))}
            >
              {entry.isFolder ? <Badge kind="folder" label="" /> : <span class="badge" />}
              <bdi>{entry.name}</bdi>
              {!entry.isFolder && <span>{w.f.bytes(entry.size)}</span>}
            </button>
          </li>
        ))}
        {listing !== undefined && entries.length === 0 && <li class="empty">{w.emptyFolder}</li>}
        {(listing?.more ?? 0) > 0 && <li class="empty">{w.moreFiles(listing?.more ?? 0)}</li>}
      </ul>
      <p class="acts">
        {listing !== undefined && onFolder !== undefined && (
          <button
            type="button"
            class="main"
            disabled={refusesHome && listing.holdsHome}
            onClick={() => watch(onFolder(listing))}
          >
            <bdi>{label?.(listing.name)}</bdi>
          </button>
        )}
        <button type="button" onClick={onClose}>
          {w.cancel}
        </button>
        {children}
      </p>
    </Dialog>
  )
}
