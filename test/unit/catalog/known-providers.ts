import type { OwnCatalog, PublishedHead } from '../../../src/catalog/own-catalog.ts'
import {
  type HeadVerdict,
  RemoteCatalogs,
  type RemoteCatalogsInit
} from '../../../src/catalog/remote-catalogs.ts'
import { decodeAnnouncement } from '../../../src/wire/announcement.ts'
import { MemoryEntryStore } from '../../support/memory-entry-store.ts'
import { entries, ownCatalog, peer, publishAll, type TestCatalog } from './fixtures.ts'

export const NOW = 1_750_000_000_000
export const TTL_S = 5_400
export const DAY_MS = 86_400_000
const SELF = peer('self')
export const NEIGHBOUR = peer('neighbour')

/** The verdict for a newer head of the known provider ana, with nothing to pull. */
export const ANA_UPDATED = { kind: 'learned', provider: peer('ana'), complete: true, isNew: false }

export function known(limits: RemoteCatalogsInit['limits'] = {}) {
  const store = new MemoryEntryStore()
  return { store, catalogue: new RemoteCatalogs({ self: SELF, store, now: NOW, limits }) }
}

export const provider = (name: string, ttlS = TTL_S): TestCatalog => ownCatalog(name, ttlS)

/** Pulls the missing pages directly from the provider `of`, and returns their number. */
export function pull(to: RemoteCatalogs, of: OwnCatalog): number {
  const head = of.currentHead?.head
  if (head == null) return 0
  const verdict = to.onPageList(head.provider, head.seq, of.pageList()?.hashes ?? [])
  if (verdict.kind !== 'pull') return 0
  for (const hash of verdict.missing) to.onPage(head.provider, of.pageBytes(hash) as Uint8Array)
  return verdict.missing.length
}

export const wantedOf = (catalogue: RemoteCatalogs): string[] =>
  Array.from(catalogue.pendingPulls(), ({ provider }) => provider)

export async function publishedProvider(name: string, count: number): Promise<TestCatalog> {
  const own = provider(name)
  own.change(entries(count, name), [])
  await publishAll(own, NOW)
  return own
}

export function announce(
  to: RemoteCatalogs,
  { signed, announcement }: PublishedHead,
  now = NOW
): HeadVerdict {
  return to.onAnnouncement(signed, decodeAnnouncement(announcement), NEIGHBOUR, now)
}
