import { useState } from 'preact/hooks'
import { remoteFolderPath } from '../../base/hit-folders.ts'
import { isAdmin } from '../api/client.ts'
import { allDownloads, followFolder } from '../api/live.ts'
import { pathTo } from '../ui/routes.ts'
import { showErrorToast, showToast } from '../ui/toast.tsx'
import { uiStrings } from '../words/ui-strings.ts'
import { isTargetFollowed, rememberFollowedTarget } from './targets.ts'

interface FollowButtonProps {
  /** A link, or `PEERID/PATH`. */
  target: string
  name: string
  only?: string[] | undefined
  disabled?: boolean
  class?: string
}

export function FollowButton({ target, name, only, ...rest }: FollowButtonProps) {
  const w = uiStrings.value.follow
  const [isBusy, setBusy] = useState(false)
  if (!isAdmin.value) return null
  if (isTargetFollowed(target))
    return (
      <a class="mine following" href={pathTo('find')} aria-label={`${w.following}: ${name}`}>
        {w.following}
      </a>
    )
  const start = (): void => {
    const earlier = allDownloads.value.findLast(
      ({ place, state, missing }) =>
        state === 'done' && !missing && place && remoteFolderPath(place.peerId, place.path) === target
    )
    const hasDownloads =
      earlier !== undefined || allDownloads.value.some(({ path }) => path.split(/[/\\]/).includes(name))
    if (isBusy || (hasDownloads && !confirm(w.existingSure(name)))) return
    setBusy(true)
    followFolder(target, only, earlier?.path)
      .then(follow => {
        rememberFollowedTarget(target, follow)
        showToast(w.started(follow.name))
      }, showErrorToast)
      .finally(() => setBusy(false))
  }
  return (
    <button
      type="button"
      {...rest}
      title={w.help}
      aria-label={`${w.follow}: ${name}`}
      aria-disabled={isBusy}
      onClick={start}
    >
      {w.follow}
    </button>
  )
}
