import type { GroupMember } from '../../node/api/api.ts'
import { t } from '../language/language.ts'
import { formatDuration } from './units.ts'

/** Describes whether a member's device is online, or when it was last seen. */
export function presenceText(
  { isConnected, isOnline, hasLeft, lastSeenAt }: Partial<GroupMember['devices'][number]>,
  now: number
): string {
  if (isConnected || isOnline) return t`online`
  if (hasLeft) return t`has left`
  return lastSeenAt === undefined
    ? t`offline`
    : t`last seen ${formatDuration(Math.max(0, now - lastSeenAt))} ago`
}
