/**
 * The switch that starts the node at login.
 */
import { useId } from 'preact/hooks'
import { callApi } from '../api/client.ts'
import { ErrorMessage, useAsyncValue } from '../ui/async-value.tsx'
import { uiStrings } from '../words/ui-strings.ts'

export function StartAtLogin() {
  const w = uiStrings.value
  const id = useId()
  const { value, problem, trackAction, reload } = useAsyncValue(signal => callApi('GET /service', { signal }))
  const set = (on: boolean): void => trackAction(callApi('PUT /service', { body: { on } }).finally(reload))
  return (
    <>
      {value?.available && (
        <p>
          <label>
            <input
              type="checkbox"
              checked={value.on}
              aria-describedby={id}
              onChange={({ currentTarget }) => set(currentTarget.checked)}
            />{' '}
            {w.manage.atLogin}
          </label>{' '}
          <small id={id}>{w.manage.atLoginHelp}</small>
        </p>
      )}
      <ErrorMessage text={problem} />
    </>
  )
}
