/**
 * Previews the content of a file, which may be stored on another peer.
 */

import { useCallback, useEffect, useState } from 'preact/hooks'
import { hasThumbnail } from '../../base/covers.ts'
import type { Hit } from '../../node/api/api.ts'
import { fetchContent, requestPreviewUrl } from '../api/client.ts'
import { type ErrorText, explainError } from '../ui/attempt.ts'
import { kindOf, previewKindOf } from '../ui/kinds.ts'
import { ActivityIndicator } from '../ui/parts.tsx'
import { uiStrings } from '../words/ui-strings.ts'
import { canDecodeHeic, isHeic } from './heic.ts'
import { fetchThumbnail, type LoadedThumbnail, useBlobUrl } from './thumbnails.ts'
import { albumStrings } from './words.ts'

/** The maximum number of bytes read for a text preview. */
const TEXT_BYTES = 32 * 1024
/** The maximum height of a text preview, in lines. */
const MAX_LINES = 15
/** The maximum size of a picture that is fetched for a preview, in bytes. */
export const MAX_PICTURE_BYTES = 40e6
/** Pictures up to this size in bytes are shown unscaled, preserving animation and transparency. */
const REDUCED_BYTES = 250_000

/** The file to preview. `cid` may be any target that the node can read. */
type PreviewedFile = Pick<Hit, 'cid' | 'name' | 'size' | 'mime'> & {
  place: string
  version?: string | undefined
}

/** @param onPlay - hands an audio file to the player */
export function FileView({ hit, onPlay }: { hit: PreviewedFile; onPlay(): void }) {
  const w = uiStrings.value
  const view = previewKindOf(hit.mime)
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
  if (isHeic(hit.mime) && !canDecodeHeic())
    return <p class="none">{canDecodeHeic() === false && albumStrings.value.heic}</p>
  if (view === 'picture' && hit.size > MAX_PICTURE_BYTES) return <p class="none">{w.tooLarge}</p>
  if (hasThumbnail(hit) && hit.size > REDUCED_BYTES) return <ReducedPicture hit={hit} />
  return <Media hit={hit} isPicture={view === 'picture'} />
}

/** Shows the large thumbnail. Shows the original on request, or if thumbnails are not supported. */
function ReducedPicture({ hit }: { hit: PreviewedFile }) {
  const w = uiStrings.value
  const [thumbnail, setThumbnail] = useState<LoadedThumbnail>()
  const [wantsOriginal, setWantsOriginal] = useState(false)
  const url = useBlobUrl(thumbnail?.blob)
  useEffect(() => {
    const ended = new AbortController()
    fetchThumbnail({ place: hit.place, target: hit.cid, size: 'large' }, ended.signal).then(
      setThumbnail,
      error => {
        console.debug('the picture could not be reduced', error)
        // Fall back to the original, which another peer may have.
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
              <ActivityIndicator /> {w.loadingPreview}
            </>
          ) : (
            albumStrings.value.noThumbnail
          )}
        </p>
      )}
      {thumbnail !== undefined && (
        <button type="button" class="to-original" onClick={() => setWantsOriginal(true)}>
          {albumStrings.value.original(w.f.bytes(hit.size))}
        </button>
      )}
    </div>
  )
}

/** Opens a PDF through a link, because browsers block a tab that a script opens after a delay. */
function PdfLink({ hit }: { hit: PreviewedFile }) {
  const [url, problem] = useTicket(hit)
  if (problem !== '') return <p class="trouble">{problem}</p>
  return (
    <p class="stage">
      <a class="button" href={url && `${url}&pdf=true`} target="_blank" rel="noopener noreferrer">
        {albumStrings.value.openPdf}
      </a>
    </p>
  )
}

/** Returns a URL with an access ticket that is valid for this file only. */
function useTicket({ cid, version }: PreviewedFile): [url: string | undefined, trouble: ErrorText] {
  const [url, setUrl] = useState<string>()
  const [problem, setProblem] = useState<ErrorText>('')
  useEffect(() => {
    // Add the file's version to the URL, because the browser reuses an image already loaded from the same URL without a new
    // request.
    const suffix = version === undefined ? '' : `&version=${encodeURIComponent(version)}`
    requestPreviewUrl(cid).then(
      ticketUrl => setUrl(ticketUrl + suffix),
      error => setProblem(explainError(error))
    )
  }, [cid, version])
  return [url, problem]
}

/** @param reduced - the URL of a thumbnail to show until the picture has loaded */
function Media({
  hit,
  isPicture,
  reduced
}: {
  hit: PreviewedFile
  isPicture: boolean
  reduced?: string | undefined
}) {
  const w = uiStrings.value
  // Browsers continue to load an image after it has been removed from the page.
  const abortLoading = useCallback(
    (image: HTMLImageElement | null) => () => image?.removeAttribute('src'),
    []
  )
  const [path, problem] = useTicket(hit)
  const [loaded, setState] = useState<'coming' | 'here' | 'sound-only' | 'failed'>('coming')
  const state = problem === '' ? loaded : 'failed'
  // A browser that lacks the video's codec plays its sound, and reports no error.
  const onSize = ({ currentTarget }: { currentTarget: HTMLVideoElement }): void =>
    setState(hit.mime.startsWith('video/') && currentTarget.videoWidth === 0 ? 'sound-only' : 'here')
  const events = { onError: () => setState('failed') }
  return (
    <div class={`stage ${state === 'sound-only' ? state : ''}`} aria-busy={state === 'coming'}>
      {state === 'coming' && reduced && <img class="reduced" src={reduced} alt="" />}
      {state === 'coming' && (
        <p class={reduced && 'to-original'}>
          <ActivityIndicator /> {w.loadingPreview}
        </p>
      )}
      {state === 'sound-only' && <p role="alert">{albumStrings.value.noVideo}</p>}
      {state === 'failed' && <p>{problem || w.previewFailed}</p>}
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

/** Shows the start of a file as plain text, never as markup. */
function Text({ hit }: { hit: PreviewedFile }) {
  const w = uiStrings.value
  const [text, setText] = useState<string>()
  const [problem, setProblem] = useState<ErrorText>('')
  useEffect(() => {
    const controller = new AbortController()
    const headers = { range: `bytes=0-${TEXT_BYTES - 1}` }
    setProblem('')
    if (hit.size === 0) setText('')
    else
      fetchContent({
        params: { cid: hit.cid },
        query: { preview: true },
        headers,
        signal: controller.signal
      }).then(
        bytes => setText(new TextDecoder().decode(bytes)),
        error => !controller.signal.aborted && setProblem(explainError(error))
      )
    return () => controller.abort()
  }, [hit.cid, hit.size])
  if (problem !== '') return <p class="trouble">{problem}</p>
  if (text === undefined)
    return (
      <p class="none">
        <ActivityIndicator /> {w.loadingPreview}
      </p>
    )
  return (
    <>
      {hit.size > TEXT_BYTES && <p>{w.textStart}</p>}
      {/* Unlike other text elements, a textarea scrolls by keyboard in every browser. */}
      <textarea
        readOnly
        aria-label={hit.name}
        rows={Math.min(MAX_LINES, text.split('\n').length + 1)}
        defaultValue={text}
      />
    </>
  )
}
