import type { SearchQuery } from '../../node/api/api.ts'
import { type Kind, TEXT_TYPES } from '../ui/kinds.ts'

export interface ResultFilter {
  kind: Kind | 'all'
  size: 'any' | 'small' | 'medium' | 'large'
  hideMine: boolean
}

export const NO_FILTER: ResultFilter = { kind: 'all', size: 'any', hideMine: false }

const SIZES = { any: '', small: 'size:<=10MB', medium: 'size:>=10MB size:<=1GB', large: 'size:>=1GB' }
const TYPES: Partial<Record<ResultFilter['kind'], readonly string[]>> = {
  picture: ['image'],
  video: ['video'],
  sound: ['audio'],
  text: TEXT_TYPES
}

/** The node applies the filter, so that it covers all matches and not just those of one page. */
export function filtered(
  words: string,
  { kind, size, hideMine }: ResultFilter
): Pick<SearchQuery, 'text' | 'without'> {
  const types = TYPES[kind]
  const without = [
    ...(hideMine ? ['own'] : []),
    ...(kind === 'other' ? [...Object.values(TYPES).flat(), 'inode'] : [])
  ]
  // They come first, because an open quote would take in whatever follows it.
  const text = [types && `mime:${types.join(',')}`, SIZES[size], words].filter(Boolean).join(' ')
  return { text, ...(without.length > 0 && { without: without.join(',') }) }
}

export function isNarrowed({ kind, size, hideMine }: ResultFilter): boolean {
  return kind !== 'all' || size !== 'any' || hideMine
}
