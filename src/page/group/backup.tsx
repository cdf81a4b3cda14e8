import { Download } from 'lucide'
import { useState } from 'preact/hooks'
import type { Group } from '../../node/api/group-shapes.ts'
import { callApi } from '../api/client.ts'
import { PathPicker } from '../shares/folder-picker.tsx'
import { Icon } from '../ui/icon.tsx'
import { Option } from '../ui/option.tsx'
import { uiStrings } from '../words/ui-strings.ts'

export function BackupOption({ group }: { group: Group }) {
  const w = uiStrings.value.group
  const [isPicking, setPicking] = useState(false)
  const [saved, setSaved] = useState<string>()
  const save = async (folder: string): Promise<void> => {
    const name = group.name.replace(/[^\p{L}\p{N}]+/gu, '-').replace(/^-|-$/g, '') || 'group'
    const time = new Date().toISOString().slice(0, 19).replace(/\D/g, '-')
    const path = `${folder.replace(/[\\/]$/, '')}/${[...name].slice(0, 32).join('')}-${time}.key`
    setSaved((await callApi('POST /group/backup', { body: { path } })).path)
    setPicking(false)
  }
  return (
    <Option
      label={w.backupTitle}
      hint={group.isFounder ? w.backupHelp : w.backupMember}
      below={<p role="status">{saved !== undefined && <bdi>{w.backupSaved(saved)}</bdi>}</p>}
    >
      <button type="button" aria-haspopup="dialog" onClick={() => setPicking(true)}>
        <Icon of={Download} />
        {w.backup}
      </button>
      {isPicking && (
        <PathPicker
          title={w.backupWhere}
          label={uiStrings.value.folders.placeHere}
          onFolder={({ path }) => save(path)}
          onClose={() => setPicking(false)}
        />
      )}
    </Option>
  )
}
