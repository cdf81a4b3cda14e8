/**
 * Settings: the node's settings and checks for an administrator, and the browser's for everyone.
 */

import { Power } from 'lucide'
import { useState } from 'preact/hooks'
import type { SettingView } from '../../node/api/setting-shapes.ts'
import { Accounts } from '../accounts.tsx'
import { callApi, isAdmin, role } from '../api/client.ts'
import { checkFirstRun } from '../api/first-run.ts'
import { hasSeveralNodes } from '../api/group-nodes.ts'
import { refreshState, status, wasNodeStopped } from '../api/live.ts'
import { ifAgreed, mayStopNode } from '../ui/ask.tsx'
import { askToJoin } from '../ui/ask-to-join.ts'
import { ErrorMessage, useAsyncValue } from '../ui/async-value.tsx'
import { type ErrorText, explainError, explainWarning } from '../ui/attempt.ts'
import { Chip } from '../ui/chip.tsx'
import { GroupChip } from '../ui/current-group.tsx'
import { Icon } from '../ui/icon.tsx'
import { Menu } from '../ui/menu.tsx'
import { UntranslatedMessage } from '../ui/message-parts.tsx'
import { Fold, Option, Options } from '../ui/option.tsx'
import { ActivityIndicator } from '../ui/parts.tsx'
import { pathTo } from '../ui/routes.ts'
import { showErrorToast, showToast } from '../ui/toast.tsx'
import { useUnfinishedWork } from '../ui/unfinished-work.ts'
import { Title } from '../ui/view.tsx'
import { uiStrings } from '../words/ui-strings.ts'
import { BlockedPeerList, LanTrustList } from './access.tsx'
import { StartAtLogin } from './login.tsx'
import { About, LanguageOption, LogOutButton, ThemeOption } from './preferences.tsx'
import { SETTINGS_FORM, Setting, saveSetting, textOf } from './setting.tsx'

/** The section of each setting that is shown at once. The others are folded. */
const SECTIONS: Readonly<Record<string, 'computer' | 'speed'>> = {
  name: 'computer',
  downloads: 'computer',
  'upload-rate': 'speed',
  'download-rate': 'speed'
}

export function NodeSettingsView() {
  const w = uiStrings.value
  const scope = hasSeveralNodes.value && (
    <>
      <GroupChip /> {w.groups.settings}
    </>
  )
  return (
    <div class="narrow">
      <Title text={w.manage.title} detail={scope || (!isAdmin.value && w.roles[role.value])}>
        <LogOutButton />
        {isAdmin.value && (
          <Menu>
            <StopButton />
          </Menu>
        )}
      </Title>
      {isAdmin.value ? (
        <AdminSettings />
      ) : (
        <Options title={w.manage.browser}>
          <LanguageOption />
          <ThemeOption />
          <About />
        </Options>
      )}
    </div>
  )
}

function AdminSettings() {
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
  const {
    computer = [],
    speed = [],
    advanced = []
  } = Object.groupBy(all, ({ name }): string => SECTIONS[name] ?? 'advanced')

  useUnfinishedWork(changed.length > 0 && w.work.settings, 'view')

  const save = async (settings: readonly SettingView[], texts: typeof drafts): Promise<void> => {
    const failed: Record<string, ErrorText> = {}
    for (const setting of settings)
      await saveSetting(setting, texts[setting.name] ?? '').catch(error => {
        failed[setting.name] = explainError(error)
      })
    await Promise.all([reload(), checkFirstRun()])

    // A field keeps its text if the node has rejected it, or the user has typed more during the save.
    setDrafts(latest =>
      Object.fromEntries(
        Object.entries(latest).filter(([name, text]) => name in failed || text !== texts[name])
      )
    )
    setProblems(failed)
    setState(Object.keys(failed).length < settings.length ? 'saved' : 'editing')
  }

  const restart = async (): Promise<void> => {
    if (state === 'restarting' || !(await mayStopNode())) return

    if (changed.length > 0) await save(changed, drafts)

    setState('restarting')
    await callApi('POST /restart').finally(() => setState('editing'))
    await Promise.all([reload(), refreshState()])
    showToast(w.manage.restarted)
  }

  const edit = (setting: SettingView, text: string): void => {
    if (state === 'saved') setState('editing')

    if (setting.name === 'port-mapping' && text === 'on')
      trackAction(
        askToJoin('internet').then(isAgreed =>
          isAgreed ? save([setting], { [setting.name]: text }) : undefined
        )
      )
    else if (setting.kind === 'switch' || setting.name === 'downloads')
      trackAction(save([setting], { [setting.name]: text }))
    else setDrafts(latest => ({ ...latest, [setting.name]: text }))
  }

  const fieldOf = (setting: SettingView) => (
    <Setting
      key={setting.name}
      setting={setting}
      text={drafts[setting.name] ?? textOf(setting)}
      problem={problems[setting.name] ?? ''}
      onInput={text => edit(setting, text)}
    />
  )

  const needsRestart = all.some(setting => setting.needsRestart)

  const submit = (event: SubmitEvent): void => {
    event.preventDefault()
    if (changed.length > 0) trackAction(save(changed, drafts))
  }

  return (
    <>
      <Options title={w.manage.computer}>
        {computer.map(fieldOf)}
        <LanguageOption />
      </Options>
      <Options title={w.manage.speed}>{speed.map(fieldOf)}</Options>
      <Options title={w.frame.more}>
        <Doctor />
        <Fold label={w.manage.access} hint={w.manage.hints.access}>
          <LanTrustList />
          <BlockedPeerList />
          <Accounts />
        </Fold>
        <Fold
          label={w.manage.advanced}
          hint={w.manage.hints.advanced}
          isOpen={advanced.some(({ name }) => name in problems)}
        >
          <ThemeOption />
          <StartAtLogin />
          {advanced.map(fieldOf)}
        </Fold>
        <About />
      </Options>
      <form id={SETTINGS_FORM} class="save-bar" aria-label={w.manage.title} onSubmit={submit}>
        {changed.length > 0 && (
          <button type="submit" class="main">
            {w.manage.save}
          </button>
        )}
        <p role="status">
          {state === 'saved' && changed.length === 0 && <b>{w.manage.saved} </b>}
          {state === 'saved' && changed.some(({ name }) => name in problems) && (
            <b>{w.manage.savedPartly} </b>
          )}
          {changed.length > 0 && `${w.manage.unsaved} `}
          {needsRestart && w.manage.restartHelp}
        </p>
        {needsRestart && (
          <button type="button" aria-disabled={state === 'restarting'} onClick={() => trackAction(restart())}>
            {state === 'restarting' ? w.manage.restarting : w.manage.restart}
          </button>
        )}
        <ErrorMessage text={problem} />
      </form>
    </>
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

  const state = isLoading ? (
    <>
      <ActivityIndicator /> {w.manage.checking}
    </>
  ) : (
    value !== undefined &&
    problem === '' && (
      <Chip tone={failed.length > 0 ? 'bad' : 'good'}>{w.manage.problems(failed.length)}</Chip>
    )
  )

  return (
    <Fold
      label={w.manage.checks}
      hint={w.manage.hints.checks}
      state={<span role="status">{state}</span>}
      isOpen={failed.length > 0 || problem !== ''}
    >
      {[...failed, ...passed].map(check => (
        <Option
          key={`${check.name} ${check.detail}`}
          label={w.manage.checkNames[check.name] ?? check.name}
          hint={explanationOf(check)}
        >
          <Chip tone={check.ok ? 'good' : 'bad'}>{check.ok ? w.manage.ok : w.manage.problem}</Chip>
        </Option>
      ))}
      <ErrorMessage text={problem} />
      <button type="button" onClick={() => trackAction(reload())}>
        {w.manage.checkAgain}
      </button>
    </Fold>
  )
}

function StopButton() {
  const w = uiStrings.value
  const leave = async (): Promise<void> => {
    if (!(await mayStopNode())) return

    await callApi('POST /leave')
    wasNodeStopped.value = true
    showToast(w.manage.stopping)
  }
  const question = hasSeveralNodes.value ? `${w.manage.stopSure} ${w.groups.stopsAll}` : w.manage.stopSure
  return (
    <button type="button" onClick={() => void ifAgreed(question, w.manage.stop, leave).catch(showErrorToast)}>
      <Icon of={Power} />
      {w.manage.stop}
    </button>
  )
}
