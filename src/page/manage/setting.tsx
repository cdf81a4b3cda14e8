/**
 * One row of the node's settings table, as a form.
 */
import { useId, useState } from 'preact/hooks'
import type { SettingView } from '../../node/api/setting-shapes.ts'
import { ApiError } from '../api/client.ts'
import { ErrorMessage } from '../ui/async-value.tsx'
import { TranslatedError, useErrorCapture } from '../ui/attempt.ts'
import { uiStrings } from '../words/ui-strings.ts'

type Value = SettingView['value']

/** A well-formed size or rate. If the node rejects one, the node's own error message is shown. */
const AMOUNT = /^\d+(\.\d+)? ?([kmgt]i?)?b?$/i
/** A decimal comma. A comma followed by three digits does not match, because it may be a thousands separator. */
const DECIMAL_COMMA = /(?<=^\d+),(?=\d\d?(?!\d))/

export function Setting({ setting, onSave }: { setting: SettingView; onSave(value: Value): Promise<void> }) {
  const w = uiStrings.value
  const id = useId()
  const { name, kind, help, value, fixedBy, isSaved, needsRestart } = setting
  // If the web interface has no text for a setting, the node's description is used.
  const [label, hint] = w.manage.settings[name] ?? [name, help]
  const current = [value ?? []].flat().join('\n')
  const [draft, setDraft] = useState<string>()
  const [isDone, setDone] = useState(false)
  const [problem, attempt] = useErrorCapture()
  const text = draft ?? current
  const save = async (entered: Value): Promise<void> => {
    await onSave(entered)
    // Keep the draft if the user has typed more during the save.
    setDraft(latest => (latest === draft ? undefined : latest))
    setDone(true)
  }
  const saveAmount = async (amount: string, example: string): Promise<void> => {
    try {
      await save(amount)
    } catch (error) {
      const isMalformed = error instanceof ApiError && error.code === 'bad-input' && !AMOUNT.test(amount)
      throw isMalformed ? new TranslatedError(example) : error
    }
  }
  const submit = (event: SubmitEvent): void => {
    event.preventDefault()
    const entered = text.trim()
    if (text === current) return
    if (entered === '') attempt(save(null))
    else if (kind === 'rate' || kind === 'size')
      attempt(saveAmount(entered.replace(DECIMAL_COMMA, '.'), w.manage.examples[kind]))
    else attempt(save(kind === 'list' ? entered.split(/\s+/) : entered))
  }
  const field = {
    id,
    value: text,
    disabled: fixedBy !== null,
    'aria-describedby': `${id}-hint`,
    onInput: ({ currentTarget }: { currentTarget: { value: string } }) => {
      setDraft(currentTarget.value)
      setDone(false)
    }
  }
  const typing = { autocomplete: 'off', autocapitalize: 'off', spellcheck: false } as const
  return (
    <form class="setting" onSubmit={submit}>
      <label for={id}>{label}</label>
      <div>
        {kind === 'switch' ? (
          <select {...field}>
            <option value="on">{w.manage.on}</option>
            <option value="off">{w.manage.off}</option>
          </select>
        ) : kind === 'list' ? (
          <textarea {...field} {...typing} rows={3} />
        ) : (
          <input
            {...field}
            {...typing}
            placeholder={kind === 'rate' ? w.manage.unlimited : kind === 'size' ? w.manage.none : ''}
          />
        )}
        {fixedBy === null && (
          <button type="submit" aria-label={`${w.manage.save}: ${label}`} aria-disabled={text === current}>
            {w.manage.save}
          </button>
        )}
      </div>
      <p id={`${id}-hint`}>
        {fixedBy === null ? hint : <b>{w.manage.fixedBy(fixedBy)}</b>}{' '}
        {isSaved && fixedBy === null && (
          <button
            type="button"
            class="link"
            aria-label={`${w.manage.reset}: ${label}`}
            onClick={() => attempt(save(null))}
          >
            {w.manage.reset}
          </button>
        )}
      </p>
      <p role="status">
        <b>{needsRestart ? w.manage.afterRestart : isDone && draft === undefined && w.manage.saved}</b>
      </p>
      <ErrorMessage text={problem} />
    </form>
  )
}
