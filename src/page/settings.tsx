/**
 * The settings dialog: this node's name and reachability, and this browser's language and colours.
 */

import { Accounts } from './accounts.tsx'
import { isAdmin, logout, role } from './api/client.ts'
import { peerNameOf, status } from './api/live.ts'
import { useErrorCapture } from './ui/attempt.ts'
import { type ColourScheme, colourScheme } from './ui/colours.ts'
import { Dialog } from './ui/parts.tsx'
import { navigate } from './ui/routes.ts'
import { LANGUAGES, language, setLanguage, uiStrings } from './words/ui-strings.ts'

export function Settings({ onClose }: { onClose(): void }) {
  const w = uiStrings.value
  const [problem, attempt] = useErrorCapture()
  const { value } = status
  if (value === undefined) return null
  const { by, test } = value.reach
  return (
    <Dialog title={w.settings} onClose={onClose}>
      <h2>
        <bdi>{value.nickname}</bdi>
      </h2>
      <p>
        {w.reach[by]} {test !== null && w.tested(peerNameOf(test.peerId), w.f.time(test.at), test.succeeded)}
      </p>
      <p>{w.roles[role.value]}</p>
      <p>
        {w.downloadsFolder} <bdi class="code">{value.downloads}</bdi>
      </p>
      {isAdmin.value && (
        <button
          type="button"
          onClick={() => {
            onClose()
            navigate('settings')
          }}
        >
          {w.manage.open}
        </button>
      )}
      <label>
        {w.languageLabel}
        <select value={language.value} onChange={({ currentTarget }) => setLanguage(currentTarget.value)}>
          {Object.entries(LANGUAGES).map(([name, texts]) => (
            <option key={name} value={name} lang={name}>
              {texts.language}
            </option>
          ))}
        </select>
      </label>
      <label>
        {w.colours}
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
      {isAdmin.value && <Accounts />}
      <details>
        <summary>{w.details}</summary>
        <p>
          {w.version} {value.version}
        </p>
        <p class="code">{value.peerId}</p>
        {value.addresses.map(address => (
          <p key={address} class="code">
            {address}
          </p>
        ))}
      </details>
      {problem !== '' && (
        <p class="trouble" role="alert">
          {w.stillLoggedIn} {problem}
        </p>
      )}
      <p class="acts">
        <button type="button" class="main" onClick={onClose}>
          {w.close}
        </button>
        <button type="button" class="link" onClick={() => attempt(logout())}>
          {w.leave}
        </button>
      </p>
    </Dialog>
  )
}
