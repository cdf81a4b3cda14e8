/**
 * The actions that depend on whether the browser runs on the node's computer.
 */

import { callApi, isAdmin, isLocalhost } from '../api/client.ts'
import { uiStrings } from '../words/ui-strings.ts'
import { CopyButton } from './copy.tsx'
import { Menu } from './menu.tsx'
import { showErrorToast, showToast } from './toast.tsx'

/** Saves files through the browser. On the node's computer, *Download* reaches the same disk, so this action is in a menu. */
export function SaveToDevice({ label, save }: { label: string; save(): void }) {
  const button = (
    <button type="button" onClick={save}>
      {label}
    </button>
  )
  return isLocalhost ? <Menu class="">{button}</Menu> : button
}

/** @param id - a download, share, follow or group folder */
export function ShowInFolder({ id, name }: { id: string; name: string }) {
  const w = uiStrings.value
  if (!isLocalhost || !isAdmin.value) return null

  const show = async (): Promise<void> => {
    const { path, isShown } = await callApi('POST /reveal', { body: { id } })
    if (!isShown) showToast(w.savedAt(path), <CopyButton text={path} label={w.copy} class="link" />)
  }
  return (
    <button
      type="button"
      class="link"
      aria-label={`${w.showInFolder}: ${name}`}
      onClick={() => void show().catch(showErrorToast)}
    >
      {w.showInFolder}
    </button>
  )
}
