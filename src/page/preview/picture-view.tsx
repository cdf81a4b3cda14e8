/**
 * Shows a picture, or its large thumbnail.
 */

import type { ComponentChild } from 'preact'
import { useCallback, useState } from 'preact/hooks'
import { canDecodeHeic, isHeic } from '../files/heic.ts'
import { type PreviewedFile, useTicket } from '../files/previewed-file.ts'
import { fetchThumbnail, useBlobUrl } from '../files/thumbnails.ts'
import { albumStrings } from '../files/words.ts'
import { useAsyncValue } from '../ui/async-value.tsx'
import { uiStrings } from '../words/ui-strings.ts'
import { PreviewProblem, PreviewWait } from './preview-state.tsx'

/** The maximum size of a picture that is fetched for a preview, in bytes. */
export const MAX_PICTURE_BYTES = 40e6

/**
 * Shows the large thumbnail, and the original on request.
 * @param fallback - the view of a file without a thumbnail
 */
export function ReducedPicture({ file, fallback }: { file: PreviewedFile; fallback: ComponentChild }) {
  const w = uiStrings.value
  const { place, target, version } = file
  const { value: thumbnail, problem } = useAsyncValue(
    signal => fetchThumbnail({ place, target, size: 'large' }, signal),
    [target, version]
  )
  const [wantsOriginal, setWantsOriginal] = useState(false)
  const url = useBlobUrl(thumbnail?.blob)
  const isMissing = thumbnail !== undefined && thumbnail.blob === undefined

  // After an error, another peer may still have the original.
  if (problem !== '' || thumbnail?.isUnsupported || (isMissing && (wantsOriginal || isHeic(file.mime))))
    return fallback
  if (wantsOriginal) return <Picture file={file} reduced={url} />

  return (
    <div class="stage" aria-busy={thumbnail === undefined}>
      {url !== undefined && <img src={url} alt={file.name} />}
      {isMissing && <p>{albumStrings.value.noThumbnail}</p>}
      {thumbnail === undefined ? (
        <PreviewWait file={file} class="" />
      ) : (
        <button type="button" class="to-original" onClick={() => setWantsOriginal(true)}>
          {albumStrings.value.original(w.f.bytes(file.size))}
        </button>
      )}
    </div>
  )
}

export function OriginalPicture({ file }: { file: PreviewedFile }) {
  if (isHeic(file.mime) && !canDecodeHeic())
    return <p class="none">{canDecodeHeic() === false && albumStrings.value.heic}</p>
  return file.size > MAX_PICTURE_BYTES ? (
    <p class="none">{uiStrings.value.tooLarge}</p>
  ) : (
    <Picture file={file} />
  )
}

/** @param reduced - the URL of a thumbnail to show until the picture has loaded */
function Picture({ file, reduced }: { file: PreviewedFile; reduced?: string | undefined }) {
  const w = uiStrings.value
  // Browsers continue to load an image after it has been removed from the page.
  const abortLoading = useCallback(
    (image: HTMLImageElement | null) => () => image?.removeAttribute('src'),
    []
  )
  const [url, problem] = useTicket(file)
  const [loaded, setState] = useState<'loading' | 'shown' | 'failed'>('loading')
  const state = problem === '' ? loaded : 'failed'

  return (
    <div class="stage" aria-busy={state === 'loading'}>
      {state === 'loading' && reduced && <img class="reduced" src={reduced} alt="" />}
      {state === 'loading' && <PreviewWait file={file} class={reduced ? 'to-original' : ''} />}
      {problem !== '' && <p>{problem}</p>}
      {loaded === 'failed' && (
        <PreviewProblem file={file} text={w.previewFailed} onRetry={() => setState('loading')} />
      )}
      {url !== undefined && state !== 'failed' && (
        <img
          ref={abortLoading}
          src={url}
          alt={file.name}
          onLoad={() => setState('shown')}
          onError={() => setState('failed')}
        />
      )}
    </div>
  )
}
