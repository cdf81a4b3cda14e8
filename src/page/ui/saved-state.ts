/**
 * Words the state of a saved file or folder, so that no two views disagree about it. Pure.
 */
import type { Follow, SavedFolder } from '../../node/api/api.ts'
import type { UiStrings } from '../words/en.ts'

export interface SavedFacts {
  /** Present if the folder is kept up to date. It takes precedence over the other facts. */
  follow?:
    | Pick<Follow, 'state' | 'obstacle' | 'conflicts' | 'pending' | 'author' | 'waiting' | 'unavailable'>
    | undefined
  state?: SavedFolder['state'] | undefined
  conflicts?: number | undefined
}

export interface SavedState {
  tone: 'good' | 'busy' | 'wait' | 'bad' | 'plain'
  text: string
}

export function savedStateOf(
  { follow, state = 'complete', conflicts = 0 }: SavedFacts,
  w: UiStrings
): SavedState {
  const count = follow?.conflicts.length ?? conflicts
  if (follow !== undefined && count === 0) return followStateOf(follow, w)

  const states: Record<SavedFolder['state'], SavedState> = {
    downloading: { tone: 'busy', text: w.saved.updating },
    missing: { tone: 'plain', text: w.saved.missing },
    unreadable: { tone: 'bad', text: w.saved.unreadable },
    conflict: { tone: 'bad', text: w.saved.conflicts(count) },
    incomplete: { tone: 'wait', text: w.saved.partial },
    outdated: { tone: 'wait', text: w.saved.outdated },
    partial: { tone: 'good', text: w.queue.done },
    complete: { tone: 'good', text: w.youHaveIt }
  }
  return states[count > 0 ? 'conflict' : state]
}

function followStateOf(follow: NonNullable<SavedFacts['follow']>, w: UiStrings): SavedState {
  const { state, obstacle, pending, author, waiting, unavailable } = follow
  if (state === 'needs-confirmation') return { tone: 'bad', text: w.saved.confirm }
  if (state === 'failed') return { tone: 'bad', text: w.saved.failed }
  if (state === 'paused') return { tone: 'plain', text: w.follow.paused }
  if (state === 'updating')
    return pending?.stalled
      ? { tone: 'wait', text: w.saved.waiting }
      : { tone: 'busy', text: w.saved.updating }

  if (obstacle === 'author-unreachable' && author.nickname)
    return { tone: 'wait', text: w.saved.waitingFor(author.nickname) }
  if (obstacle === 'not-shared' || obstacle === 'blocked' || obstacle === 'removed')
    return { tone: 'plain', text: w.saved.stopped }
  if (obstacle === 'unreadable' || waiting?.length || unavailable?.length)
    return { tone: 'wait', text: w.saved.partial }
  if (obstacle !== null || state === 'waiting') return { tone: 'wait', text: w.saved.waiting }

  return { tone: 'good', text: w.follow.following }
}
