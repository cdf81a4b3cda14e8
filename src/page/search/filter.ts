import type { SearchQuery } from '../../node/api/api.ts'
import { DOCUMENT_TYPES, type FileKind } from '../ui/kinds.ts'

export interface ResultFilter {
  kind: FileKind | 'all'
  size: 'any' | 'small' | 'medium' | 'large'
  hideMine: boolean
}

export const NO_FILTER: ResultFilter = { kind: 'all', size: 'any', hideMine: false }

const SIZES = { any: '', small: 'size:<=10MB', medium: 'size:>=10MB size:<=1GB', large: 'size:>=1GB' }
const TYPES: Partial<Record<ResultFilter['kind'], readonly string[]>> = {
  picture: ['image'],
  video: ['video'],
  sound: ['audio'],
  text: DOCUMENT_TYPES
}

/**
 * Adds the user's result filter to a search query. The node does the filtering, so that all matches are
 * filtered, not just one result page.
 */
export function filteredQuery(
  words: string,
  { kind, size, hideMine }: ResultFilter
): Pick<SearchQuery, 'text' | 'without'> {
  const types = TYPES[kind]
  const without = [
    ...(hideMine ? ['own'] : []),
    ...(kind === 'other' ? [...Object.values(TYPES).flat(), 'inode'] : [])
  ]
  // The filter terms come first, because an unclosed quote in the user's words would swallow them.
  const text = [types && `mime:${types.join(',')}`, SIZES[size], words].filter(Boolean).join(' ')
  return { text, ...(without.length > 0 && { without: without.join(',') }) }
}

export function isFilterActive({ kind, size, hideMine }: ResultFilter): boolean {
  return kind !== 'all' || size !== 'any' || hideMine
}
