/**
 * Converts the group backup of any release.
 */
import type { Backup } from '../adapters/files/common/backup-file.ts'
import { upgradeSavedSearch } from './saved-searches.ts'
import { withoutGuard } from './shares.ts'

export function upgradeBackup(backup: Backup): Backup {
  return {
    ...backup,
    shares: backup.shares.map(share => ({ ...share, incoming: withoutGuard(share.incoming) })),
    wants: backup.wants?.map(upgradeSavedSearch)
  }
}
