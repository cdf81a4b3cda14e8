/**
 * The setting that lets a group connect over the Internet. The group's founder toggles it, and every other
 * member gives or refuses consent for their own node.
 */
import { useState } from 'preact/hooks'
import type { Group } from '../../node/api/group-shapes.ts'
import { isAdmin } from '../api/client.ts'
import { setGroupInternetAccess } from '../api/live.ts'
import { ErrorMessage } from '../ui/async-value.tsx'
import { useAction } from '../ui/attempt.ts'
import { Confirm } from '../ui/confirm.tsx'
import { ActivityIndicator } from '../ui/parts.tsx'
import { uiStrings } from '../words/ui-strings.ts'
import { DhtConsentPrompt } from './consent.tsx'

export function GroupInternetSettings({ group: { internet, isFounder } }: { group: Group }) {
  const w = uiStrings.value.internet
  const { problem, isBusy, run } = useAction()
  const [isEnding, setEnding] = useState(false)
  const state = internet?.state ?? 'off'
  const isOn = state === 'on'
  const change = (): void => (isFounder && isOn ? setEnding(true) : run(() => setGroupInternetAccess(!isOn)))
  const labels = isFounder ? [w.turnOn, w.turnOff] : [w.allow, w.withdraw]
  return (
    <section>
      <h2>{w.title}</h2>
      {internet?.state === 'asking' ? (
        <DhtConsentPrompt nodes={internet.rendezvous} />
      ) : (
        <>
          <p role="status">
            {state === 'off' ? w.off : isOn ? w.on : w.declined}{' '}
            {internet !== undefined || isFounder ? w.notice(internet?.rendezvous) : w.founderOnly}
          </p>
          {isAdmin.value && (internet !== undefined || isFounder) && (
            <div class="acts">
              <button type="button" aria-disabled={isBusy} onClick={change}>
                {labels[Number(isOn)]}
              </button>
              {isBusy && <ActivityIndicator />}
            </div>
          )}
          <ErrorMessage text={problem} />
        </>
      )}
      {isEnding && (
        <Confirm
          title={w.turnOffTitle}
          action={w.turnOff}
          run={() => setGroupInternetAccess(false)}
          onClose={() => setEnding(false)}
        >
          <p>{w.turnOffHelp}</p>
        </Confirm>
      )}
    </section>
  )
}
