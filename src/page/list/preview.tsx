/**
 * Previews the chosen file: its content, its providers and the download actions. Shown beside the list, or in a dialog on a phone
 * and for videos and text.
 */
import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import { formatDurationAndBitrate, formatTags } from '../../base/format-tags.ts'
import { folderOf } from '../../base/hit-folders.ts'
import { peerNameOf } from '../api/live.ts'
import type { FileListRow } from '../files/rows.ts'
import { play } from '../player/playback.ts'
import { FileView } from '../preview/file-view.tsx'
import { ErrorMessage } from '../ui/async-value.tsx'
import { useErrorCapture } from '../ui/attempt.ts'
import { BrowseLink } from '../ui/browse-link.tsx'
import { useCloseOnBack } from '../ui/close-on-back.ts'
import { kindOf, previewKindOf } from '../ui/kinds.ts'
import { Dialog, PeerAvatar } from '../ui/parts.tsx'
import { isWideViewport } from '../ui/wide.ts'
import { uiStrings } from '../words/ui-strings.ts'
import { saveRowsToDevice } from './actions.tsx'
import { DownloadButton } from './download-button.tsx'

interface Props {
  row: FileListRow
  onClose(): void
}

export function Preview({ row, onClose }: Props) {
  const [textKey, setTextKey] = useState<string>()
  const isWide = kindOf(row.mime) === 'video' || previewKindOf(row.mime) === 'text' || textKey === row.key
  if (isWideViewport.value && !isWide)
    return <Details row={row} onClose={onClose} onText={() => setTextKey(row.key)} />

  return (
    <InDialog isWide={isWide} onClose={onClose}>
      {close => <Details row={row} onClose={close} />}
    </InDialog>
  )
}

function InDialog({
  isWide: wide,
  onClose,
  children
}: {
  isWide: boolean
  onClose(): void
  children(close: () => void): ComponentChildren
}) {
  const close = useCloseOnBack(true, onClose)
  return (
    <Dialog title={uiStrings.value.preview} class={wide ? 'wide' : ''} onClose={close}>
      {children(close)}
    </Dialog>
  )
}

function Details({ row, onClose, onText }: Props & { onText?(): void }) {
  const w = uiStrings.value
  const [problem, attempt] = useErrorCapture()
  const { name, holders, target, tags } = row
  const folder = folderOf(row.path)
  const isReadable = row.have || holders.length === 0 || holders.some(({ state }) => state === 'here')
  return (
    <section class="preview" aria-label={w.preview}>
      <header>
        <h2 title={name}>
          <bdi>{name}</bdi>
        </h2>
        <button type="button" class="link" onClick={onClose}>
          {w.close}
        </button>
      </header>
      {isReadable && target !== null && (
        <FileView key={target} file={{ ...row, target }} onText={onText} onPlay={() => play([row])} />
      )}
      {tags && (
        <p>
          <bdi>{formatTags(tags)}</bdi>
        </p>
      )}
      <p>
        {[w.f.bytes(row.size), formatDurationAndBitrate(row), w.f.shortDate(row.modified, row.datePrecision)]
          .filter(Boolean)
          .join(', ')}
        {folder !== '' && (
          <>
            ,{' '}
            <BrowseLink at={row.place} path={folder}>
              <bdi>{w.inFolder(folder.replaceAll('/', ' / '))}</bdi>
            </BrowseLink>
          </>
        )}
      </p>
      <div class="acts">
        <DownloadButton row={row} label={w.getThis[kindOf(row.mime)]} />
        {isReadable && (
          <button type="button" onClick={() => attempt(saveRowsToDevice([row]))}>
            {w.browse.save}
          </button>
        )}
      </div>
      <ErrorMessage text={problem} />
      <ul class="people">
        {holders.map(({ peerId, nickname, state, role }) => (
          <li key={peerId}>
            <PeerAvatar seed={peerId} size={28} />
            <BrowseLink at={peerId}>
              <bdi>{nickname || peerNameOf(peerId)}</bdi>
            </BrowseLink>
            <span>
              {role && `${w.list.roles[role]}, `}
              {w[state]}
            </span>
          </li>
        ))}
      </ul>
      <details>
        <summary>{w.details}</summary>
        <p class="code">{row.cid}</p>
        <p class="code">{row.path}</p>
      </details>
    </section>
  )
}
