/**
 * Settings: the node's settings and checks for an administrator, and the browser's for everyone.
 */
import { useState } from 'preact/hooks'
import type { SettingView } from '../../node/api/setting-shapes.ts'
import { Accounts } from '../accounts.tsx'
import { callApi, isAdmin } from '../api/client.ts'
import { hasSeveralNodes } from '../api/group-nodes.ts'
import { refreshState, status, wasNodeStopped } from '../api/live.ts'
import { PauseResumeAllButtons } from '../transfers/pause-resume-all.tsx'
import { ifAgreed } from '../ui/ask.tsx'
import { ErrorMessage, useAsyncValue } from '../ui/async-value.tsx'
import { type ErrorText, explainError, explainWarning, useErrorCapture } from '../ui/attempt.ts'
import { GroupChip } from '../ui/current-group.tsx'
import { UntranslatedMessage } from '../ui/message-parts.tsx'
import { ActivityIndicator } from '../ui/parts.tsx'
import { pathTo } from '../ui/routes.ts'
import { showToast } from '../ui/toast.tsx'
import { uiStrings } from '../words/ui-strings.ts'
import { BlockedPeerList, LanTrustList } from './access.tsx'
import { StartAtLogin } from './login.tsx'
import { About, Preferences } from './preferences.tsx'
import { Setting, saveSetting, textOf } from './setting.tsx'

/** The settings that are shown at once. The others are folded. */
const COMMON = ['name', 'downloads', 'upload-rate', 'download-rate']

export function NodeSettingsView() {
  const w = uiStrings.value
  return (
    <div class="manage">
      <h1>{w.manage.title}</h1>
      {hasSeveralNodes.value && (
        <p class="scope">
          <GroupChip /> {w.groups.settings}
        </p>
      )}
      {isAdmin.value && <Values />}
      <div>
        {isAdmin.value && <Doctor />}
        <Preferences />
        <section>
          {isAdmin.value && (
            <details>
              <summary>{w.manage.access}</summary>
              <LanTrustList />
              <BlockedPeerList />
              <Accounts />
            </details>
          )}
          {isAdmin.value && <Control />}
          <About />
        </section>
      </div>
    </div>
  )
}

function Values() {
  const w = uiStrings.value
  const { value, problem, trackAction, reload } = useAsyncValue(signal =>
    callApi('GET /settings', { signal })
  )
  const [drafts, setDrafts] = useState<Readonly<Record<string, string>>>({})
  const [problems, setProblems] = useState<Readonly<Record<string, ErrorText>>>({})
  const [state, setState] = useState<'editing' | 'saved' | 'restarting'>('editing')

  // Settings that the web interface does not know come last.
  const known = Object.keys(w.manage.settings)
  const rank = ({ name }: SettingView): number => (known.includes(name) ? known.indexOf(name) : known.length)
  const all = value?.settings.toSorted((a, b) => rank(a) - rank(b)) ?? []
  const changed = all.filter(setting => (drafts[setting.name] ?? textOf(setting)) !== textOf(setting))
  const { common = [], advanced = [] } = Object.groupBy(all, ({ name }) =>
    COMMON.includes(name) ? 'common' : 'advanced'
  )

  const save = async (): Promise<void> => {
    const failed: Record<string, ErrorText> = {}
    for (const setting of changed)
      await saveSetting(setting, drafts[setting.name] ?? '').catch(error => {
        failed[setting.name] = explainError(error)
      })
    await reload()

    // A field keeps its text if the node has rejected it, or the user has typed more during the save.
    setDrafts(latest =>
      Object.fromEntries(
        Object.entries(latest).filter(([name, text]) => name in failed || text !== drafts[name])
      )
    )
    setProblems(failed)
    setState(Object.keys(failed).length < changed.length ? 'saved' : 'editing')
  }

  const restart = async (): Promise<void> => {
    if (state === 'restarting') return

    setState('restarting')
    await callApi('POST /restart').finally(() => setState('editing'))
    await Promise.all([reload(), refreshState()])
    showToast(w.manage.restarted)
  }

  const fieldOf = (setting: SettingView) => (
    <Setting
      key={setting.name}
      setting={setting}
      text={drafts[setting.name] ?? textOf(setting)}
      problem={problems[setting.name] ?? ''}
      onInput={text => setDrafts(latest => ({ ...latest, [setting.name]: text }))}
    />
  )

  const needsRestart = all.some(setting => setting.needsRestart)

  return (
    <form
      class="settings"
      aria-label={w.manage.title}
      onSubmit={event => {
        event.preventDefault()
        if (changed.length > 0) trackAction(save())
      }}
    >
      {common.map(fieldOf)}
      <details open={advanced.some(({ name }) => name in problems) || undefined}>
        <summary>{w.manage.advanced}</summary>
        {advanced.map(fieldOf)}
      </details>
      <div class="restart">
        <button type="submit" class="main" aria-disabled={changed.length === 0}>
          {w.manage.save}
        </button>
        <p role="status">
          {state === 'saved' && changed.length === 0 && <b>{w.manage.saved} </b>}
          {state === 'saved' && changed.some(({ name }) => name in problems) && (
            <b>{w.manage.savedPartly} </b>
          )}
          {needsRestart && w.manage.restartHelp}
        </p>
        {needsRestart && (
          <button type="button" aria-disabled={state === 'restarting'} onClick={() => trackAction(restart())}>
            {state === 'restarting' ? w.manage.restarting : w.manage.restart}
          </button>
        )}
        <ErrorMessage text={problem} />
      </div>
    </form>
  )
}

function Doctor() {
  const w = uiStrings.value
  const { value, problem, isLoading, trackAction, reload } = useAsyncValue(signal =>
    callApi('GET /doctor', { signal })
  )
  const { failed = [], passed = [] } = Object.groupBy(value?.checks ?? [], ({ ok }) =>
    ok ? 'passed' : 'failed'
  )

  const resultOf = (name: string, ok: boolean): string | undefined =>
    name === 'reachable' && ok && status.value !== undefined
      ? w.reach[status.value.reach.hasRoutedPeers ? 'routed' : status.value.reach.by].replace(/\.$/, '')
      : w.manage.checkResults[name]?.[ok ? 0 : 1]

  const explanationOf = ({ name, ok, detail, advice, reason }: (typeof failed)[number]) => {
    if (reason === 'internet-consent') return <a href={pathTo('group')}>{w.internet.question}</a>
    if (advice === undefined) return explainWarning({ message: detail, reason }, resultOf(name, ok))

    return (
      <>
        {resultOf(name, ok)}.<UntranslatedMessage text={advice} />
      </>
    )
  }

  const listOf = (checks: typeof failed) => (
    <ul class="checks">
      {checks.map(({ name, ok, detail, advice, reason }) => (
        <li key={`${name} ${detail}`}>
          <span role="img" class={ok ? '' : 'trouble'} aria-label={ok ? w.manage.ok : w.manage.problem}>
            {ok ? '✓' : '!'}
          </span>
          <p>
            <b class={ok ? '' : 'trouble'}>{w.manage.checkNames[name] ?? name}</b>{' '}
            {explanationOf({ name, ok, detail, advice, reason })}
          </p>
        </li>
      ))}
    </ul>
  )

  return (
    <section>
      <h2>{w.manage.checks}</h2>
      <p role="status">
        {isLoading ? (
          <>
            <ActivityIndicator /> {w.manage.checking}
          </>
        ) : (
          value !== undefined && problem === '' && w.manage.problems(failed.length)
        )}
      </p>
      {listOf(failed)}
      {passed.length > 0 && (
        <details>
          <summary>{w.manage.passed(passed.length)}</summary>
          {listOf(passed)}
        </details>
      )}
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
  const question = hasSeveralNodes.value ? `${w.manage.stopSure} ${w.groups.stopsAll}` : w.manage.stopSure
  const stop = (): void => attempt(ifAgreed(question, w.manage.stop, leave))
  return (
    <details>
      <summary>{w.manage.control}</summary>
      <StartAtLogin />
      <div class="acts">
        <PauseResumeAllButtons />
        <button type="button" onClick={stop}>
          {w.manage.stop}
        </button>
      </div>
      <ErrorMessage text={problem} />
    </details>
  )
}
