/**
 * Shows the text that the node extracts from an office document.
 */

import { useMemo } from 'preact/hooks'
import type { TextPreview } from '../../node/api/text-preview.ts'
import { fetchApi } from '../api/client.ts'
import type { PreviewedFile } from '../files/previewed-file.ts'
import { viewerStrings } from '../files/viewer-words.ts'
import { documentMarkup, foundPartOf } from '../reader/document-markup.ts'
import { inParts } from '../reader/markup.ts'
import { useNextMatch } from '../reader/next-match.tsx'
import { Parts } from '../reader/reader.tsx'
import { useAsyncValue } from '../ui/async-value.tsx'
import { PreviewProblem, PreviewWait } from './preview-state.tsx'

export function DocumentView({ file }: { file: PreviewedFile }) {
  const { value, problem, isLoading, trackAction, reload } = useAsyncValue(
    signal => fetchText(file, signal),
    [file.target, file.version]
  )
  if (problem !== '' && !isLoading)
    return <PreviewProblem file={file} text={problem} onRetry={() => trackAction(reload())} />
  if (value === undefined) return <PreviewWait file={file} />
  if (value.problem === undefined || value.problem === 'cut')
    return <DocumentText file={file} preview={value} />

  return (
    <p class="none" role="status">
      {viewerStrings.value.unread[value.problem]}
    </p>
  )
}

function DocumentText({ file, preview }: { file: PreviewedFile; preview: TextPreview }) {
  const w = viewerStrings.value
  const { passage, steps, button } = useNextMatch(file)
  const { parts, foundPart } = useMemo(() => {
    const all = [...inParts(documentMarkup(preview.sections, passage, w.slide))]
    return { parts: all.values(), foundPart: foundPartOf(all) }
  }, [preview, steps])

  return (
    <div class="reader">
      <p class="acts">
        <span>{w.textOnly}</span>
        {preview.problem === 'cut' && <strong>{w.unread.cut}</strong>}
        {button}
      </p>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: a keyboard scrolls only a focused element. */}
      <section class="as-document" aria-label={file.name} tabIndex={0}>
        <Parts key={steps} parts={parts} file={file} foundPart={foundPart} />
      </section>
    </div>
  )
}

async function fetchText({ target }: PreviewedFile, signal: AbortSignal): Promise<TextPreview> {
  const response = await fetchApi('GET /content/:cid', {
    params: { cid: target },
    query: { text: true },
    signal
  })
  return await response.json()
}
