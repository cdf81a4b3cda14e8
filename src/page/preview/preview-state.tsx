/**
 * What a preview shows while it loads, and when it has failed.
 */
import type { PreviewedFile } from '../files/previewed-file.ts'
import { isPeerLocation } from '../files/rows.ts'
import { albumStrings } from '../files/words.ts'
import type { ErrorText } from '../ui/attempt.ts'
import { ActivityIndicator } from '../ui/parts.tsx'
import { uiStrings } from '../words/ui-strings.ts'

/** @param bytes - how much of the file the preview needs */
export function PreviewWait({ file, bytes }: { file: PreviewedFile; bytes: number }) {
  const w = uiStrings.value
  return (
    <p class="none">
      <ActivityIndicator /> {w.loadingPreview}{' '}
      {isPeerLocation(file.place) && albumStrings.value.waitingFor(w.f.bytes(bytes))}
    </p>
  )
}

export function PreviewProblem({ text, onRetry }: { text: ErrorText; onRetry(): void }) {
  return (
    <p role="alert">
      <span class="trouble">{text}</span>{' '}
      <button type="button" class="link" onClick={onRetry}>
        {uiStrings.value.retry}
      </button>
    </p>
  )
}
