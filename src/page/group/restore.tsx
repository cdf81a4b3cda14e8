/**
 * Restores a backup, so that this node takes over the identity of the device that saved the backup.
 */

import { useState } from 'preact/hooks'
import { ApiError, callApi, NODE } from '../api/client.ts'
import { shares, status } from '../api/live.ts'
import { PathPicker } from '../shares/folder-picker.tsx'
import { TranslatedError } from '../ui/attempt.ts'
import { openNode } from '../ui/open-node.ts'
import { navigate } from '../ui/routes.ts'
import { showToast } from '../ui/toast.tsx'
import { uiStrings } from '../words/ui-strings.ts'
import { ExposedContent, NetworkSwitchDialog } from './network-switch.tsx'
import { withNewNode } from './new-node.ts'

interface RestoreProps {
  /** Whether to prompt for a nickname, because the node has none yet. */
  asksName?: boolean
  /** Whether a new node restores the backup. */
  isAdding?: boolean
  onDone?(): void
}

export function RestoreBackupButton({ class: className = '', ...rest }: RestoreProps & { class?: string }) {
  const w = uiStrings.value.restore
  const [step, setStep] = useState<'pick' | { path: string }>()
  const close = (): void => setStep(undefined)
  return (
    <>
      <button type="button" class={className} aria-haspopup="dialog" onClick={() => setStep('pick')}>
        {w.start}
      </button>
      {step === 'pick' && <PathPicker title={w.choose} onFile={path => setStep({ path })} onClose={close} />}
      {typeof step === 'object' && <Confirmation {...rest} path={step.path} onClose={close} />}
    </>
  )
}

function Confirmation({
  path,
  asksName,
  isAdding,
  onDone,
  onClose
}: RestoreProps & { path: string; onClose(): void }) {
  const { restore: w, welcome, f } = uiStrings.value
  // Older backups contain no nickname. The nickname entered here takes effect when the restore restarts the
  // node.
  const [name, setName] = useState('')
  const saveName = async (value: string | null): Promise<void> => {
    if (name.trim() !== '')
      await callApi('PUT /settings/:name', { params: { name: 'name' }, body: { value } })
  }
  const restore = async (force: boolean, node = NODE): Promise<void> => {
    await saveName(name)
    const { name: group, skippedShares } = await callApi('POST /group/restore', {
      body: { path, force },
      node
    }).catch(async error => {
      // The restore failed, so clear the nickname: a node that has one would not show the welcome screen
      // again.
      await saveName(null)
      const isInGroup =
        error instanceof ApiError &&
        error.code === 'conflict' &&
        !error.field &&
        !isAdding &&
        status.value?.group
      throw isInGroup ? new TranslatedError(w.inGroup) : error
    })

    const text = w.done(group) + (skippedShares.length > 0 ? ` ${w.skipped(f.list(skippedShares))}` : '')
    if (node !== NODE) return openNode(node, { text })

    showToast(text)
    onDone?.()
    navigate('find')
  }
  // A backup is named after its group.
  const add = (force: boolean): Promise<void> =>
    withNewNode(path.replace(/^.*[\\/]|(?:-\d+){6}\.key$/g, ''), node => restore(force, node))

  return (
    <NetworkSwitchDialog title={w.start} action={w.now} run={isAdding ? add : restore} onClose={onClose}>
      <p class="code">
        <bdi>{path}</bdi>
      </p>
      <p>{w.help}</p>
      {!isAdding && shares.value.length > 0 && <ExposedContent shares={shares.value} />}
      {asksName && (
        <label>
          {welcome.name}
          <input
            maxLength={64}
            autocomplete="given-name"
            placeholder={status.value?.nickname}
            value={name}
            onInput={({ currentTarget }) => setName(currentTarget.value)}
          />
        </label>
      )}
    </NetworkSwitchDialog>
  )
}
