/**
 * Lists the items that `put` and `leave` did not replicate.
 */
import type { LeftOut } from '../../node/api/api.ts'
import { escapeForTerminal } from './safe-text.ts'

/** Renders `title` followed by one indented line per item. Returns an empty string if there are no items. */
export function excludedPathLines(title: string, items: readonly LeftOut[] = []): string {
  if (items.length === 0) return ''
  return `${title}\n${items.map(({ path, reason }) => `  ${escapeForTerminal(path)}: ${escapeForTerminal(reason)}\n`).join('')}`
}
