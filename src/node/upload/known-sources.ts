/**
 * Whom a node names to a peer that asks who else has a file.
 */
import type { PeerKey } from '../../base/ports.ts'
import type { EntryStore } from '../../catalog/index.ts'
import type { BlockSource } from '../../swarm/index.ts'
import type { KnownSource } from '../../wire/file-message.ts'
import { MAX_SOURCES } from '../../wire/limits.ts'
import type { Uploads } from './uploads.ts'

export interface SourceInfo {
  self: PeerKey
  /** Who announces what. */
  store: Pick<EntryStore, 'byCid'>
  uploads: Pick<Uploads, 'fetchersOf' | 'onFetching'>
  /** `sourcesOf`: peers from which a file is being fetched. */
  downloads: BlockSource & { sourcesOf(root: string): PeerKey[] }
  /** Files and folders that this node shares. */
  own: BlockSource
  /** Where `asker` may look for a peer. */
  contacts: { addressesFor(asker: PeerKey, peer: PeerKey): Promise<string[]> }
}

export async function knownSources(
  root: string,
  asker: PeerKey,
  { self, store, uploads, downloads, own, contacts }: SourceInfo
): Promise<KnownSource[]> {
  // Downloaders of restricted content do not serve it, and must not learn of one another.
  const held = (await own.find(root, asker)) ?? (await downloads.find(root, asker))
  const isPublic = held !== undefined && held.restricted !== true
  const fetchers = isPublic ? [...uploads.fetchersOf(root), ...downloads.sourcesOf(root)] : []
  if (isPublic) uploads.onFetching(asker, root)
  const peers = new Set([...fetchers, ...store.byCid(root).map(({ provider }) => provider)])
  peers.delete(asker)
  peers.delete(self)
  const named: KnownSource[] = []
  const candidates = [...peers]
  while (candidates.length > 0 && named.length < MAX_SOURCES) {
    // In parallel: the asker's block requests wait behind this answer, and each lookup can take a turn of a busy event loop.
    const lookups = candidates
      .splice(0, MAX_SOURCES - named.length)
      .map(async peer => ({ peer, addresses: await contacts.addressesFor(asker, peer) }))
    named.push(...(await Promise.all(lookups)).filter(({ addresses }) => addresses.length > 0))
  }
  return named
}
