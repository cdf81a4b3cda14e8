import { downloads, isTransferring, pauseOrResumeAll } from '../api/live.ts'
import { showErrorToast } from '../ui/toast.tsx'
import { uiStrings } from '../words/ui-strings.ts'

/** Pauses or resumes every download. */
export function PauseResumeAllButtons() {
  const w = uiStrings.value
  const applies = {
    pause: downloads.value.some(isTransferring),
    resume: downloads.value.some(({ state }) => state === 'paused')
  }
  return (
    <span class="acts">
      {(['pause', 'resume'] as const).map(verb => (
        <button
          key={verb}
          type="button"
          aria-disabled={!applies[verb]}
          onClick={() => applies[verb] && void pauseOrResumeAll(verb).catch(showErrorToast)}
        >
          {w.all[verb]}
        </button>
      ))}
    </span>
  )
}
