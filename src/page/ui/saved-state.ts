/**
 * Derives the state of a saved file or folder, so that no two views disagree about it. Pure.
 */
import type { Follow } from '../../node/api/api.ts'
import type { UiStrings } from '../words/en.ts'

export interface SavedFacts {
  /** Present if the folder is kept up to date. It takes precedence over the other facts. */
  follow?:
    | Pick<Follow, 'state' | 'obstacle' | 'conflicts' | 'pending' | 'author' | 'waiting' | 'unavailable'>
    | undefined
  /** The number of conflicts that the last manual update left. */
  conflicts?: number | undefined
  /** Whether the owner has a newer version. */
  hasUpdate?: boolean | undefined
  /** Whether it is no longer where it was saved. */
  isMissing?: boolean | undefined
  /** Whether its download had to leave out files, or some were deleted since. */
  isIncomplete?: boolean | undefined
  /** Whether it is a single file, or only the chosen part of a folder. */
  isPart?: boolean | undefined
}

export interface SavedState {
  tone: 'good' | 'busy' | 'wait' | 'bad' | 'plain'
  text: string
}

export function savedStateOf(facts: SavedFacts, w: UiStrings): SavedState {
  const { follow, conflicts = 0, isMissing } = facts
  if (isMissing && follow === undefined) return { tone: 'plain', text: w.saved.missing }

  const count = follow?.conflicts.length ?? conflicts
  if (count > 0) return { tone: 'bad', text: w.saved.conflicts(count) }

  return follow === undefined ? downloadStateOf(facts, w) : followStateOf(follow, w)
}

function downloadStateOf({ isIncomplete, isPart, hasUpdate }: SavedFacts, w: UiStrings): SavedState {
  if (isIncomplete) return { tone: 'wait', text: w.saved.partial }
  if (isPart) return { tone: 'good', text: w.queue.done }

  return hasUpdate ? { tone: 'wait', text: w.saved.outdated } : { tone: 'good', text: w.youHaveIt }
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
