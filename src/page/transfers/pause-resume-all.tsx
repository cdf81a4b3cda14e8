import { Pause, Play } from 'lucide'
import { downloads, isTransferring, pauseOrResumeAll } from '../api/live.ts'
import { Icon } from '../ui/icon.tsx'
import { showErrorToast } from '../ui/toast.tsx'
import { uiStrings } from '../words/ui-strings.ts'

/** Pauses or resumes every download. */
export function PauseResumeAllButtons() {
  const w = uiStrings.value
  const applies = {
    pause: downloads.value.some(isTransferring),
    resume: downloads.value.some(({ state }) => state === 'paused')
  }
  const verbs = (['pause', 'resume'] as const).filter(verb => applies[verb])

  return (
    <span class="acts">
      {verbs.map(verb => (
        <button
          // A button that turns into its opposite keeps the focus.
          key={verbs.indexOf(verb)}
          type="button"
          onClick={() => void pauseOrResumeAll(verb).catch(showErrorToast)}
        >
          <Icon of={verb === 'pause' ? Pause : Play} />
          {w.all[verb]}
        </button>
      ))}
    </span>
  )
}
