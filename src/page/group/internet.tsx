/**
 * The setting that lets a group connect over the Internet. The group's founder toggles it, and every other
 * member gives or refuses consent for their own node.
 */
import { useId, useState } from 'preact/hooks'
import type { Group } from '../../node/api/group-shapes.ts'
import { isAdmin } from '../api/client.ts'
import { setGroupInternetAccess } from '../api/live.ts'
import { ErrorMessage } from '../ui/async-value.tsx'
import { useAction } from '../ui/attempt.ts'
import { Confirm } from '../ui/confirm.tsx'
import { Option, Switch } from '../ui/option.tsx'
import { ActivityIndicator } from '../ui/parts.tsx'
import { uiStrings } from '../words/ui-strings.ts'
import { DhtConsentPrompt } from './consent.tsx'

export function InternetOption({ group: { internet, isFounder } }: { group: Group }) {
  const { internet: w, details } = uiStrings.value
  const id = useId()
  const { problem, isBusy, run } = useAction()
  const [question, setQuestion] = useState<'on' | 'off'>()
  const [showsDetails, setShowsDetails] = useState(false)
  if (internet?.state === 'asking') return <DhtConsentPrompt nodes={internet.rendezvous} />

  const state = internet?.state ?? 'off'
  const isDecidable = internet !== undefined || isFounder
  const notice = w.notice(internet?.rendezvous)
  const change = (isOn: boolean): void =>
    isOn || isFounder ? setQuestion(isOn ? 'on' : 'off') : run(() => setGroupInternetAccess(false))

  const hint = (
    <>
      <span role="status">{w[state]}</span> {!isDecidable && w.founderOnly}{' '}
      <button
        type="button"
        class="link"
        aria-expanded={showsDetails}
        onClick={() => setShowsDetails(!showsDetails)}
      >
        {details}
      </button>{' '}
      {showsDetails && notice}
    </>
  )

  return (
    <Option label={w.title} field={id} hint={hint} below={<ErrorMessage text={problem} />}>
      {isBusy && <ActivityIndicator />}
      <Switch id={id} isOn={state === 'on'} disabled={!isAdmin.value || !isDecidable} onChange={change} />
      {question !== undefined && (
        <Confirm
          title={question === 'on' ? w.turnOnTitle : w.turnOffTitle}
          action={question === 'on' ? w.turnOn : w.turnOff}
          run={() => setGroupInternetAccess(question === 'on')}
          onClose={() => setQuestion(undefined)}
        >
          <p>{question === 'on' ? notice : w.turnOffHelp}</p>
        </Confirm>
      )}
    </Option>
  )
}
