/**
 * The view for a visitor who is not logged in.
 */

import { useEffect, useState } from 'preact/hooks'
import { ApiError, absoluteUrl, hasSessionEnded, isLocalhost, logIn, sessionEndReason } from './api/client.ts'
import { ErrorMessage } from './ui/async-value.tsx'
import { type ErrorText, explainError } from './ui/attempt.ts'
import { uiStrings } from './words/ui-strings.ts'

export function SignedOut() {
  const w = uiStrings.value
  const cause = w.causeOf(sessionEndReason.value ?? '')
  return (
    <main class="closed">
      <img src="icon.svg" width="64" height="64" alt="" />
      <h1>{isLocalhost ? w.closed : w.closedElsewhere}</h1>
      {hasSessionEnded() && <p role="status">{cause ? `${cause}.` : w.sessionEnded}</p>}
      {isLocalhost ? (
        <>
          <p>{w.closedHelp}</p>
          <OpenCommand />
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

/** Shows the command that opens this page with a session, as it must be typed for this installation. */
function OpenCommand() {
  const [command, setCommand] = useState('p2pnode open')
  useEffect(() => {
    fetch(absoluteUrl('/open-command'))
      .then(async response => setCommand((await response.json()).command ?? command))
      .catch(error => console.debug('the node did not name its command', error))
  }, [])
  return <code class="command">{command}</code>
}

function LogIn() {
  const w = uiStrings.value
  const [problem, setProblem] = useState<ErrorText>('')
  const submit = async (event: SubmitEvent): Promise<void> => {
    event.preventDefault()
    const form = new FormData(event.target as HTMLFormElement)
    try {
      await logIn({ user: String(form.get('user')), password: String(form.get('password')) })
      location.reload()
    } catch (error) {
      setProblem(
        error instanceof ApiError && error.code === 'not-authorised' ? w.wrongLogin : explainError(error)
      )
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
      {!isLocalhost && location.protocol === 'http:' && <p>{w.readableLogin}</p>}
      <button type="submit" class="main">
        {w.logIn}
      </button>
      <ErrorMessage text={problem} />
    </form>
  )
}
