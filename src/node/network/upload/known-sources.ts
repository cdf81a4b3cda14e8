/**
 * Selects the peers to list in response to a request for other sources of a file.
 */
import type { PeerKey } from '../../../base/ports.ts'
import type { EntryStore } from '../../../catalog/index.ts'
import type { BlockSource } from '../../../swarm/index.ts'
import type { KnownSource } from '../../../wire/file-message.ts'
import { MAX_SOURCES } from '../../../wire/limits.ts'
import type { Uploads } from './uploads.ts'

export interface SourceInfo {
  self: PeerKey
  /** The catalog entries that providers have announced. */
  store: Pick<EntryStore, 'byCid'>
  uploads: Pick<Uploads, 'fetchersOf' | 'recordFetcher'>
  /** This node's downloads. `sourcesOf` returns the peers from which a file is being fetched. */
  downloads: BlockSource & { sourcesOf(root: string): PeerKey[] }
  /** Files and folders that this node shares. */
  own: BlockSource
  /** Looks up the addresses of `peer` that may be disclosed to `requester`. */
  contacts: { addressesFor(requester: PeerKey, peer: PeerKey): Promise<string[]> }
}

export async function knownSources(
  root: string,
  requester: PeerKey,
  { self, store, uploads, downloads, own, contacts }: SourceInfo
): Promise<KnownSource[]> {
  // Downloaders of restricted content do not serve it, and must not learn of one another.
  const held = (await own.find(root, requester)) ?? (await downloads.find(root, requester))
  const isPublic = held !== undefined && held.restricted !== true
  const fetchers = isPublic ? [...uploads.fetchersOf(root), ...downloads.sourcesOf(root)] : []
  if (isPublic) uploads.recordFetcher(requester, root)
  const peers = new Set([...fetchers, ...store.byCid(root).map(({ provider }) => provider)])
  peers.delete(requester)
  peers.delete(self)
  const sources: KnownSource[] = []
  const candidates = [...peers]
  while (candidates.length > 0 && sources.length < MAX_SOURCES) {
    // Look up the addresses in parallel, because each lookup can take a tick of a busy event loop, and the
    // requester's block requests wait until this list of sources is sent.
    const lookups = candidates
      .splice(0, MAX_SOURCES - sources.length)
      .map(async peer => ({ peer, addresses: await contacts.addressesFor(requester, peer) }))
    sources.push(...(await Promise.all(lookups)).filter(({ addresses }) => addresses.length > 0))
  }
  return sources
}
