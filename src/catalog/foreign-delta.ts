/**
 * Applies an announced delta to a provider's cached pages. The result is used only if it matches the new
 * head.
 */

import type { PeerKey } from '../base/ports.ts'
import { tryOrUndefined } from '../base/try-or-undefined.ts'
import type { Announcement } from '../wire/announcement.ts'
import type { Entry } from '../wire/entry.ts'
import { WireError } from '../wire/errors.ts'
import type { Head } from '../wire/head.ts'
import { MAX_PAGE_ENTRIES } from '../wire/limits.ts'
import { keyedChanges, PageTree, type TreeChange } from './page-tree.ts'
import type { EntryStore } from './ports.ts'

/**
 * Maximum catalog pages that a delta may touch. Each takes 3 ms to decode and re-encode synchronously, and
 * the remote peer controls their number.
 */
export const MAX_DELTA_PAGES = 16

export type Delta = Pick<Announcement, 'baseSeq' | 'added' | 'removed'>

/** `put` holds the new catalog pages, and `hashes` the hashes of all pages, in page order. */
export type DeltaPages =
  { kind: 'fits'; put: TreeChange['put']; hashes: string[] } | { kind: 'too-wide' | 'misfit' | 'over-rate' }

/**
 * Charges a work budget, in entries processed (about 15 µs each). Returns false if the budget is
 * insufficient.
 */
export type ChargeWorkBudget = (entries: number) => boolean

/**
 * @param hashes - the catalog pages that the delta starts from, in page order
 * @param charge - called before each stage of the work
 */
export function applyDeltaToPages(
  store: EntryStore,
  { provider, pagesRoot }: Head,
  hashes: readonly string[],
  { added, removed }: Delta,
  charge: ChargeWorkBudget
): DeltaPages {
  if (!charge(hashes.length + added.length + removed.length)) return { kind: 'over-rate' }
  const tree = treeOf(store, provider, hashes)
  if (tree == null) return { kind: 'misfit' }
  const changes = keyedChanges(added, removed)
  const touched = tree.pagesTouchedBy(changes)
  if (touched > MAX_DELTA_PAGES) return { kind: 'too-wide' }
  if (!charge(Math.min(touched * MAX_PAGE_ENTRIES, tree.entryCount))) return { kind: 'over-rate' }
  const change = tryOrUndefined(WireError, () => tree.apply(changes))
  if (change == null || Buffer.compare(tree.root(), pagesRoot) !== 0) return { kind: 'misfit' }
  return { kind: 'fits', put: change.put, hashes: tree.hashes() }
}

function treeOf(store: EntryStore, provider: PeerKey, hashes: readonly string[]): PageTree | undefined {
  const summaries = new Map(store.pageSummaries(provider).map(page => [page.hash, page]))
  const pages = hashes.map(hash => summaries.get(hash)).filter(page => page != null)
  if (pages.length < hashes.length) return undefined
  const entries = (hash: string): readonly Entry[] => store.page(provider, hash) ?? []
  return PageTree.fromPages(
    pages.map(({ hash, count, firstKey }) => ({
      hash,
      count,
      entries: () => entries(hash),
      ...(firstKey && { firstKey })
    }))
  )
}
