/**
 * The settings that every role has: this browser's language and colours, facts about the node, and logging
 * out.
 */

import { logout, role } from '../api/client.ts'
import { peerNameOf, status } from '../api/live.ts'
import { useErrorCapture } from '../ui/attempt.ts'
import { type ColourScheme, colourScheme } from '../ui/colours.ts'
import { LANGUAGES, language, setLanguage, uiStrings } from '../words/ui-strings.ts'

export function Preferences() {
  const w = uiStrings.value
  const [problem, attempt] = useErrorCapture()
  return (
    <section>
      <h2>{w.manage.browser}</h2>
      <div class="acts">
        <label>
          {w.languageLabel}{' '}
          <select value={language.value} onChange={({ currentTarget }) => setLanguage(currentTarget.value)}>
            {Object.entries(LANGUAGES).map(([name, label]) => (
              <option key={name} value={name} lang={name}>
                {label}
              </option>
            ))}
          </select>
        </label>
        <label>
          {w.colours}{' '}
          <select
            value={colourScheme.value}
            onChange={({ currentTarget }) => (colourScheme.value = currentTarget.value as ColourScheme)}
          >
            {Object.entries(w.colourNames).map(([name, label]) => (
              <option key={name} value={name}>
                {label}
              </option>
            ))}
          </select>
        </label>
      </div>
      <p>
        {w.roles[role.value]}{' '}
        <button type="button" class="link" onClick={() => attempt(logout())}>
          {w.leave}
        </button>
      </p>
      {problem !== '' && (
        <p class="trouble" role="alert">
          {w.stillLoggedIn} {problem}
        </p>
      )}
    </section>
  )
}

export function About() {
  const w = uiStrings.value
  if (status.value === undefined) return null

  const { nickname, version, downloads, peerId, addresses, reach } = status.value
  const { by, test, hasRoutedPeers } = reach
  return (
    <details>
      <summary>{w.settings}</summary>
      <p>
        <bdi>{nickname}</bdi> · {w.version} {version}
      </p>
      <p>
        {w.reach[hasRoutedPeers ? 'routed' : by]}{' '}
        {test !== null && w.tested(peerNameOf(test.peerId), w.f.time(test.at), test.succeeded)}
      </p>
      <p>
        {w.downloadsFolder} <bdi class="code">{downloads}</bdi>
      </p>
      {[peerId, ...addresses].map(text => (
        <p key={text} class="code">
          {text}
        </p>
      ))}
    </details>
  )
}
