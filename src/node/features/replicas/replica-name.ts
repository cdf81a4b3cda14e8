/**
 * The names of replicas. The name on disk includes the author, to distinguish the replica from a share with
 * the same name. Peers find the replica under `replica of AUTHOR/NAME`, so that it is never mistaken for the
 * holder's own share.
 */
import type { PeerKey } from '../../../base/ports.ts'
import type { EntryKey } from '../../../wire/entry.ts'
import type { ReplicaOrder, ReplicaOrderKey } from '../../../wire/replica-message.ts'

const ANNOUNCED = /^replica of ([1-9A-HJ-NP-Za-km-z]{40,})\//

export function nameOnDisk({ author }: Pick<ReplicaOrderKey, 'author'>, name: string): string {
  return `${author} ${name}`
}

/** Returns the catalog path of a replica, or of a path inside it. */
export function announcedPath({ author, name }: ReplicaOrder, inside: string): string {
  return `replica of ${author}/${name}${inside === '' ? '' : `/${inside}`}`
}

/**
 * Returns the author if the entry belongs to a replica, or undefined if it belongs to one of its provider's
 * own shares.
 */
export function authorOf({ path }: Pick<EntryKey, 'path'>): PeerKey | undefined {
  return ANNOUNCED.exec(path)?.[1]
}
