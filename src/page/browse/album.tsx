/**
 * Plays the audio files of a folder one after another, in the natural order of their names.
 */
import { useEffect, useState } from 'preact/hooks'
import type { ListingRequest } from '../../node/api/listing-shapes.ts'
import { ticket } from '../api/client.ts'
import { type Explanation, explain } from '../ui/attempt.ts'
import { say } from '../ui/toast.tsx'
import { words } from '../words/words.ts'
import { usePager } from './pager.ts'

export interface Playing {
  query: ListingRequest
  index: number
}

export function Album({
  playing,
  onChange
}: {
  playing: Playing
  onChange(next: Playing | undefined): void
}) {
  const w = words.value
  const { query, index } = playing
  const pager = usePager(query)
  const [source, setSource] = useState<string>()
  const [trouble, setTrouble] = useState<Explanation>('')
  useEffect(() => pager.want(index, index + 1), [pager, index])
  const track = pager.item(index)
  const target = track?.target ?? undefined
  const total = pager.listing.value?.total ?? 0
  useEffect(() => {
    if (target === undefined) return undefined
    let isCurrent = true
    setTrouble('')
    ticket(target).then(
      // Two tracks may have the same content, and the second must play too.
      url => isCurrent && setSource(`${url}#${index}`),
      error => isCurrent && setTrouble(explain(error))
    )
    return () => {
      isCurrent = false
    }
  }, [target, index])
  const step = (by: number): void => {
    if (index + by >= 0 && index + by < total) onChange({ query, index: index + by })
  }
  const skip = (): void => {
    setTrouble(w.browse.notPlayed)
    if (track === undefined || index >= total - 1) return
    say(w.browse.skipped(track.name))
    step(1)
  }
  const failure = pager.failure.value === undefined ? trouble : explain(pager.failure.value)
  return (
    <section class="album" aria-label={w.browse.player}>
      <p role="status">
        <b title={track?.name}>
          <bdi>{track?.name}</bdi>
        </b>
        <span class={failure === '' ? '' : 'trouble'}>
          {failure || (total > 0 && w.browse.position(index + 1, total))}
        </span>
      </p>
      {/* One element plays all tracks: phones let it continue without another tap. */}
      {/* biome-ignore lint/a11y/useMediaCaption: shared audio files have no captions */}
      <audio src={source} controls autoplay onEnded={() => step(1)} onError={skip} />
      <div class="acts">
        <button type="button" data-repeats aria-disabled={index === 0} onClick={() => step(-1)}>
          {w.browse.previous}
        </button>
        <button type="button" data-repeats aria-disabled={index >= total - 1} onClick={() => step(1)}>
          {w.browse.next}
        </button>
        <button type="button" class="link" onClick={() => onChange(undefined)}>
          {w.stop}
        </button>
      </div>
    </section>
  )
}
