import type { OfflineMember } from '../../node/api/search-shapes.ts'
import { type MemberDevice, memberStateOf, peerDisplayName } from '../api/live.ts'
import type { UiStrings } from '../words/en.ts'

/** Describes the state of a member's device, or when it was last seen. */
export function presenceText(
  { peerId, lastSeenAt }: Pick<MemberDevice, 'peerId' | 'lastSeenAt'>,
  w: UiStrings,
  state = memberStateOf(peerId) ?? 'offline'
): string {
  if (state === 'offline' && lastSeenAt !== undefined) return w.group.lastSeen(w.f.time(lastSeenAt))
  return w.group[state === 'left' ? 'hasLeft' : state]
}

/**
 * Describes when an offline member was last seen, and whether the stored copy of their file list is
 * incomplete.
 */
export function memberCatalogStatusText(member: OfflineMember, w: UiStrings): string {
  return w.keptList[member.list ?? 'whole'](peerDisplayName(member), presenceText(member, w, 'offline'))
}
