/**
 * The switch that starts the node at login.
 */
import { useId } from 'preact/hooks'
import { callApi } from '../api/client.ts'
import { ErrorMessage, useAsyncValue } from '../ui/async-value.tsx'
import { Option, Switch } from '../ui/option.tsx'
import { uiStrings } from '../words/ui-strings.ts'

export function StartAtLogin() {
  const w = uiStrings.value
  const id = useId()
  const { value, problem, trackAction, reload } = useAsyncValue(signal => callApi('GET /service', { signal }))
  const set = (on: boolean): void => trackAction(callApi('PUT /service', { body: { on } }).finally(reload))
  return (
    <>
      {value?.available && (
        <Option label={w.manage.atLogin} hint={w.manage.atLoginHelp} field={id}>
          <Switch id={id} isOn={value.on} onChange={set} />
        </Option>
      )}
      <ErrorMessage text={problem} />
    </>
  )
}
