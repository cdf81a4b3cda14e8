/**
 * The settings that every role has: this browser's language and colours, facts about the node, and logging
 * out.
 */

import { LogOut } from 'lucide'
import { isAdmin, logout } from '../api/client.ts'
import { peerNameOf, status } from '../api/live.ts'
import { stopUploads } from '../shares/dropped.ts'
import { useErrorCapture } from '../ui/attempt.ts'
import { type ColourScheme, colourScheme } from '../ui/colours.ts'
import { Icon } from '../ui/icon.tsx'
import { Fold, Option } from '../ui/option.tsx'
import { ifMayLeavePage } from '../ui/unfinished-work.ts'
import { LANGUAGES, language, setLanguage, uiStrings } from '../words/ui-strings.ts'

export function LanguageOption() {
  const w = uiStrings.value
  return (
    <Option label={w.languageLabel} field="language">
      <select
        id="language"
        value={language.value}
        onChange={({ currentTarget }) => setLanguage(currentTarget.value)}
      >
        {Object.entries(LANGUAGES).map(([name, label]) => (
          <option key={name} value={name} lang={name}>
            {label}
          </option>
        ))}
      </select>
    </Option>
  )
}

export function ThemeOption() {
  const w = uiStrings.value
  return (
    <Option label={w.colours} field="colours">
      <select
        id="colours"
        value={colourScheme.value}
        onChange={({ currentTarget }) => (colourScheme.value = currentTarget.value as ColourScheme)}
      >
        {Object.entries(w.colourNames).map(([name, label]) => (
          <option key={name} value={name}>
            {label}
          </option>
        ))}
      </select>
    </Option>
  )
}

export function LogOutButton() {
  const w = uiStrings.value
  const [problem, attempt] = useErrorCapture()
  return (
    <>
      <button
        type="button"
        class="plain"
        onClick={() => ifMayLeavePage(() => attempt(logout().then(stopUploads)))}
      >
        <Icon of={LogOut} />
        {w.leave}
      </button>
      {problem !== '' && (
        <p class="trouble" role="alert">
          {w.stillLoggedIn} {problem}
        </p>
      )}
    </>
  )
}

export function About() {
  const w = uiStrings.value
  if (status.value === undefined) return null

  const { nickname, version, downloads, peerId, addresses, reach } = status.value
  const { by, test, hasRoutedPeers } = reach
  return (
    <Fold label={w.manage.about} hint={w.manage.hints.about}>
      <p>
        <bdi>{nickname}</bdi> · {w.version} {version}
      </p>
      {isAdmin.value && <p>{w.roles.admin}</p>}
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
    </Fold>
  )
}
