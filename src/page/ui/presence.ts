import type { Device } from '../api/live.ts'
import type { Words } from '../words/en.ts'

/** Whether a member's device is online, or when it last was. */
export function presenceText({ isConnected, isOnline, lastSeenAt }: Device, w: Words): string {
  if (isConnected || isOnline) return w.group.online
  return lastSeenAt === undefined ? w.group.offline : w.group.lastSeen(w.f.time(lastSeenAt))
}
