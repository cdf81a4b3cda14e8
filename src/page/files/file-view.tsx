/**
 * Shows the content of a file that may still be at another peer.
 */

import { useCallback, useEffect, useState } from 'preact/hooks'
import { hasThumbnail } from '../../base/covers.ts'
import type { Hit } from '../../node/api/api.ts'
import { read, ticket } from '../api/client.ts'
import { type Explanation, explain } from '../ui/attempt.ts'
import { kindOf, viewOf } from '../ui/kinds.ts'
import { Wave } from '../ui/parts.tsx'
import { words } from '../words/words.ts'
import { isHeic, showsHeic } from './heic.ts'
import { fetchThumbnail, type LoadedThumbnail, useBlobUrl } from './thumbnails.ts'
import { albumWords } from './words.ts'

/** Of a text, bytes. */
const TEXT_BYTES = 32 * 1024
/** Of a text, seen at once. */
const MOST_LINES = 15
/** A larger picture is fetched only by who wants to have it, bytes. */
export const PICTURE_BYTES = 40e6
/** A smaller picture is shown as it is, with its animation and transparency. */
const REDUCED_BYTES = 250_000

/** `cid` is any target that the node can read. */
type Shown = Pick<Hit, 'cid' | 'name' | 'size' | 'mime'> & { place: string; version?: string | undefined }

/** @param onPlay - hands an audio file to the player */
export function View({ hit, onPlay }: { hit: Shown; onPlay(): void }) {
  const w = words.value
  const view = viewOf(hit.mime)
  const [isPlaying, setPlaying] = useState(false)
  if (hit.mime === 'application/pdf') return <PdfLink hit={hit} />
  if (view === undefined) return <p class="none">{w.noPreview}</p>
  if (view === 'text') return <Text hit={hit} />
  if (view === 'player' && !isPlaying)
    return (
      <button
        type="button"
        class="stage"
        onClick={() => (kindOf(hit.mime) === 'sound' ? onPlay() : setPlaying(true))}
      >
        {w.playNow}
      </button>
    )
  if (isHeic(hit.mime) && !showsHeic())
    return <p class="none">{showsHeic() === false && albumWords.value.heic}</p>
  if (view === 'picture' && hit.size > PICTURE_BYTES) return <p class="none">{w.tooLarge}</p>
  if (hasThumbnail(hit) && hit.size > REDUCED_BYTES) return <ReducedPicture hit={hit} />
  return <Media hit={hit} isPicture={view === 'picture'} />
}

/** The large thumbnail, and the original on request or if there are no thumbnails. */
function ReducedPicture({ hit }: { hit: Shown }) {
  const w = words.value
  const [thumbnail, setThumbnail] = useState<LoadedThumbnail>()
  const [wantsOriginal, setWantsOriginal] = useState(false)
  const url = useBlobUrl(thumbnail?.blob)
  useEffect(() => {
    const ended = new AbortController()
    fetchThumbnail({ place: hit.place, target: hit.cid, size: 'large' }, ended.signal).then(
      setThumbnail,
      error => {
        console.debug('the picture could not be reduced', error)
        // Another peer may have the file.
        if (!ended.signal.aborted) setWantsOriginal(true)
      }
    )
    return () => ended.abort()
  }, [hit.cid, hit.version])
  if (wantsOriginal || thumbnail?.isUnsupported) return <Media hit={hit} isPicture reduced={url} />
  return (
    <div class="stage" aria-busy={thumbnail === undefined}>
      {url !== undefined ? (
        <img src={url} alt={hit.name} />
      ) : (
        <p>
          {thumbnail === undefined ? (
            <>
              <Wave /> {w.loadingPreview}
            </>
          ) : (
            albumWords.value.noThumbnail
          )}
        </p>
      )}
      {thumbnail !== undefined && (
        <button type="button" class="to-original" onClick={() => setWantsOriginal(true)}>
          {albumWords.value.original(w.f.bytes(hit.size))}
        </button>
      )}
    </div>
  )
}

/** A link, because a browser blocks a tab that a script opens after a wait. */
function PdfLink({ hit }: { hit: Shown }) {
  const [url, trouble] = useTicket(hit)
  if (trouble !== '') return <p class="trouble">{trouble}</p>
  return (
    <p class="stage">
      <a class="button" href={url && `${url}&pdf=true`} target="_blank" rel="noopener noreferrer">
        {albumWords.value.openPdf}
      </a>
    </p>
  )
}

/** The address holds a ticket for this file alone. */
function useTicket({ cid, version }: Shown): [url: string | undefined, trouble: Explanation] {
  const [url, setUrl] = useState<string>()
  const [trouble, setTrouble] = useState<Explanation>('')
  useEffect(() => {
    // A page reuses a picture that it has loaded from the same URL, without asking the node.
    const suffix = version === undefined ? '' : `&version=${encodeURIComponent(version)}`
    ticket(cid).then(
      given => setUrl(given + suffix),
      error => setTrouble(explain(error))
    )
  }, [cid, version])
  return [url, trouble]
}

/** @param reduced - is shown until the picture has arrived */
function Media({
  hit,
  isPicture,
  reduced
}: {
  hit: Shown
  isPicture: boolean
  reduced?: string | undefined
}) {
  const w = words.value
  // A browser continues to load a picture that has left the page.
  const abortLoading = useCallback(
    (image: HTMLImageElement | null) => () => image?.removeAttribute('src'),
    []
  )
  const [path, trouble] = useTicket(hit)
  const [loaded, setState] = useState<'coming' | 'here' | 'sound-only' | 'failed'>('coming')
  const state = trouble === '' ? loaded : 'failed'
  // A browser that lacks the video's codec plays its sound, and reports no error.
  const onSize = ({ currentTarget }: { currentTarget: HTMLVideoElement }): void =>
    setState(hit.mime.startsWith('video/') && currentTarget.videoWidth === 0 ? 'sound-only' : 'here')
  const events = { onError: () => setState('failed') }
  return (
    <div class={`stage ${state === 'sound-only' ? state : ''}`} aria-busy={state === 'coming'}>
      {state === 'coming' && reduced && <img class="reduced" src={reduced} alt="" />}
      {state === 'coming' && (
        <p class={reduced && 'to-original'}>
          <Wave /> {w.loadingPreview}
        </p>
      )}
      {state === 'sound-only' && <p role="alert">{albumWords.value.noVideo}</p>}
      {state === 'failed' && <p>{trouble || w.previewFailed}</p>}
      {path !== undefined && state !== 'failed' && isPicture && (
        <img ref={abortLoading} src={path} alt={hit.name} onLoad={() => setState('here')} {...events} />
      )}
      {path !== undefined && state !== 'failed' && !isPicture && (
        <video
          src={path}
          controls
          autoplay
          preload="metadata"
          onLoadedMetadata={onSize}
          onResize={onSize}
          {...events}
        />
      )}
    </div>
  )
}

/** Set as text, whatever it says. */
function Text({ hit }: { hit: Shown }) {
  const w = words.value
  const [text, setText] = useState<string>()
  const [trouble, setTrouble] = useState<Explanation>('')
  useEffect(() => {
    const over = new AbortController()
    const headers = { range: `bytes=0-${TEXT_BYTES - 1}` }
    setTrouble('')
    if (hit.size === 0) setText('')
    else
      read({ params: { cid: hit.cid }, query: { preview: true }, headers, signal: over.signal }).then(
        bytes => setText(new TextDecoder().decode(bytes)),
        error => !over.signal.aborted && setTrouble(explain(error))
      )
    return () => over.abort()
  }, [hit.cid, hit.size])
  if (trouble !== '') return <p class="trouble">{trouble}</p>
  if (text === undefined)
    return (
      <p class="none">
        <Wave /> {w.loadingPreview}
      </p>
    )
  return (
    <>
      {hit.size > TEXT_BYTES && <p>{w.textStart}</p>}
      {/* Unlike other elements that hold text, it scrolls by keyboard everywhere. */}
      <textarea
        readOnly
        aria-label={hit.name}
        rows={Math.min(MOST_LINES, text.split('\n').length + 1)}
        defaultValue={text}
      />
    </>
  )
}
