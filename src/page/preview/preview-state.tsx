/**
 * What a preview shows while it loads, and when it has failed.
 */
import { useEffect, useRef } from 'preact/hooks'
import { peerNameOf } from '../api/live.ts'
import type { PreviewedFile } from '../files/previewed-file.ts'
import { isSourceOffline } from '../player/outages.ts'
import type { ErrorText } from '../ui/attempt.ts'
import { ActivityIndicator } from '../ui/parts.tsx'
import { uiStrings } from '../words/ui-strings.ts'

export function PreviewWait({ file, class: className = 'none' }: { file: PreviewedFile; class?: string }) {
  const w = uiStrings.value
  return (
    <p class={className} role="status">
      <ActivityIndicator />{' '}
      <bdi>{isSourceOffline(file) ? w.player.waitingFor(peerNameOf(file.place)) : w.loadingPreview}</bdi>
    </p>
  )
}

interface ProblemProps {
  file: PreviewedFile
  text: ErrorText
  onRetry(): void
}

/** While the file's owner is offline, waits for the owner instead of showing the problem. */
export function PreviewProblem({ file, text, onRetry }: ProblemProps) {
  const isWaiting = isSourceOffline(file)
  const hasWaited = useRef(false)
  useEffect(() => {
    if (hasWaited.current && !isWaiting) onRetry()
    hasWaited.current = isWaiting
  }, [isWaiting])

  return (
    <p role="alert">
      {isWaiting ? (
        <bdi>{uiStrings.value.player.waitingFor(peerNameOf(file.place))}</bdi>
      ) : (
        <span class="trouble">{text}</span>
      )}{' '}
      <button type="button" class="link" onClick={onRetry}>
        {uiStrings.value.retry}
      </button>
    </p>
  )
}
