/**
 * What an announced change makes of the pages of its provider that are here: those that the new head names, or nothing.
 */
import type { PeerKey } from '../base/ports.ts'
import type { Announcement } from '../wire/announcement.ts'
import type { Entry } from '../wire/entry.ts'
import { WireError } from '../wire/errors.ts'
import type { Head } from '../wire/head.ts'
import { MAX_PAGE_ENTRIES } from '../wire/limits.ts'
import { type KeyedChange, keyedChanges, PageTree, type TreeChange } from './page-tree.ts'
import type { EntryStore } from './ports.ts'

/** Pages a delta may touch. Each takes 3 ms to take apart and encode again, in one go, and somebody else decides how many. */
export const MAX_DELTA_PAGES = 16

export type Delta = Pick<Announcement, 'baseSeq' | 'added' | 'removed'>

/** `put`: pages that are new. `hashes`: of all pages, in page order. */
export type DeltaPages =
  | { kind: 'fits'; put: TreeChange['put']; hashes: string[] }
  | { kind: 'too-wide' | 'misfit' | 'over-rate' }

/** Pays for work, in entries that are looked at: about 15 us each. False when there is not enough left for it. */
export type ChargeWork = (entries: number) => boolean

/**
 * @param hashes - the pages that the delta starts from, in page order
 * @param pay - asked before each part of the work
 */
export function changePages(
  store: EntryStore,
  { provider, pagesRoot }: Head,
  hashes: readonly string[],
  { added, removed }: Delta,
  pay: ChargeWork
): DeltaPages {
  if (!pay(hashes.length + added.length + removed.length)) return { kind: 'over-rate' }
  const tree = treeOf(store, provider, hashes)
  if (tree == null) return { kind: 'misfit' }
  const changes = keyedChanges(added, removed)
  const touched = tree.pagesTouchedBy(changes)
  if (touched > MAX_DELTA_PAGES) return { kind: 'too-wide' }
  if (!pay(Math.min(touched * MAX_PAGE_ENTRIES, tree.files))) return { kind: 'over-rate' }
  const change = applyOrNothing(tree, changes)
  if (change == null || Buffer.compare(tree.root(), pagesRoot) !== 0) return { kind: 'misfit' }
  return { kind: 'fits', put: change.put, hashes: tree.hashes() }
}

function treeOf(store: EntryStore, provider: PeerKey, hashes: readonly string[]): PageTree | undefined {
  const facts = new Map(store.facts(provider).map(page => [page.hash, page]))
  const pages = hashes.map(hash => facts.get(hash)).filter(page => page != null)
  if (pages.length < hashes.length) return undefined
  const entries = (hash: string): readonly Entry[] => store.page(provider, hash) ?? []
  return PageTree.over(
    pages.map(({ hash, count, firstKey }) => ({
      hash,
      count,
      bytes: 0,
      entries: () => entries(hash),
      ...(firstKey && { firstKey })
    }))
  )
}

function applyOrNothing(tree: PageTree, changes: readonly KeyedChange[]): TreeChange | undefined {
  try {
    return tree.apply(changes)
  } catch (error) {
    if (error instanceof WireError) return undefined
    throw error
  }
}
