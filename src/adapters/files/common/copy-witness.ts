/**
 * Detects that the whole data folder was copied, as when it is restored from a backup. A file states its own ctime, which no copy keeps.
 */
import { mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { inData } from '../../../node/stored-state.ts'

/** FAT stores times in steps of two seconds. */
const TOLERANCE_MS = 3_000

export function isCopied(data: string): boolean {
  const stats = statSync(pathIn(data), { throwIfNoEntry: false })
  if (stats?.size) return Math.abs(stats.ctimeMs - Number(readFileSync(pathIn(data), 'utf8'))) > TOLERANCE_MS
  markOriginal(data)
  return false
}

export function markOriginal(data: string): void {
  const path = pathIn(data)
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 })
  // A network disk has its own clock.
  writeFileSync(path, '', { mode: 0o600 })
  writeFileSync(path, String(statSync(path).ctimeMs))
}

function pathIn(data: string): string {
  return join(inData(data, 'witnesses'), 'original')
}
