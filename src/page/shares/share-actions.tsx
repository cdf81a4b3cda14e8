import { FolderUp, Send } from 'lucide'
import { isAdmin } from '../api/client.ts'
import { Icon } from '../ui/icon.tsx'
import { uiStrings } from '../words/ui-strings.ts'
import { promptForAudience } from './dropped.ts'
import { openSendPicker, openSharePicker } from './picking.ts'

/**
 * The two ways to give files to others. An account that is no administrator can only share files of its own
 * device.
 */
export function ShareActions() {
  const w = uiStrings.value
  if (!isAdmin.value)
    return (
      <button type="button" class="main" onClick={shareFromDevice}>
        <Icon of={FolderUp} />
        {w.ask.share}
      </button>
    )

  return (
    <>
      <button type="button" aria-haspopup="dialog" data-sends onClick={openSendPicker}>
        <Icon of={Send} />
        {w.frame.sendOnce}
      </button>
      <button type="button" class="main" aria-haspopup="dialog" onClick={openSharePicker}>
        <Icon of={FolderUp} />
        {w.frame.shareFolder}
      </button>
    </>
  )
}

/** The input is not in the page, because a phone's menu closes while the user chooses. */
function shareFromDevice(): void {
  const input = Object.assign(document.createElement('input'), { type: 'file', multiple: true })
  input.addEventListener('change', () => {
    const files = [...(input.files ?? [])].map(file => ({ file, path: file.name }))
    if (files.length > 0) promptForAudience(files)
  })
  input.click()
}
