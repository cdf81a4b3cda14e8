/**
 * Lists the items that `send`, `put` and `leave` left out.
 */
import { dirname } from 'node:path'
import { STATE_REASON } from '../../base/left-behind.ts'
import type { LeftOut } from '../../node/api/api.ts'
import { t } from '../language/language.ts'
import { escapeForTerminal } from './safe-text.ts'

/** Renders `title` followed by one indented line per item. Returns an empty string if there are no items. */
export function excludedPathLines(title: string, items: readonly LeftOut[] = []): string {
  if (items.length === 0) return ''
  return `${title}\n${mergeStateFiles(items)
    .map(({ path, reason }) => `  ${escapeForTerminal(path)}: ${escapeForTerminal(reason)}\n`)
    .join('')}`
}

/** Replaces the state files of each data folder with one item for that folder. */
export function mergeStateFiles(items: readonly LeftOut[]): LeftOut[] {
  const merged = items.map(item =>
    item.reason.includes(STATE_REASON)
      ? { path: dirname(item.path), reason: t`the node's state in this folder` }
      : item
  )
  return [...new Map(merged.map(item => [`${item.path}\0${item.reason}`, item])).values()]
}
