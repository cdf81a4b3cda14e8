/**
 * The welcome screen, which prompts for a name and then suggests three first actions.
 */

import type { ComponentChildren } from 'preact'
import { useEffect, useLayoutEffect, useRef } from 'preact/hooks'
import { callApi } from '../api/client.ts'
import { refreshState, status } from '../api/live.ts'
import { RestoreBackupButton } from '../group/restore.tsx'
import { openSendPicker, openSharePicker } from '../shares/picking.ts'
import { ErrorMessage } from '../ui/async-value.tsx'
import { useAction } from '../ui/attempt.ts'
import { ActivityIndicator, PeerAvatar, WavyBorder } from '../ui/parts.tsx'
import { navigate } from '../ui/routes.ts'
import { LANGUAGES, language, setLanguage, uiStrings } from '../words/ui-strings.ts'
import { firstRunStep } from './first-run.ts'

export function Welcome({ field }: { field: ComponentChildren }) {
  const w = uiStrings.value.welcome
  const isNamed = firstRunStep.value === 'offers'
  const heading = useRef<HTMLHeadingElement>(null)
  useLayoutEffect(() => {
    if (isNamed) heading.current?.focus()
  }, [isNamed])
  // The suggestions are shown only once.
  useEffect(
    () => () => {
      if (firstRunStep.peek() === 'offers') firstRunStep.value = 'over'
    },
    []
  )
  const suggestions = [
    [w.send, openSendPicker],
    [w.share, openSharePicker],
    [w.group, () => navigate('group')]
  ] as const
  return (
    <div class="first welcome">
      <section class="hero">
        <div class="say">
          <h1 ref={heading} tabIndex={-1}>
            <bdi>{isNamed ? w.hello(status.value?.nickname ?? '') : w.title}</bdi>
          </h1>
          {isNamed ? (
            <>
              <ul class="offers">
                {suggestions.map(([[title, help], start]) => (
                  <li key={title}>
                    <button type="button" onClick={start}>
                      <b>{title}</b> <span>{help}</span>
                    </button>
                  </li>
                ))}
              </ul>
              <p>{w.paste}</p>
              {field}
              <p>
                <button type="button" class="link" onClick={() => (firstRunStep.value = 'over')}>
                  {w.later}
                </button>
              </p>
            </>
          ) : (
            <Name />
          )}
          <div>
            {uiStrings.value.restore.title}{' '}
            <RestoreBackupButton
              class="link"
              asksName={!isNamed}
              onDone={() => (firstRunStep.value = 'over')}
            />
          </div>
        </div>
        <div class="islands">{status.value && <PeerAvatar seed={status.value.peerId} size={220} sea />}</div>
      </section>
      <WavyBorder from={195} to={175} deep={260} />
      <div class="shore" />
    </div>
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
    firstRunStep.value = 'offers'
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
          ([name, texts]) =>
            name !== language.value && (
              <button key={name} type="button" class="link" lang={name} onClick={() => setLanguage(name)}>
                {texts.language}
              </button>
            )
        )}
      </p>
    </>
  )
}
