import { useState } from 'preact/hooks'
import type { Problem } from '../../base/reasons.ts'
import { isAdmin } from '../api/client.ts'
import { groupSubfolders } from '../api/folders.ts'
import { connectionState, savedSearchMatches, shares, status, wasNodeStopped } from '../api/live.ts'
import { SearchLink } from '../find/search-field.tsx'
import { DhtConsentPrompt } from '../group/consent.tsx'
import { IncomingOfferPrompts } from '../group/offers.tsx'
import { explainWarning } from '../ui/attempt.ts'
import { TONE_ICONS } from '../ui/chip.tsx'
import { lazy } from '../ui/lazy.tsx'
import { currentRoute, pathTo } from '../ui/routes.ts'
import { Notice } from '../ui/view.tsx'
import { uiStrings } from '../words/ui-strings.ts'

const StrangerNotices = lazy(async () => (await import('./strangers.tsx')).StrangerNotices)
/** The warnings that `StrangerNotices` shows with their action. */
const OF_STRANGERS: ReadonlyArray<Problem['reason']> = [
  'strangers-on-lan',
  'strangers-on-internet',
  'refused-by-named-peer'
]

/** Shows the notices that appear above every view. */
export function Notices() {
  const w = uiStrings.value
  const [dismissed, setDismissed] = useState<readonly string[]>([])
  const internet = status.value?.group?.isRemoved ? undefined : status.value?.group?.internet
  const { strangers = [], refusals = [] } = status.value?.boundary ?? {}

  const sharesWithError = (reason: string) =>
    shares.value.filter(({ errors }) => errors.some(error => error.reason === reason))
  const missingFolders = ({ reason }: Problem): string[] =>
    reason === 'path-missing' ? sharesWithError(reason).map(({ name }) => name) : []
  const isNeeded = ({ message, reason }: Problem): boolean => {
    if (OF_STRANGERS.includes(reason)) return false
    if (reason === 'not-in-backup')
      return sharesWithError(reason).length > 0 || shares.value.some(({ moreErrors }) => moreErrors > 0)

    // The home view has its own prompt for a missing group folder.
    if (reason === 'path-missing') {
      const missing = sharesWithError(reason)
      return (
        !missing.some(({ path }) => message.startsWith(path)) ||
        missing.some(({ path }) => !groupSubfolders.value.has(path))
      )
    }

    // Each followed folder shows its own problem, and the prompt below asks for Internet consent.
    return reason !== 'follow-needs-attention' && reason !== 'files-withheld' && reason !== 'internet-consent'
  }

  const warnings =
    status.value?.warningDetails.filter(each => isNeeded(each) && !dismissed.includes(each.message)) ?? []

  return (
    <div class={connectionState.value === 'gone' ? 'notices gone' : 'notices'} role="alert">
      {connectionState.value === 'gone' && (
        <Notice tone="bad" class="verbatim">
          <b>{wasNodeStopped.value ? w.stopped : w.gone}</b> {w.goneHelp}
        </Notice>
      )}
      {internet?.state === 'asking' && isAdmin.value && currentRoute.value !== 'group' && (
        <DhtConsentPrompt nodes={internet.rendezvous} />
      )}
      {isAdmin.value && <IncomingOfferPrompts />}
      {strangers.length + refusals.length > 0 && <StrangerNotices />}
      {warnings.map(warning => (
        <Notice
          key={warning.message}
          icon={TONE_ICONS.bad}
          class={warning.message.startsWith('/') ? 'verbatim' : ''}
          actions={
            <>
              {missingFolders(warning).length > 0 && currentRoute.value !== 'myShares' && (
                <a class="button" href={pathTo('myShares')}>
                  {w.myShares}
                </a>
              )}
              <button type="button" onClick={() => setDismissed([...dismissed, warning.message])}>
                {w.close}
              </button>
            </>
          }
        >
          <p>
            {missingFolders(warning).length > 0 ? (
              <bdi>{w.moved.named(w.items(missingFolders(warning)))}</bdi>
            ) : (
              explainWarning(warning)
            )}
          </p>
        </Notice>
      ))}
      {[...new Map(savedSearchMatches.value.map(each => [each.id, each])).values()].map(
        ({ id, text, match }) => (
          <Notice
            key={id}
            tone="good"
            actions={
              <button type="button" onClick={() => dismissMatch(id)}>
                {w.close}
              </button>
            }
          >
            <b>
              <bdi>{w.appeared(match.name)}</bdi>
            </b>{' '}
            <SearchLink text={text}>
              <bdi>{w.showMatches(text)}</bdi>
            </SearchLink>
          </Notice>
        )
      )}
    </div>
  )
}

function dismissMatch(id: string): void {
  savedSearchMatches.value = savedSearchMatches.value.filter(each => each.id !== id)
}
