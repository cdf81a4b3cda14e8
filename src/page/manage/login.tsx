/**
 * The switch that starts the node at login.
 */
import { useId } from 'preact/hooks'
import { callApi } from '../api/client.ts'
import { ErrorMessage, useAsyncValue } from '../ui/async-value.tsx'
import { words } from '../words/words.ts'

export function StartAtLogin() {
  const w = words.value
  const id = useId()
  const { value, problem, attempt, reload } = useAsyncValue(signal => callApi('GET /service', { signal }))
  const set = (on: boolean): void => attempt(callApi('PUT /service', { body: { on } }).finally(reload))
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
