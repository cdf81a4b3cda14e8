/**
 * Controls for choosing the audience of a share.
 */
import { useEffect, useState } from 'preact/hooks'
import type { Audience } from '../../node/api/api.ts'
import { isAdmin } from '../api/client.ts'
import { devices, peerNameOf, peers, status } from '../api/live.ts'
import { useErrorCapture } from '../ui/attempt.ts'
import { Dialog } from '../ui/parts.tsx'
import { uiStrings } from '../words/ui-strings.ts'

/** The maximum number of peers listed as possible audiences. */
const MAX_PEERS = 50

/** @param current - a peer to include even if it is not connected */
export function audienceChoices(current?: string): Array<{ value: string; label: string }> {
  const w = uiStrings.value
  const all = { value: 'all', label: audienceLabel('all') }
  if (!isAdmin.value) return [all]
  const ids = new Set([
    ...(current === undefined ? [] : [current]),
    ...[...peers.value, ...devices.value].map(({ peerId }) => peerId)
  ])
  const names = [...ids].map(peerNameOf)
  const people = [...ids].slice(0, MAX_PEERS).map(value => {
    const name = peerNameOf(value)
    const isUnique = names.indexOf(name) === names.lastIndexOf(name)
    return { value, label: w.onlyFor(isUnique ? name : `${name}~${value.slice(-4)}`) }
  })
  return [all, { value: 'lan', label: audienceLabel('lan') }, ...people]
}

export function audienceLabel(to: Audience): string {
  const w = uiStrings.value
  const group = status.value?.group
  if (group && typeof to === 'string')
    return to === 'all' ? w.audience.group(group.name) : w.audience.groupLan
  return typeof to === 'string' ? w.audience[to] : w.onlyFor(w.f.list(to.map(peerNameOf)))
}

export function parseAudience(value: string): Audience {
  return value === 'all' || value === 'lan' ? value : [value]
}

interface AudienceDialogProps {
  /** The name of the item to be shared. */
  name: string
  holdsHome?: boolean
  onShare(to: Audience): Promise<void>
  /** Sends the item to one recipient with a transfer code, instead of sharing it. */
  onSend?: (() => void) | undefined
  onClose(): void
}

/** A dialog for choosing a share's audience. No audience is preselected, so that a hasty click or Enter publishes nothing. */
export function AudienceDialog({ name, holdsHome = false, onShare, onSend, onClose }: AudienceDialogProps) {
  const w = uiStrings.value
  const [chosen, setChosen] = useState<string>()
  const [isConfirmed, setConfirmed] = useState(!holdsHome)
  const [problem, attempt] = useErrorCapture()
  const network = status.value?.group?.id
  const [initialNetwork] = useState(network)
  // Close the dialog if the network changes, because "Everyone" would then mean different people.
  useEffect(() => {
    if (network !== initialNetwork) onClose()
  }, [network])
  return (
    <Dialog title={w.ask.title(name)} onClose={onClose}>
      <h2>
        <bdi>{w.ask.title(name)}</bdi>
      </h2>
      <p>{isAdmin.value ? w.ask.help : w.ask.userHelp}</p>
      <div class="choices" role="radiogroup" aria-label={w.seenBy}>
        {audienceChoices().map(({ value, label }) => (
          <label key={value} class="choice">
            <input
              type="radio"
              name="audience"
              checked={chosen === value}
              onChange={() => setChosen(value)}
            />
            <span>
              <bdi>{label}</bdi>
              {(value === 'all' || value === 'lan') && (
                <small>{(network === undefined ? w.ask : w.ask.inGroup)[value]}</small>
              )}
            </span>
          </label>
        ))}
      </div>
      {holdsHome && (
        <label class="choice trouble">
          <input type="checkbox" checked={isConfirmed} onChange={() => setConfirmed(!isConfirmed)} />
          {w.ask.home}
        </label>
      )}
      {problem !== '' && (
        <p class="trouble" role="alert">
          {problem}
        </p>
      )}
      <p class="acts">
        <button
          type="button"
          class="main"
          disabled={chosen === undefined || !isConfirmed}
          onClick={() => chosen !== undefined && attempt(onShare(parseAudience(chosen)))}
        >
          {w.ask.share}
        </button>
        {onSend !== undefined && (
          <button type="button" onClick={onSend}>
            {w.ask.send}
          </button>
        )}
        <button type="button" onClick={onClose}>
          {w.cancel}
        </button>
      </p>
    </Dialog>
  )
}
