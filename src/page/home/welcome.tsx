/**
 * The welcome at the top of Home, which asks for the user's name.
 */

import { useLayoutEffect, useRef } from 'preact/hooks'
import { callApi } from '../api/client.ts'
import { firstRunStep } from '../api/first-run.ts'
import { refreshState, status } from '../api/live.ts'
import { RestoreBackupButton } from '../group/restore.tsx'
import { ErrorMessage } from '../ui/async-value.tsx'
import { useAction } from '../ui/attempt.ts'
import { ActivityIndicator } from '../ui/parts.tsx'
import { LANGUAGES, language, setLanguage, uiStrings } from '../words/ui-strings.ts'

export function Welcome() {
  const w = uiStrings.value
  return (
    <section class="welcome">
      <h1>{w.welcome.title}</h1>
      <Name />
      <div>
        {w.restore.title}{' '}
        <RestoreBackupButton class="link" asksName onDone={() => (firstRunStep.value = 'over')} />
      </div>
    </section>
  )
}

function Name() {
  const { welcome: w, group } = uiStrings.value
  const { problem, isBusy, run } = useAction()
  const input = useRef<HTMLInputElement>(null)
  useLayoutEffect(() => input.current?.focus(), [])

  const save = async (): Promise<void> => {
    const value = input.current?.value.trim() || (status.value?.nickname ?? '')
    const { needsRestart } = await callApi('PUT /settings/:name', {
      params: { name: 'name' },
      body: { value }
    })
    if (needsRestart) await callApi('POST /restart')

    await refreshState()
    firstRunStep.value = 'over'
  }

  return (
    <>
      <form
        class="one-line"
        onSubmit={event => {
          event.preventDefault()
          run(save)
        }}
      >
        <label>
          <b>{w.name}</b>
          <input
            ref={input}
            maxLength={64}
            autocomplete="given-name"
            placeholder={status.value?.nickname}
            aria-describedby="name-help"
          />
        </label>
        <button type="submit" class="main" aria-disabled={isBusy}>
          {group.check}
        </button>
      </form>
      <p id="name-help">
        {isBusy && <ActivityIndicator />} {w.nameHelp}
      </p>
      <ErrorMessage text={problem} />
      <p class="acts">
        {Object.entries(LANGUAGES).map(
          ([name, label]) =>
            name !== language.value && (
              <button key={name} type="button" class="link" lang={name} onClick={() => setLanguage(name)}>
                {label}
              </button>
            )
        )}
      </p>
    </>
  )
}
