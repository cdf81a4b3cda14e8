import type { Group } from '../../node/api/api.ts'
import { t } from '../language/language.ts'
import { escapeForTerminal } from './safe-text.ts'

export function networkName(group: Group | null | undefined): string {
  if (!group) return t`open network`
  const name = escapeForTerminal(group.name)
  if (group.isRemoved) return t`group ${name} (removed by its founder)`
  return group.isFounder ? t`group ${name} (founder)` : t`group ${name}`
}
