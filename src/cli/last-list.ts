/**
 * Records which node has shown each terminal its last list, because every node numbers its own rows.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { groupNodeNames, nodeOfFolder } from '../adapters/system/group-node-folders.ts'
import { dataPath } from '../node/stored-state.ts'
import type { Context } from './context.ts'

export function recordListShown({ mainFolder, dataFolder, proc }: Context): void {
  if (groupNodeNames(mainFolder).length === 0) return

  mkdirSync(dataPath(mainFolder, 'last-lists'), { recursive: true, mode: 0o700 })
  // A command without a terminal uses the last list of any.
  for (const terminal of new Set([proc.terminal ?? '', '']))
    writeFileSync(pathOf(mainFolder, terminal), nodeOfFolder(dataFolder).name)
}

/** Returns the name of the node whose list this terminal has shown last, if that is recorded. */
export function nodeOfLastList({ mainFolder, proc }: Context): string | undefined {
  const path = pathOf(mainFolder, proc.terminal ?? '')
  return existsSync(path) ? readFileSync(path, 'utf8') : undefined
}

function pathOf(mainFolder: string, terminal: string): string {
  return join(dataPath(mainFolder, 'last-lists'), `terminal-${terminal.replaceAll(/\W/g, '-')}`)
}
