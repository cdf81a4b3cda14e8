/**
 * Chooses the preview of a file, which may be stored on another peer.
 */

import { mayHaveThumbnail } from '../../base/covers.ts'
import { type DecodedText, decodeText } from '../../base/decode-text.ts'
import { extensionOf, typeByName, typeBySignature } from '../../base/file-types.ts'
import { isAudio } from '../../base/hit-folders.ts'
import { hasOfficeExtension } from '../../base/office-extensions.ts'
import { PREVIEW_BYTES, type PreviewedFile, pdfUrl, readPreview, useTicket } from '../files/previewed-file.ts'
import { albumStrings } from '../files/words.ts'
import { useAsyncValue } from '../ui/async-value.tsx'
import { previewKindOf } from '../ui/kinds.ts'
import { lazy } from '../ui/lazy.tsx'
import { uiStrings } from '../words/ui-strings.ts'
import { MAX_PICTURE_BYTES, OriginalPicture, ReducedPicture } from './picture-view.tsx'
import { PreviewProblem, PreviewWait } from './preview-state.tsx'

const Reader = lazy(async () => (await import('../reader/reader.tsx')).Reader)
const DocumentView = lazy(async () => (await import('./document-view.tsx')).DocumentView)
const Video = lazy(async () => (await import('../video/video.tsx')).Video)

/**
 * Larger pictures and tracks are not read until the user asks. Smaller pictures keep their animation and
 * transparency.
 */
const SMALL_BYTES = 250_000
const MAX_NOTEBOOK_BYTES = 16 * PREVIEW_BYTES
const PDF = 'application/pdf'

interface Props {
  file: PreviewedFile
  /** Hands an audio file to the player. */
  onPlay(): void
}

export function FileView(props: Props) {
  const file = { ...props.file, mime: typeByName(props.file) }
  if (hasOfficeExtension(file.name) && file.size > 0) return <DocumentView file={file} />

  const byContent = <ViewByContent {...props} file={file} />
  if (file.size <= SMALL_BYTES) return byContent
  if (isAudio(file)) return <PlayButton onClick={props.onPlay} />

  const isReduced = mayHaveThumbnail(file) && file.size <= MAX_PICTURE_BYTES
  return isReduced ? <ReducedPicture file={file} fallback={byContent} /> : byContent
}

/**
 * A PDF or a video is recognised by its name until its first bytes arrive, which can take long on a slow
 * line.
 */
function ViewByContent({ file, onPlay }: Props) {
  const w = uiStrings.value
  const {
    value: content,
    problem,
    isLoading,
    trackAction,
    reload
  } = useAsyncValue(signal => identify(file, signal), [file.target, file.version, file.size])
  if (content?.decoded !== undefined)
    return <Reader file={file} bytes={content.bytes} decoded={content.decoded} isCut={content.isCut} />

  const mime = content?.mime ?? file.mime
  const view = previewKindOf(mime)
  if (view === 'player' && !isAudio(file)) return <Video file={file} />
  if (problem !== '' && !isLoading)
    return <PreviewProblem file={file} text={problem} onRetry={() => trackAction(reload())} />
  if (mime === PDF) return <PdfLink file={file} />
  if (view === 'player') return <PlayButton onClick={onPlay} />

  if (content === undefined) return <PreviewWait file={file} />
  // A Word template has the same extension as a Graphviz source, which is text.
  if (extensionOf(file.name) === 'dot') return <DocumentView file={file} />
  return view === 'picture' ? <OriginalPicture file={{ ...file, mime }} /> : <p class="none">{w.noPreview}</p>
}

async function identify(
  file: PreviewedFile,
  signal: AbortSignal
): Promise<{
  mime: string | undefined
  bytes: Uint8Array
  decoded: DecodedText | undefined
  isCut: boolean
}> {
  // Only a whole notebook can be parsed, and its pictures make it large.
  const isNotebook = extensionOf(file.name) === 'ipynb' && file.size <= MAX_NOTEBOOK_BYTES
  const maxBytes = isNotebook ? MAX_NOTEBOOK_BYTES : PREVIEW_BYTES
  const bytes = await readPreview(file, signal, 'start', maxBytes)
  const mime = typeBySignature(bytes)
  // The file may have grown since it was listed.
  const isCut = bytes.length === maxBytes && file.size !== maxBytes
  return { mime, bytes, decoded: mime === PDF ? undefined : await decodeText(bytes, isCut), isCut }
}

function PlayButton({ onClick }: { onClick(): void }) {
  return (
    <button type="button" class="stage" onClick={onClick}>
      {uiStrings.value.playNow}
    </button>
  )
}

/** Opens a PDF through a link, because browsers block a tab that a script opens after a delay. */
function PdfLink({ file }: { file: PreviewedFile }) {
  const [url, problem] = useTicket(file)
  if (problem !== '') return <p class="trouble">{problem}</p>
  return (
    <p class="stage">
      <a class="button" href={url && pdfUrl(url, file)} target="_blank" rel="noopener noreferrer">
        {albumStrings.value.openPdf}
      </a>
    </p>
  )
}
