/**
 * What `put` and `leave` did not copy.
 */
import type { LeftOut } from '../../node/api/api.ts'
import { safe } from './safe-text.ts'

/** One indented line for each item, after `title`; empty when there are none. */
export function leftOutLines(title: string, items: readonly LeftOut[] = []): string {
  if (items.length === 0) return ''
  return `${title}\n${items.map(({ path, reason }) => `  ${safe(path)}: ${safe(reason)}\n`).join('')}`
}
