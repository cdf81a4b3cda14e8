/**
 * What somebody sees who has only the address.
 */

import { useState } from 'preact/hooks'
import { ApiError, isOwnMachine, logIn } from './api/client.ts'
import { type Explanation, explain } from './ui/attempt.ts'
import { words } from './words/words.ts'

export function SignedOut() {
  const w = words.value
  return (
    <main class="closed">
      <img src="icon.svg" width="64" height="64" alt="" />
      <h1>{isOwnMachine ? w.closed : w.closedElsewhere}</h1>
      {isOwnMachine ? (
        <>
          <p>{w.closedHelp}</p>
          <p class="spoken">p2pnode open</p>
          <details>
            <summary>{w.account}</summary>
            <LogIn />
          </details>
        </>
      ) : (
        <>
          <LogIn />
          <p>{w.noAccount}</p>
        </>
      )}
    </main>
  )
}

function LogIn() {
  const w = words.value
  const [trouble, setTrouble] = useState<Explanation>('')
  const submit = async (event: SubmitEvent): Promise<void> => {
    event.preventDefault()
    const given = new FormData(event.target as HTMLFormElement)
    try {
      await logIn({ user: String(given.get('user')), password: String(given.get('password')) })
      location.reload()
    } catch (error) {
      setTrouble(error instanceof ApiError && error.code === 'not-authorised' ? w.wrongLogin : explain(error))
    }
  }
  return (
    <form onSubmit={event => void submit(event)}>
      <label>
        {w.user}
        <input name="user" autocomplete="username" autocapitalize="off" required />
      </label>
      <label>
        {w.password}
        <input name="password" type="password" autocomplete="current-password" required />
      </label>
      {!isOwnMachine && location.protocol === 'http:' && <p>{w.readableLogin}</p>}
      <button type="submit" class="main">
        {w.logIn}
      </button>
      {trouble !== '' && (
        <p class="trouble" role="alert">
          {trouble}
        </p>
      )}
    </form>
  )
}
