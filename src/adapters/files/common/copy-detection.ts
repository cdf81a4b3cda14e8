/**
 * Detects that the whole data folder was copied, as when it is restored from a backup. A marker file records its write time and
 * its own identity (inode and birth time); a copy of it is created or written later. A change of owner or mode alters only the
 * ctime, but on disks without birth times the ctime is the only evidence of a copy. The marker is recreated each time that it is
 * written, so that an earlier marker does not match even if it is copied over the current one.
 */
import { mkdirSync, readFileSync, rmSync, type Stats, statSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { DataFolderCopy } from '../../../node/share/privacy/ports.ts'
import { dataPath } from '../../../node/stored-state.ts'

/** FAT stores times in steps of two seconds. */
const TOLERANCE_MS = 3_000

/** Returns undefined if the data folder is the original. Creates the marker file if there is none. */
export function detectDataFolderCopy(data: string): DataFolderCopy | undefined {
  const path = pathIn(data)
  const stats = statSync(path, { throwIfNoEntry: false })
  if (!stats?.size) return void markDataFolderAsOriginal(data)
  const { ctimeMs, mtimeMs, birthtimeMs } = stats
  // Marker files of earlier releases contain only the time, or lack the folder's identity.
  const [time, identity, folder] = readFileSync(path, 'utf8').split(' ')
  const markedAt = Number(time)
  const isOther = identity === undefined ? birthtimeMs > markedAt : identity !== identityOf(stats)
  const differs = (time: number): boolean => Math.abs(time - markedAt) > TOLERANCE_MS
  const isBornLater = markedAt < birthtimeMs && birthtimeMs <= ctimeMs
  const isCopy = differs(ctimeMs) ? differs(mtimeMs) || birthtimeMs === 0 || isOther : isOther && isBornLater
  if (!isCopy) return undefined
  return { markedAt, isInPlace: isOther && folder === identityOf(statSync(dirname(path))) }
}

export function markDataFolderAsOriginal(data: string): void {
  const path = pathIn(data)
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 })
  rmSync(path, { force: true })
  // Takes the time from the file, because a network disk has its own clock.
  writeFileSync(path, '', { mode: 0o600 })
  const stats = statSync(path)
  writeFileSync(path, `${stats.ctimeMs} ${identityOf(stats)} ${identityOf(statSync(dirname(path)))}`)
}

/** Includes the inode, because a copy can keep the birth time on macOS and Windows. */
function identityOf({ ino, birthtimeMs }: Stats): string {
  return `${ino}-${birthtimeMs}`
}

function pathIn(data: string): string {
  return join(dataPath(data, 'witnesses'), 'original')
}
