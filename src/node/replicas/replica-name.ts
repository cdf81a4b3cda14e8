/**
 * How a copy is called. On the disk it bears its author, which makes it another share than one of the same name; others find it
 * under `replica of AUTHOR/NAME`, so that it never passes for a share of whoever keeps it, also where an older program lists it.
 */
import type { PeerKey } from '../../base/ports.ts'
import type { EntryKey } from '../../wire/entry.ts'
import type { OrderKey, ReplicaOrder } from '../../wire/replica-message.ts'

const ANNOUNCED = /^replica of ([1-9A-HJ-NP-Za-km-z]{40,})\//

export function nameOnDisk({ author }: Pick<OrderKey, 'author'>, name: string): string {
  return `${author} ${name}`
}

/** Of a copy, or of a path inside it. */
export function announcedPath({ author, name }: ReplicaOrder, inside: string): string {
  return `replica of ${author}/${name}${inside === '' ? '' : `/${inside}`}`
}

/** The author of a copy that somebody else keeps; undefined for what its provider shares. */
export function authorOf({ path }: Pick<EntryKey, 'path'>): PeerKey | undefined {
  return ANNOUNCED.exec(path)?.[1]
}
