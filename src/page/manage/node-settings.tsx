/**
 * Settings: what an administrator can change about the node, and the results of its checks.
 */
import { useState } from 'preact/hooks'
import type { SettingView } from '../../node/api/setting-shapes.ts'
import { callApi } from '../api/client.ts'
import { refreshState, status, wasNodeStopped } from '../api/live.ts'
import { PauseResumeAllButtons } from '../transfers/pause-resume-all.tsx'
import { ErrorMessage, useAsyncValue } from '../ui/async-value.tsx'
import { explainWarning, useErrorCapture } from '../ui/attempt.ts'
import { ActivityIndicator } from '../ui/parts.tsx'
import { pathTo } from '../ui/routes.ts'
import { showToast } from '../ui/toast.tsx'
import { uiStrings } from '../words/ui-strings.ts'
import { BlockedPeerList, LanTrustList } from './access.tsx'
import { StartAtLogin } from './login.tsx'
import { Setting } from './setting.tsx'

export function NodeSettingsView() {
  const w = uiStrings.value
  return (
    <div class="manage">
      <h1>{w.manage.title}</h1>
      <Values />
      <div>
        <Doctor />
        <LanTrustList />
        <BlockedPeerList />
        <Control />
      </div>
    </div>
  )
}

function Values() {
  const w = uiStrings.value
  const { value, problem, trackAction, reload } = useAsyncValue(signal =>
    callApi('GET /settings', { signal })
  )
  const [isRestarting, setRestarting] = useState(false)
  const save = async (name: string, newValue: SettingView['value']): Promise<void> => {
    await callApi('PUT /settings/:name', { params: { name }, body: { value: newValue } })
    await reload()
  }
  // The most common settings come first, and settings that the web interface does not know come last.
  const known = Object.keys(w.manage.settings)
  const rank = ({ name }: SettingView): number => (known.includes(name) ? known.indexOf(name) : known.length)
  const restart = async (): Promise<void> => {
    if (isRestarting) return
    setRestarting(true)
    await callApi('POST /restart').finally(() => setRestarting(false))
    await Promise.all([reload(), refreshState()])
    showToast(w.manage.restarted)
  }
  return (
    <section aria-label={w.manage.title}>
      {value?.settings
        .toSorted((a, b) => rank(a) - rank(b))
        .map(setting => (
          <Setting key={setting.name} setting={setting} onSave={newValue => save(setting.name, newValue)} />
        ))}
      <div class="restart" role="status">
        {value?.settings.some(({ needsRestart }) => needsRestart) && (
          <p>
            <span>{w.manage.restartHelp}</span>
            <button
              type="button"
              class="main"
              aria-disabled={isRestarting}
              onClick={() => trackAction(restart())}
            >
              {isRestarting ? w.manage.restarting : w.manage.restart}
            </button>
          </p>
        )}
        <ErrorMessage text={problem} />
      </div>
    </section>
  )
}

function Doctor() {
  const w = uiStrings.value
  const { value, problem, isLoading, trackAction, reload } = useAsyncValue(signal =>
    callApi('GET /doctor', { signal })
  )
  const problems = value?.checks.filter(({ ok }) => !ok).length ?? 0
  const resultOf = (name: string, ok: boolean): string | undefined =>
    name === 'reachable' && ok && status.value !== undefined
      ? w.reach[status.value.reach.by].replace(/\.$/, '')
      : w.manage.checkResults[name]?.[ok ? 0 : 1]
  return (
    <section>
      <h2>{w.manage.checks}</h2>
      <p role="status">
        {isLoading ? (
          <>
            <ActivityIndicator /> {w.manage.checking}
          </>
        ) : (
          value !== undefined && problem === '' && w.manage.problems(problems)
        )}
      </p>
      <ul class="checks">
        {value?.checks.map(({ name, ok, detail, reason }) => (
          <li key={`${name} ${detail}`}>
            <span role="img" class={ok ? '' : 'trouble'} aria-label={ok ? w.manage.ok : w.manage.problem}>
              {ok ? '✓' : '!'}
            </span>
            <p>
              <b class={ok ? '' : 'trouble'}>{w.manage.checkNames[name] ?? name}</b>{' '}
              {reason === 'internet-consent' ? (
                <a href={pathTo('group')}>{w.internet.question}</a>
              ) : (
                explainWarning({ message: detail, reason }, resultOf(name, ok))
              )}
            </p>
          </li>
        ))}
      </ul>
      <ErrorMessage text={problem} />
      <button type="button" onClick={() => trackAction(reload())}>
        {w.manage.checkAgain}
      </button>
    </section>
  )
}

function Control() {
  const w = uiStrings.value
  const [problem, attempt] = useErrorCapture()
  const leave = async (): Promise<void> => {
    await callApi('POST /leave')
    wasNodeStopped.value = true
    showToast(w.manage.stopping)
  }
  const stop = (): void => {
    if (confirm(w.manage.stopSure)) attempt(leave())
  }
  return (
    <section>
      <h2>{w.manage.control}</h2>
      <StartAtLogin />
      <div class="acts">
        <PauseResumeAllButtons />
        <button type="button" onClick={stop}>
          {w.manage.stop}
        </button>
      </div>
      <ErrorMessage text={problem} />
    </section>
  )
}
