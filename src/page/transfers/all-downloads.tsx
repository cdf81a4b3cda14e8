import { ask } from '../api/client.ts'
import { downloads, isMoving, tell } from '../api/live.ts'
import { report } from '../ui/toast.tsx'
import { words } from '../words/words.ts'

/** Pauses or resumes every download. */
export function AllDownloads() {
  const w = words.value
  const applies = {
    pause: downloads.value.some(isMoving),
    resume: downloads.value.some(({ state }) => state === 'paused')
  }
  const act = async (verb: 'pause' | 'resume'): Promise<void> => {
    for (const download of (await ask(`POST /downloads/${verb}`)).downloads) tell(download)
  }
  return (
    <span class="acts">
      {(['pause', 'resume'] as const).map(verb => (
        <button
          key={verb}
          type="button"
          aria-disabled={!applies[verb]}
          onClick={() => applies[verb] && void act(verb).catch(report)}
        >
          {w.all[verb]}
        </button>
      ))}
    </span>
  )
}
