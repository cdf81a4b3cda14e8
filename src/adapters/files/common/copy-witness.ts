/**
 * Detects that the whole data folder was copied, as when it is restored from a backup. A file states when it was written: a copy
 * is created or written later. A new owner or mode changes only its ctime, which decides alone on disks without birth times.
 */
import { mkdirSync, readFileSync, type Stats, statSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { inData } from '../../../node/stored-state.ts'

/** FAT stores times in steps of two seconds. */
const TOLERANCE_MS = 3_000

export function isCopied(data: string): boolean {
  const stats = statSync(pathIn(data), { throwIfNoEntry: false })
  if (!stats?.size) {
    markOriginal(data)
    return false
  }
  const { ctimeMs, mtimeMs, birthtimeMs } = stats
  const [time, identity] = readFileSync(pathIn(data), 'utf8').split(' ')
  const writtenAt = Number(time)
  // Releases stated no identity.
  const isOther = identity === undefined ? birthtimeMs > writtenAt : identity !== identityOf(stats)
  const differs = (time: number): boolean => Math.abs(time - writtenAt) > TOLERANCE_MS
  return differs(ctimeMs) && (differs(mtimeMs) || birthtimeMs === 0 || isOther)
}

export function markOriginal(data: string): void {
  const path = pathIn(data)
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 })
  // A network disk has its own clock.
  writeFileSync(path, '', { mode: 0o600 })
  const stats = statSync(path)
  writeFileSync(path, `${stats.ctimeMs} ${identityOf(stats)}`)
}

/** On macOS and Windows, a copy can keep the birth time. */
function identityOf({ ino, birthtimeMs }: Stats): string {
  return `${ino}-${birthtimeMs}`
}

function pathIn(data: string): string {
  return join(inData(data, 'witnesses'), 'original')
}
