/**
 * The Range header for one range of bytes (RFC 9110, section 14).
 */

/** A range of bytes; `end` is exclusive. */
export interface ByteRange {
  start: number
  end: number
}

/**
 * Parses a Range header. Returns undefined, meaning the whole file, for a header that is not understood,
 * including multiple ranges (section 14.2). Returns `unsatisfiable` if none of the requested bytes exist.
 */
export function parseRange(
  header: string | undefined,
  size: number
): ByteRange | 'unsatisfiable' | undefined {
  const [, first, last] = /^bytes=\s*(\d*)\s*-\s*(\d*)\s*$/i.exec(header ?? '') ?? []
  if (first === undefined || last === undefined || (first === '' && last === '')) return undefined
  if (first === '') {
    const count = Number(last)
    return count === 0 || size === 0 ? 'unsatisfiable' : { start: Math.max(0, size - count), end: size }
  }
  const start = Number(first)
  if (last !== '' && Number(last) < start) return undefined
  if (start >= size) return 'unsatisfiable'
  return { start, end: last === '' ? size : Math.min(size, Number(last) + 1) }
}
