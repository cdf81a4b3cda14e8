import { signal } from '@preact/signals'
import { useState } from 'preact/hooks'
import { remoteFolderPath } from '../../base/hit-folders.ts'
import type { Follow } from '../../node/api/api.ts'
import { isAdmin } from '../api/client.ts'
import { allDownloads, followFolder, follows } from '../api/live.ts'
import { ask } from '../ui/ask.tsx'
import { pathTo } from '../ui/routes.ts'
import { SavedChip } from '../ui/saved-chip.tsx'
import { savedStateOf } from '../ui/saved-state.ts'
import { showErrorToast, showToast } from '../ui/toast.tsx'
import { uiStrings } from '../words/ui-strings.ts'

/**
 * The ids of the follows that this browser tab has added, by target. Rows that were listed earlier lack them.
 */
const added = signal<ReadonlyMap<string, string>>(new Map())

/** Returns a target's follow, if it still exists. @param followed - the id that the node has reported */
export function followOf(target: string, followed: string | undefined): Follow | undefined {
  return follows.value.find(({ id }) => id === followed || id === added.value.get(target))
}

/** The state of a followed folder, which links to its row in Transfers. */
export function FollowLink({ follow, name }: { follow: Follow; name: string }) {
  const { text } = savedStateOf({ follow }, uiStrings.value)
  return (
    <a class="chip-link" href={pathTo('transfers')} title={text} aria-label={`${text}: ${name}`}>
      <SavedChip follow={follow} />
    </a>
  )
}

interface FollowButtonProps {
  /** A link, or `PEERID/PATH`. */
  target: string
  name: string
  followed?: string | undefined
  only?: string[] | undefined
}

export function FollowButton({ target, name, followed, only }: FollowButtonProps) {
  const w = uiStrings.value.follow
  const [isBusy, setBusy] = useState(false)
  if (!isAdmin.value) return null

  const existing = followOf(target, followed)
  const stateLink = existing && <FollowLink follow={existing} name={name} />
  const canResume = existing?.obstacle === 'other-network' && existing.groupFolder === undefined
  if (existing !== undefined && !canResume) return stateLink

  const start = async (): Promise<void> => {
    const earlier = allDownloads.value.findLast(
      ({ place, state, missing }) =>
        state === 'done' && !missing && place && remoteFolderPath(place.peerId, place.path) === target
    )
    const hasDownloads =
      earlier !== undefined || allDownloads.value.some(({ path }) => path.split(/[/\\]/).includes(name))
    if (isBusy || (hasDownloads && !canResume && !(await ask(w.existingSure(name), w.follow)))) return
    setBusy(true)
    await followFolder(target, existing ? existing.only : only, (existing ?? earlier)?.path)
      .then(follow => {
        added.value = new Map(added.value).set(target, follow.id)
        showToast(w.started(follow.name))
      }, showErrorToast)
      .finally(() => setBusy(false))
  }

  const action = canResume ? w.resume : w.follow
  return (
    <>
      {stateLink}
      <button
        type="button"
        title={w.help}
        aria-label={`${action}: ${name}`}
        aria-disabled={isBusy}
        onClick={() => void start()}
      >
        {action}
      </button>
    </>
  )
}
