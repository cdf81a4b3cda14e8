/**
 * The items that uploads to an inbox have skipped. The node never sees them, so the browser stores them until
 * the user dismisses them.
 */
import { signal } from '@preact/signals'
import type { ShareError } from '../../node/api/api.ts'
import type { GroupFolder, LeftOutItems } from '../../node/api/group-folder-shapes.ts'

const KEY = 'p2pnode-skipped-uploads'
/** The maximum number of items stored for one inbox. */
const MAX_ITEMS = 1_000

/** The items by the id of their inbox, newest first. */
export const skippedUploads = signal(load())

function load(): Readonly<Record<string, ShareError[] | undefined>> {
  return JSON.parse(localStorage.getItem(KEY) ?? '{}')
}

function store(inbox: string, items: ShareError[]): void {
  skippedUploads.value = { ...load(), [inbox]: items.length > 0 ? items.slice(0, MAX_ITEMS) : undefined }
  localStorage.setItem(KEY, JSON.stringify(skippedUploads.value))
}

export function addSkippedUploads(inbox: string, items: readonly ShareError[]): void {
  store(inbox, [...items, ...withoutPathsOf(items, load()[inbox])])
}

export function dismissSkippedUploads(inbox: string): void {
  store(inbox, [])
}

/** Returns what the node leaves out of a hand-in, and what uploads have skipped. */
export function leftOutOf({ id, leftOut, handIns = [] }: GroupFolder): LeftOutItems {
  const { items = [], total = 0 } = leftOut ?? {}
  const skipped = withoutPathsOf([...items, ...handIns], skippedUploads.value[id])

  return { items: [...skipped, ...items], total: total + skipped.length }
}

function withoutPathsOf(
  known: ReadonlyArray<{ path: string }>,
  items: readonly ShareError[] = []
): ShareError[] {
  const paths = new Set(known.map(({ path }) => path))
  return items.filter(({ path }) => !paths.has(path))
}
