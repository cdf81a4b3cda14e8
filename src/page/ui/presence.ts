import type { OfflineMember } from '../../node/api/search-shapes.ts'
import { type MemberDevice, peerDisplayName } from '../api/live.ts'
import type { UiStrings } from '../words/en.ts'

/** Describes whether a member's device is online, or when it was last seen. */
export function presenceText(
  { isConnected, isOnline, lastSeenAt }: Partial<MemberDevice>,
  w: UiStrings
): string {
  if (isConnected || isOnline) return w.group.online
  return lastSeenAt === undefined ? w.group.offline : w.group.lastSeen(w.f.time(lastSeenAt))
}

/**
 * Describes when an offline member was last seen, and whether the stored copy of their file list is
 * incomplete.
 */
export function memberCatalogStatusText(member: OfflineMember, w: UiStrings): string {
  return w.keptList[member.list ?? 'whole'](peerDisplayName(member), presenceText(member, w))
}
