/**
 * Lets an administrator manage this node's accounts.
 */

import { useSignal } from '@preact/signals'
import { useEffect, useState } from 'preact/hooks'
import { accountNamed } from '../base/account-names.ts'
import type { Role, User } from '../node/api/account-shapes.ts'
import { callApi } from './api/client.ts'
import { latestResponseSetter } from './api/latest-response.ts'
import { ifAgreed } from './ui/ask.tsx'
import { ErrorMessage } from './ui/async-value.tsx'
import { useAction, useErrorCapture } from './ui/attempt.ts'
import { MessageList } from './ui/lines.tsx'
import { Option, Options } from './ui/option.tsx'
import { ActivityIndicator } from './ui/parts.tsx'
import { pathTo } from './ui/routes.ts'
import { useUnfinishedWork } from './ui/unfinished-work.ts'
import { Notice } from './ui/view.tsx'
import { uiStrings } from './words/ui-strings.ts'

/** No event reports the changes of another administrator. */
const POLL_MS = 3_000

export function Accounts() {
  const w = uiStrings.value
  const listed = useSignal<readonly User[]>([])
  const users = listed.value
  const [name, setName] = useState('')
  const [notice, setNotice] = useState('')
  const [removed, setRemoved] = useState<{ user: string; stillShared: string[] }>()
  const [problem, attempt] = useErrorCapture()

  const refresh = async (): Promise<void> => {
    const set = latestResponseSetter()
    set(listed, (await callApi('GET /users')).users)
  }
  const saving = useAction()
  useEffect(() => {
    attempt(refresh())
    const poll = (): void =>
      void refresh().catch(error => console.debug('the accounts could not be read', error))
    const timer = setInterval(() => document.hidden || poll(), POLL_MS)
    return () => clearInterval(timer)
  }, [])

  useUnfinishedWork(name !== '' && w.work.text, 'view')

  const isKnown = accountNamed(users, name) !== undefined
  const save = async (form: HTMLFormElement): Promise<void> => {
    setNotice('')
    const { password, role } = Object.fromEntries(new FormData(form)) as { password: string; role: Role }

    if (isKnown) await callApi('PUT /users/:name/password', { params: { name }, body: { password } })
    else await callApi('POST /users', { body: { name, password, role } })
    if (isKnown) setNotice(w.accounts.passwordChanged(name))

    form.reset()
    setName('')
    await refresh()
  }

  const remove = (user: string): void => {
    const drop = async (): Promise<void> => {
      const { stillShared } = await callApi('DELETE /users/:name', { params: { name: user } })
      setRemoved({ user, stillShared })
      await refresh()
    }
    attempt(ifAgreed(`${w.sure(w.accounts.remove(user))} ${w.accounts.removeHelp}`, w.removeShort, drop))
  }

  return (
    <Options title={w.accounts.title}>
      <p>{w.accounts.help}</p>
      {users.map(user => (
        <Option key={user.name} label={user.name} hint={w.accounts.roles[user.role]}>
          <button type="button" aria-label={w.accounts.remove(user.name)} onClick={() => remove(user.name)}>
            {w.removeShort}
          </button>
        </Option>
      ))}
      {removed !== undefined && removed.stillShared.length > 0 && (
        <Notice actions={<a href={pathTo('myShares')}>{w.remedies.myShares}</a>}>
          <p role="status">
            <bdi>{w.accounts.stillShared(removed.user)}</bdi>
          </p>
          <MessageList lines={removed.stillShared} />
        </Notice>
      )}
      <form
        onSubmit={event => {
          event.preventDefault()
          saving.run(() => save(event.currentTarget))
        }}
      >
        <Option label={w.user} field="account">
          <input
            id="account"
            value={name}
            onInput={({ currentTarget }) => setName(currentTarget.value)}
            readOnly={saving.isBusy}
            autocomplete="off"
            autocapitalize="off"
            required
          />
        </Option>
        <Option label={w.password} field="password">
          <input
            id="password"
            name="password"
            type="password"
            autocomplete="new-password"
            readOnly={saving.isBusy}
            minLength={8}
            required
          />
        </Option>
        {!isKnown && (
          <Option label={w.accounts.role} field="role" hint={w.accounts.roleHelp}>
            <select id="role" name="role" aria-describedby="role-hint">
              {Object.entries(w.accounts.roles).map(([role, label]) => (
                <option key={role} value={role}>
                  {label}
                </option>
              ))}
            </select>
          </Option>
        )}
        <button type="submit" aria-disabled={saving.isBusy}>
          {isKnown ? w.accounts.setPassword : w.accounts.add}
        </button>{' '}
        {saving.isBusy && <ActivityIndicator />}
        {notice !== '' && <p role="status">{notice}</p>}
        <ErrorMessage text={saving.problem || problem} />
      </form>
    </Options>
  )
}
