/**
 * A dialog that previews one file of a folder, with navigation to the previous and next file.
 */
import { useEffect, useState } from 'preact/hooks'
import type { Listing, ListingRequest } from '../../node/api/listing-shapes.ts'
import type { LocatedItem } from '../files/pager.ts'
import { rowOf } from '../files/rows.ts'
import { versionKey } from '../files/thumbnails.ts'
import { albumStrings } from '../files/words.ts'
import { queueDownloads, saveRowsToDevice } from '../list/actions.tsx'
import { play } from '../player/playback.ts'
import { FileView } from '../preview/file-view.tsx'
import { explainError, useErrorCapture } from '../ui/attempt.ts'
import { ActivityIndicator, Dialog } from '../ui/parts.tsx'
import { uiStrings } from '../words/ui-strings.ts'
import { useViewedItem } from './tracking.ts'
import { DeleteButton, DeletionResult, type TrashActions } from './trash.tsx'

interface Props {
  query: ListingRequest
  /** Increases whenever the folder's listing is refreshed. */
  revision: number
  listing: Listing
  start: LocatedItem
  trash: TrashActions
  isRemote: boolean
  onClose(): void
}

export function Viewer({ query, revision, listing, start, trash, isRemote, onClose }: Props) {
  const w = uiStrings.value
  const { item, number, count, failure: error, moveBy } = useViewedItem(query, revision, listing, start)
  const [queued, setQueued] = useState<string>()
  const [problem, attempt] = useErrorCapture()
  useEffect(() => {
    const onKey = ({ key, target, altKey, metaKey }: KeyboardEvent): void => {
      if (altKey || metaKey || (target instanceof Element && target.closest('.film, .reader section'))) return
      if (key === 'ArrowLeft') moveBy(-1)
      if (key === 'ArrowRight') moveBy(1)
    }
    addEventListener('keydown', onKey)
    return () => removeEventListener('keydown', onKey)
  }, [])
  const target = item?.target ?? undefined
  const rows = item === undefined ? [] : [rowOf(item, query.place, 0)]
  const failure = error === undefined ? problem : explainError(error)
  return (
    <Dialog
      title={w.preview}
      class={item?.mime.startsWith('image/') ? 'viewer' : 'viewer wide'}
      onClose={onClose}
    >
      <header>
        <h2 aria-live="polite" title={item?.name}>
          <bdi>{item?.name ?? w.preview}</bdi>
        </h2>
        <button type="button" onClick={onClose}>
          {w.close}
        </button>
      </header>
      <div class="preview">
        {item === undefined || target === undefined ? (
          failure === '' && <ActivityIndicator />
        ) : (
          <FileView
            key={versionKey({ ...item, target })}
            file={{ ...item, place: query.place, target }}
            onPlay={() => play(rows)}
          />
        )}
      </div>
      {item?.author !== undefined && (
        <p>
          <bdi>{albumStrings.value.by(item.author.name, w.f.date(item.modified))}</bdi>
        </p>
      )}
      {failure !== '' && (
        <p class="trouble" role="alert">
          {failure}
        </p>
      )}
      <DeletionResult trash={trash} />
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
        {item !== undefined && target !== undefined && (
          <div class="acts">
            <span>{w.f.bytes(item.size)}</span>
            <DeleteButton trash={trash} items={[item]} />
            <button type="button" onClick={() => attempt(saveRowsToDevice(rows))}>
              {w.browse.save}
            </button>
            {isRemote && (
              <button
                type="button"
                class="main"
                aria-disabled={queued === target}
                onClick={() =>
                  queued !== target &&
                  attempt(queueDownloads(rows).then(isQueued => isQueued && setQueued(target)))
                }
              >
                {queued === target ? w.browse.added : w.get}
              </button>
            )}
          </div>
        )}
      </footer>
    </Dialog>
  )
}
