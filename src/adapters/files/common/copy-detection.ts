/**
 * Detects that the whole data folder was copied, as when it is restored from a backup. A marker file records
 * its write time and its own identity (inode and birth time); a copy of it is created or written later. A
 * change of owner or mode alters only the ctime, but on disks without birth times the ctime is the only
 * evidence of a copy. The marker is recreated each time that it is written, so that an earlier marker does
 * not match even if it is copied over the current one.
 *
 * Until the user confirms a copy, its marker also records the period for which privacy records may be
 * missing.
 */
import { mkdirSync, readFileSync, rmSync, type Stats, statSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { DataFolderCopy } from '../../../node/files/share/privacy/ports.ts'
import { dataPath } from '../../../node/stored-state.ts'
import { renameFileSync } from '../../os/rename.ts'

/** FAT stores times in steps of two seconds. */
export const TOLERANCE_MS = 3_000

/** Returns undefined if the data folder is the original. Creates the marker file if there is none. */
export function detectDataFolderCopy(data: string): DataFolderCopy | undefined {
  const path = pathIn(data)
  const stats = statSync(path, { throwIfNoEntry: false })
  if (!stats?.size) return void markDataFolderAsOriginal(data)
  const { ctimeMs, mtimeMs, birthtimeMs } = stats
  const [time, identity, folder, since, foundAt] = readFileSync(path, 'utf8').split(' ')
  const markedAt = Number(time)
  const isOther = identity !== identityOf(stats)
  const differs = (time: number): boolean => Math.abs(time - markedAt) > TOLERANCE_MS
  const isBornLater = markedAt < birthtimeMs && birthtimeMs <= ctimeMs
  const isCopy = differs(ctimeMs) ? differs(mtimeMs) || birthtimeMs === 0 || isOther : isOther && isBornLater

  if (isCopy) {
    const isInPlace = isOther && folder === identityOf(statSync(dirname(path)))
    return { markedAt: Number(since ?? time), isInPlace }
  }
  return since === undefined
    ? undefined
    : { markedAt: Number(since), foundAt: Number(foundAt), isInPlace: false }
}

/** @param unconfirmed - the copy from which this data folder began, unless the user has confirmed it */
export function markDataFolderAsOriginal(data: string, unconfirmed?: DataFolderCopy): void {
  const path = pathIn(data)
  const next = `${path}.tmp`
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 })
  rmSync(next, { force: true })

  // Takes the time from the file, because a network disk has its own clock.
  writeFileSync(next, '', { mode: 0o600 })
  const stats = statSync(next)
  const fields = [stats.ctimeMs, identityOf(stats), identityOf(statSync(dirname(path)))]
  if (unconfirmed !== undefined) fields.push(unconfirmed.markedAt, unconfirmed.foundAt ?? stats.ctimeMs)

  writeFileSync(next, fields.join(' '), { flush: unconfirmed !== undefined })
  renameFileSync(next, path)
}

/** Includes the inode, because a copy can keep the birth time on macOS and Windows. */
function identityOf({ ino, birthtimeMs }: Stats): string {
  return `${ino}-${birthtimeMs}`
}

function pathIn(data: string): string {
  return join(dataPath(data, 'witnesses'), 'original')
}
