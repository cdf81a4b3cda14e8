/**
 * The actions that depend on whether the browser runs on the node's computer.
 */

import { FolderOpen } from 'lucide'
import { callApi, isAdmin, isLocalhost } from '../api/client.ts'
import { uiStrings } from '../words/ui-strings.ts'
import { ActionButton } from './action-button.tsx'
import { CopyButton } from './copy.tsx'
import { Menu } from './menu.tsx'
import { showToast } from './toast.tsx'

/**
 * Saves files through the browser. On the node's computer, *Download* reaches the same disk, so this action
 * is in a menu, unless it is the only way to save.
 */
export function SaveToDevice({
  label,
  save,
  isOnlyWay
}: {
  label: string
  save(): void
  isOnlyWay?: boolean | undefined
}) {
  const button = (
    <button type="button" onClick={save}>
      {label}
    </button>
  )
  return isLocalhost && !isOnlyWay ? <Menu class="">{button}</Menu> : button
}

export function canShowInFolder(): boolean {
  return isLocalhost && isAdmin.value
}

/** @param id - a download, share, follow or group folder */
export function ShowInFolder({ id, name }: { id: string; name: string }) {
  const w = uiStrings.value
  if (!canShowInFolder()) return null

  const show = async (): Promise<void> => {
    const { path, isShown } = await callApi('POST /reveal', { body: { id } })
    if (!isShown) showToast(w.savedAt(path), <CopyButton text={path} label={w.copy} class="link" />)
  }
  return <ActionButton icon={FolderOpen} label={w.showInFolder} name={name} run={show} />
}
