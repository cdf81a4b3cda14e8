/**
 * Sort orders for lists of files and folders, shared by the node and the web interface.
 */
import { compareNames } from './hit-folders.ts'

export const SORT_KEYS = ['name', 'size', 'modified', 'format', 'duration'] as const
export type SortKey = (typeof SORT_KEYS)[number]

interface Sortable {
  name: string
  path: string
  size: number
  modified: number
  mime: string
  duration?: number | undefined
}

export function itemComparator(sort: SortKey, order: 'asc' | 'desc'): (a: Sortable, b: Sortable) => number {
  const sign = order === 'asc' ? 1 : -1
  const compare = (a: Sortable, b: Sortable): number => {
    if (sort === 'name') return 0
    return sort === 'format' ? compareNames(a.mime, b.mime) : (a[sort] ?? 0) - (b[sort] ?? 0)
  }
  return (a, b) => sign * (compare(a, b) || compareNames(a.name, b.name) || compareNames(a.path, b.path))
}
