/**
 * Selects the shares that a requester may list. Access is checked for every page.
 */
import type { PeerKey } from '../../base/ports.ts'
import type { ListedShare } from './entries/folder-pages.ts'
import type { ShareList } from './share-list.ts'
import { announcedName } from './share-name.ts'
import type { SharePorts } from './share-ports.ts'

/** @param peer - undefined for this node's own users */
export function listedShares(list: ShareList, allows: SharePorts['allows'], peer?: PeerKey): ListedShare[] {
  return list
    .all()
    .filter(offer => !list.isWithdrawn(offer))
    .filter(({ saved: { to } }) => peer === undefined || to === 'all' || allows(to, peer))
    .map(({ saved, entries, listing, isUnlisted, marksIn }) => ({
      ...entries.listed,
      id: saved.id,
      name: announcedName(saved),
      listing,
      restricted: saved.to !== 'all' || undefined,
      isCopy: marksIn === undefined || undefined,
      isUnlisted: peer !== undefined && isUnlisted
    }))
}
