/**
 * The pages of a set of entries: the leaves of a binary trie over the bits of `pageKey`, most significant
 * first.
 *
 * A trie node is a single page while it has at most MAX_PAGE_ENTRIES entries, and splits otherwise. So the
 * pages depend only on the set, not on its history: peers with the same entries have the same page hashes,
 * and a change touches one page, or the few that split or merge. Rules: ../wire/SPEC.md, "Pages".
 */
import { binarySearchFirst } from '../base/binary-search-first.ts'
import type { Entry, EntryKey } from '../wire/entry.ts'
import { HASH_BYTES, MAX_PAGE_ENTRIES } from '../wire/limits.ts'
import { comparePageKeys, encodePage, pageHash, pageKey, pagesRoot } from '../wire/page.ts'

/** A page whose entries are loaded lazily, only when the page changes. */
export interface PageRef {
  hash: string
  count: number
  entries(): readonly Entry[]
  /** The key of the page's first entry, if known. */
  firstKey?: Uint8Array
}

export interface TreeChange {
  put: Array<{ hash: string; entries: readonly Entry[] }>
  dropped: string[]
}

/** An entry to add, or undefined for a removal, with its precomputed key. */
export interface KeyedChange {
  key: Uint8Array
  entry: Entry | undefined
}
type Item = KeyedChange

type Node =
  | { kind: 'page'; page: PageRef; fresh?: false }
  /** A page created by the current change, whose hash is not computed yet. */
  | { kind: 'page'; items: Item[]; fresh: true }
  | { kind: 'split'; left: Node; right: Node; count: number }

const KEY_BYTES = 2 * HASH_BYTES
const KEY_BITS = 8 * KEY_BYTES
const EMPTY: Node = { kind: 'page', items: [], fresh: true }

export class PageTree {
  #root: Node = EMPTY
  #pages: PageRef[] = []

  /**
   * Builds the tree from existing pages, using only the first key of each.
   *
   * Returns undefined if they cannot be the pages of any set of entries, e.g. because a peer uses a
   * non-standard layout.
   */
  static fromPages(pages: readonly PageRef[]): PageTree | undefined {
    const keyed = pages.map(page => ({
      page,
      key: page.count > 0 ? (page.firstKey ?? pageKey(page.entries()[0] as Entry)) : undefined
    }))
    if (keyed.some(({ key }) => key == null)) return undefined
    const root = buildTrie(keyed as Keyed[], 0)
    if (root == null) return undefined
    const tree = new PageTree()
    tree.#root = root
    tree.#pages = [...pages]
    return tree
  }

  /**
   * Adds and removes entries, and returns the pages that were created and dropped.
   *
   * An added entry replaces one with the same key. An entry that is both removed and added is present
   * afterwards. Removing an absent entry does nothing.
   *
   * @throws WireError when an added entry cannot be encoded; the tree is then unchanged
   */
  apply(keyed: readonly KeyedChange[]): TreeChange {
    const items = lastOfEach([...keyed])
    const touched: PageRef[] = []
    const root = change(this.#root, items, 0, touched)
    const put = new Map<string, readonly Entry[]>()
    const pages: PageRef[] = []
    this.#root = hashPages(
      root,
      page => pages.push(page),
      (page, entries) => put.set(page.hash, entries)
    )
    this.#pages = pages

    const dropped = touched.map(page => page.hash).filter(hash => !put.delete(hash))
    return { put: Array.from(put, ([hash, entries]) => ({ hash, entries })), dropped }
  }

  /** Returns the number of pages that a change would read, as a measure of its cost. */
  pagesTouchedBy(keyed: readonly KeyedChange[]): number {
    return countTouched(this.#root, lastOfEach([...keyed]), 0)
  }

  /** Pages in order of their keys. */
  get pages(): readonly PageRef[] {
    return this.#pages
  }

  /** Page hashes in order of their keys. */
  hashes(): string[] {
    return this.#pages.map(page => page.hash)
  }

  /** sha2-256 over the page hashes: `pagesRoot` of a head. */
  root(): Uint8Array {
    return pagesRoot(this.hashes())
  }

  /** Number of entries. */
  get entryCount(): number {
    return this.#pages.reduce((sum, page) => sum + page.count, 0)
  }
}

interface Keyed {
  page: PageRef
  key: Uint8Array
}

/**
 * Reconstructs the trie from its pages. Undefined if their keys are out of order, or a split node would fit
 * in one page.
 */
function buildTrie(pages: readonly Keyed[], depth: number): Node | undefined {
  if (pages.length === 0) return EMPTY
  if (pages.length === 1) return { kind: 'page', page: (pages[0] as Keyed).page }
  const count = pages.reduce((sum, { page }) => sum + page.count, 0)
  if (count <= MAX_PAGE_ENTRIES || depth === KEY_BITS) return undefined
  const middle = splitAt(pages, depth)
  if (!pages.slice(0, middle).every(({ key }) => bit(key, depth) === 0)) return undefined
  if (!pages.slice(middle).every(({ key }) => bit(key, depth) === 1)) return undefined
  const left = buildTrie(pages.slice(0, middle), depth + 1)
  const right = buildTrie(pages.slice(middle), depth + 1)
  return left && right && { kind: 'split', left, right, count }
}

/**
 * Computes the keys of a change. Removals go first, so an entry that is both removed and added is present
 * afterwards.
 */
export function keyedChanges(added: Iterable<Entry>, removed: Iterable<EntryKey>): KeyedChange[] {
  const items: Item[] = []
  for (const removal of removed) items.push({ key: pageKey(removal), entry: undefined })
  for (const entry of added) items.push({ key: pageKey(entry), entry })
  return items
}

/** Sorts the items by key, and keeps only the last item for each key. */
function lastOfEach(items: Item[]): Item[] {
  items.sort((a, b) => comparePageKeys(a.key, b.key))
  return items.filter((item, i) => {
    const next = items[i + 1]
    return next == null || comparePageKeys(item.key, next.key) !== 0
  })
}

function change(node: Node, items: readonly Item[], depth: number, touched: PageRef[]): Node {
  if (items.length === 0) return node
  if (node.kind === 'page') return divide(merge(itemsOf(node, touched), items), depth)
  const middle = splitAt(items, depth)
  const left = change(node.left, items.slice(0, middle), depth + 1, touched)
  const right = change(node.right, items.slice(middle), depth + 1, touched)
  const count = countOf(left) + countOf(right)
  if (count > MAX_PAGE_ENTRIES) return { kind: 'split', left, right, count }
  return { kind: 'page', items: [...allItems(left, touched), ...allItems(right, touched)], fresh: true }
}

function divide(items: Item[], depth: number): Node {
  if (items.length <= MAX_PAGE_ENTRIES) return { kind: 'page', items, fresh: true }
  const middle = splitAt(items, depth)
  const left = divide(items.slice(0, middle), depth + 1)
  const right = divide(items.slice(middle), depth + 1)
  return { kind: 'split', left, right, count: items.length }
}

function merge(old: Item[], changed: readonly Item[]): Item[] {
  return lastOfEach([...old, ...changed]).filter(item => item.entry != null)
}

function itemsOf(node: Node & { kind: 'page' }, touched: PageRef[]): Item[] {
  if (node.fresh) return node.items
  touched.push(node.page)
  return node.page.entries().map(entry => ({ key: pageKey(entry), entry }))
}

function allItems(node: Node, touched: PageRef[]): Item[] {
  if (node.kind === 'page') return itemsOf(node, touched)
  return [...allItems(node.left, touched), ...allItems(node.right, touched)]
}

function countOf(node: Node): number {
  if (node.kind === 'split') return node.count
  return node.fresh ? node.items.length : node.page.count
}

function countTouched(node: Node, items: readonly Item[], depth: number): number {
  if (items.length === 0) return 0
  if (node.kind === 'page') return 1
  const middle = splitAt(items, depth)
  return (
    countTouched(node.left, items.slice(0, middle), depth + 1) +
    countTouched(node.right, items.slice(middle), depth + 1)
  )
}

/** Computes the hashes of fresh pages, and visits all pages in order. */
function hashPages(
  node: Node,
  onPage: (page: PageRef) => void,
  onFresh: (page: PageRef, entries: readonly Entry[]) => void
): Node {
  if (node.kind === 'split') {
    const left = hashPages(node.left, onPage, onFresh)
    const right = hashPages(node.right, onPage, onFresh)
    return left === node.left && right === node.right ? node : { ...node, left, right }
  }
  if (!node.fresh) {
    onPage(node.page)
    return node
  }
  if (node.items.length === 0) return EMPTY
  const entries = node.items.map(item => item.entry as Entry)
  const page = pageOf(node.items, entries)
  onPage(page)
  onFresh(page, entries)
  return { kind: 'page', page }
}

function pageOf(items: readonly Item[], entries: readonly Entry[]): PageRef {
  const keys = items.map(item => item.key)
  const hash = pageHash(encodePage(entries, keys))
  return {
    hash,
    count: entries.length,
    entries: () => entries,
    firstKey: keys[0] as Uint8Array
  }
}

/**
 * Returns the index of the first item whose bit `depth` is 1. `items` must be sorted and share all earlier
 * bits.
 */
function splitAt(items: ReadonlyArray<{ key: Uint8Array }>, depth: number): number {
  return binarySearchFirst(items.length, i => bit((items[i] as { key: Uint8Array }).key, depth) === 1)
}

function bit(key: Uint8Array, index: number): number {
  return ((key[index >> 3] as number) >> (7 - (index & 7))) & 1
}
