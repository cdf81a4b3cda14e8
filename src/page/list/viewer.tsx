/**
 * The dialog that shows a file, with its sources, its actions, and navigation to the previous and next file.
 */
import type { ComponentChildren } from 'preact'
import { useEffect, useRef } from 'preact/hooks'
import { formatDurationAndBitrate, formatTags } from '../../base/format-tags.ts'
import { folderOf } from '../../base/hit-folders.ts'
import { peerNameOf } from '../api/live.ts'
import { type FileListRow, isReadable } from '../files/rows.ts'
import { versionKey } from '../files/thumbnails.ts'
import { albumStrings, authorsOf } from '../files/words.ts'
import { play } from '../player/playback.ts'
import { FileView } from '../preview/file-view.tsx'
import { ErrorMessage } from '../ui/async-value.tsx'
import { type ErrorText, useErrorCapture } from '../ui/attempt.ts'
import { BrowseLink } from '../ui/browse-link.tsx'
import { SaveToDevice } from '../ui/local-actions.tsx'
import { ActivityIndicator, Dialog } from '../ui/parts.tsx'
import { uiStrings } from '../words/ui-strings.ts'
import { saveRowsToDevice } from './actions.tsx'
import { DownloadButton } from './download-button.tsx'

interface Props {
  /** Undefined while the file's row loads. */
  row: FileListRow | undefined
  /** The file's 1-based position among `count` files. */
  number: number
  count: number
  failure?: ErrorText
  /** Further actions, and a notice about their result. */
  actions?: ComponentChildren
  notice?: ComponentChildren
  /** Whether the file is in no folder in which the user would find it. */
  isInTrash?: boolean
  moveBy(by: number): void
  onClose(): void
}

export function Viewer({
  row,
  number,
  count,
  failure = '',
  actions,
  notice,
  isInTrash,
  moveBy,
  onClose
}: Props) {
  const w = uiStrings.value
  const [problem, attempt] = useErrorCapture()

  useEffect(() => {
    const onKey = ({ key, target, altKey, metaKey }: KeyboardEvent): void => {
      if (altKey || metaKey || (target instanceof Element && target.closest('.film, .reader section'))) return
      if (key === 'ArrowLeft') moveBy(-1)
      if (key === 'ArrowRight') moveBy(1)
    }

    addEventListener('keydown', onKey)
    return () => removeEventListener('keydown', onKey)
  }, [moveBy])

  return (
    <Dialog
      title={w.preview}
      class={row?.mime.startsWith('image/') ? 'viewer' : 'viewer wide'}
      onClose={onClose}
    >
      <header>
        <h2 aria-live="polite" title={row?.name}>
          <bdi>{row?.name ?? w.preview}</bdi>
        </h2>
        <button type="button" onClick={onClose}>
          {w.close}
        </button>
      </header>
      <div class="preview">
        {row === undefined ? failure === '' && <ActivityIndicator /> : <Content row={row} />}
      </div>
      {row !== undefined && <Facts row={row} />}
      <ErrorMessage text={failure || problem} />
      {notice}
      <footer>
        <div class="acts">
          <button type="button" data-repeats aria-disabled={number <= 1} onClick={() => moveBy(-1)}>
            {w.browse.previous}
          </button>
          <span>{w.browse.position(number, count)}</span>
          <button type="button" data-repeats aria-disabled={number >= count} onClick={() => moveBy(1)}>
            {w.browse.next}
          </button>
        </div>
        {row?.target && (
          <div class="acts">
            {actions}
            {isReadable(row) && (
              <SaveToDevice
                isOnlyWay={isInTrash}
                label={w.browse.save}
                save={() => attempt(saveRowsToDevice([row]))}
              />
            )}
            <DownloadButton row={row} label={isReadable(row) ? w.get : w.getLater} />
          </div>
        )}
      </footer>
    </Dialog>
  )
}

function Content({ row }: { row: FileListRow }) {
  const { target } = row
  const shown = useRef<string>(undefined)
  if (target === null) return <ActivityIndicator />

  // A file that is open stays open when its owner goes offline.
  if (!isReadable(row) && shown.current !== target) return <p class="none">{uiStrings.value.noneOnline}</p>
  shown.current = target

  return (
    <FileView key={versionKey({ ...row, target })} file={{ ...row, target }} onPlay={() => play([row])} />
  )
}

function Facts({ row }: { row: FileListRow }) {
  const w = uiStrings.value
  const { author, holders, tags, size, modified, cid, path } = row
  const folder = folderOf(path)
  const date = author
    ? albumStrings.value.by(authorsOf(row), w.f.date(modified))
    : w.f.shortDate(modified, row.datePrecision)

  return (
    <details class="about">
      <summary>
        <bdi>
          {[tags && formatTags(tags), w.f.bytes(size), formatDurationAndBitrate(row), date]
            .filter(Boolean)
            .join(', ')}
        </bdi>
      </summary>
      {folder !== '' && (
        <p>
          <BrowseLink at={row.place} path={folder}>
            <bdi>{w.inFolder(folder.replaceAll('/', ' / '))}</bdi>
          </BrowseLink>
        </p>
      )}
      <ul class="people">
        {holders.map(({ peerId, nickname, state, role }) => (
          <li key={peerId}>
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
      <p class="code">{cid}</p>
    </details>
  )
}
