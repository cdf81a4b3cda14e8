/**
 * One file of a folder, large, with the way to the files before and after it.
 */
import { useEffect, useState } from 'preact/hooks'
import type { ListingRequest } from '../../node/api/listing-shapes.ts'
import { isOwnMachine, ticket } from '../api/client.ts'
import { explain, useAttempt } from '../ui/attempt.ts'
import { Dialog, Wave } from '../ui/parts.tsx'
import { words } from '../words/words.ts'
import { getAll, save } from './actions.ts'
import { View } from './file-view.tsx'
import { indexOf, usePager } from './pager.ts'
import { albumWords } from './words.ts'

interface Props {
  query: ListingRequest
  /** Where the file was in the list when it was chosen. */
  start: { index: number; path: string }
  /** The index of the first file, and the number of items. */
  first: number
  total: number
  isRemote: boolean
  onClose(): void
}

export function Viewer({ query, start, first, total, isRemote, onClose }: Props) {
  const w = words.value
  const pager = usePager(query)
  const [index, setIndex] = useState(start.index)
  const [queued, setQueued] = useState<number>()
  const [trouble, attempt] = useAttempt()
  useEffect(() => pager.want(index, index + 1), [pager, index])
  const step = (by: number): void => setIndex(now => Math.max(first, Math.min(total - 1, now + by)))
  useEffect(() => {
    const onKey = ({ key, target, altKey, metaKey }: KeyboardEvent): void => {
      if (altKey || metaKey || target instanceof HTMLMediaElement || target instanceof HTMLTextAreaElement)
        return
      if (key === 'ArrowLeft') step(-1)
      if (key === 'ArrowRight') step(1)
    }
    addEventListener('keydown', onKey)
    return () => removeEventListener('keydown', onKey)
  }, [first, total])
  // Files may have arrived since the list was drawn.
  const [isPlaced, setPlaced] = useState(false)
  const listed = pager.item(index)
  const hasMoved =
    !isPlaced && pager.listing.value !== undefined && index === start.index && listed?.path !== start.path
  useEffect(() => {
    if (hasMoved)
      attempt(
        indexOf(query, start.path)
          .then(at => setIndex(Math.max(first, at)))
          .finally(() => setPlaced(true))
      )
  }, [hasMoved])
  const item = hasMoved ? undefined : listed
  const target = item?.target ?? undefined
  const failure = pager.failure.value === undefined ? trouble : explain(pager.failure.value)
  return (
    <Dialog title={w.preview} class="viewer" onClose={onClose}>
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
          failure === '' && <Wave />
        ) : (
          <View key={target} hit={{ ...item, cid: target }} />
        )}
      </div>
      {item?.author !== undefined && (
        <p>
          <bdi>{albumWords.value.by(item.author.name, w.f.date(item.modified))}</bdi>
        </p>
      )}
      {failure !== '' && (
        <p class="trouble" role="alert">
          {failure}
        </p>
      )}
      <footer>
        <div class="acts">
          <button type="button" data-repeats aria-disabled={index <= first} onClick={() => step(-1)}>
            {w.browse.previous}
          </button>
          <span>{w.browse.position(index - first + 1, total - first)}</span>
          <button type="button" data-repeats aria-disabled={index >= total - 1} onClick={() => step(1)}>
            {w.browse.next}
          </button>
        </div>
        {item !== undefined && target !== undefined && (
          <div class="acts">
            <span>{w.f.bytes(item.size)}</span>
            {!(isRemote && isOwnMachine) && (
              <button type="button" onClick={() => attempt(ticket(target).then(save))}>
                {w.browse.save}
              </button>
            )}
            {isRemote && (
              <button
                type="button"
                class="main"
                aria-disabled={queued === index}
                onClick={() => queued !== index && attempt(getAll([item]).then(() => setQueued(index)))}
              >
                {queued === index ? w.browse.added : w.get}
              </button>
            )}
          </div>
        )}
      </footer>
    </Dialog>
  )
}
