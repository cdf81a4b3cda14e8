/**
 * One field of the settings form.
 */
import { FolderOpen } from 'lucide'
import { useId, useState } from 'preact/hooks'
import type { SettingView } from '../../node/api/setting-shapes.ts'
import { ApiError, callApi } from '../api/client.ts'
import { PathPicker } from '../shares/folder-picker.tsx'
import { ErrorMessage } from '../ui/async-value.tsx'
import { type ErrorText, TranslatedError } from '../ui/attempt.ts'
import { Icon } from '../ui/icon.tsx'
import { Option, Switch } from '../ui/option.tsx'
import { uiStrings } from '../words/ui-strings.ts'

/** The id of the form that saves the fields. They lie outside it, among options with forms of their own. */
export const SETTINGS_FORM = 'settings'

/** A well-formed size or rate. If the node rejects one, the node's own error message is shown. */
const AMOUNT = /^\d+(\.\d+)? ?([kmgt]i?)?b?$/i
/**
 * A decimal comma. A comma followed by three digits does not match, because it may be a thousands separator.
 */
const DECIMAL_COMMA = /(?<=^\d+),(?=\d\d?(?!\d))/

export function textOf({ value }: SettingView): string {
  return [value ?? []].flat().join('\n')
}

/** Saves the text of a field. An empty text restores the default. */
export async function saveSetting({ name, kind }: SettingView, text: string): Promise<void> {
  const isAmount = kind === 'rate' || kind === 'size'
  const entered = isAmount ? text.trim().replace(DECIMAL_COMMA, '.') : text.trim()
  const value = kind === 'list' ? entered.split(/\s+/) : entered

  await callApi('PUT /settings/:name', {
    params: { name },
    body: { value: entered === '' ? null : value }
  }).catch(error => {
    const isMalformed =
      isAmount && error instanceof ApiError && error.code === 'bad-input' && !AMOUNT.test(entered)
    throw isMalformed && error.reason !== 'rate-in-bits'
      ? new TranslatedError(uiStrings.value.manage.examples[kind])
      : error
  })
}

interface Props {
  setting: SettingView
  text: string
  problem: ErrorText
  onInput(text: string): void
}

export function Setting({ setting, text, problem, onInput }: Props) {
  const w = uiStrings.value
  const id = useId()
  const { name, kind, help, fixedBy, isSaved, needsRestart } = setting
  // If the web interface has no text for a setting, the node's description is used.
  const [label, hint] = w.manage.settings[name] ?? [name, help]

  const field = {
    id,
    form: SETTINGS_FORM,
    value: text,
    disabled: fixedBy !== null,
    'aria-describedby': `${id}-hint`,
    onInput: ({ currentTarget }: { currentTarget: { value: string } }) => onInput(currentTarget.value)
  }
  const typing = { autocomplete: 'off', autocapitalize: 'off', spellcheck: false } as const
  const placeholders: Record<string, string> = { rate: w.manage.unlimited, size: w.manage.none }
  // Nearly everyone has saved a name. Emptying its field restores the default too.
  const canReset = isSaved && fixedBy === null && kind !== 'switch' && name !== 'name' && text !== ''

  const resetButton = canReset && (
    <button
      type="button"
      class="link reset"
      aria-label={`${w.manage.reset}: ${label}`}
      onClick={() => onInput('')}
    >
      {w.manage.reset}
    </button>
  )
  const below = (
    <>
      {needsRestart && <p>{w.manage.afterRestart}</p>}
      <ErrorMessage text={problem} />
    </>
  )

  if (name === 'downloads' && fixedBy === null) {
    // The default folder is known by its last two names. A chosen one could be anywhere.
    const shown = isSaved ? text : text.split(/[/\\]/).slice(-2).join(' / ')
    return (
      <Option
        label={label}
        hint={
          <>
            <bdi title={text}>{shown}</bdi> {resetButton}
          </>
        }
        below={below}
      >
        <FolderButton label={label} onChange={onInput} />
      </Option>
    )
  }

  return (
    <Option
      label={label}
      field={id}
      hint={
        <>
          {fixedBy === null ? hint : w.manage.fixedBy(fixedBy)} {resetButton}
        </>
      }
      below={below}
    >
      {kind === 'switch' && (
        <Switch
          id={id}
          isOn={text === 'on'}
          disabled={field.disabled}
          onChange={isOn => onInput(isOn ? 'on' : 'off')}
        />
      )}
      {kind === 'list' && <textarea {...field} {...typing} rows={2} />}
      {kind !== 'switch' && kind !== 'list' && (
        <input {...field} {...typing} placeholder={placeholders[kind]} />
      )}
    </Option>
  )
}

/** Lets the user browse to a folder, or enter the path of one that may not exist yet. */
function FolderButton({ label, onChange }: { label: string; onChange(path: string): void }) {
  const w = uiStrings.value
  const [isPicking, setPicking] = useState(false)

  const choose = (chosen: string): void => {
    onChange(chosen)
    setPicking(false)
  }

  return (
    <>
      <button
        type="button"
        aria-haspopup="dialog"
        aria-label={`${w.manage.choose}: ${label}`}
        onClick={() => setPicking(true)}
      >
        <Icon of={FolderOpen} />
        {w.manage.choose}
      </button>
      {isPicking && (
        <PathPicker
          title={label}
          label={w.folders.placeHere}
          onFolder={folder => choose(folder.path)}
          onClose={() => setPicking(false)}
          onTypedPath={choose}
        />
      )}
    </>
  )
}
