/**
 * Writes small files on a full disk, which refuses a new file but still allows renaming and overwriting an
 * existing one. The downgrade barriers (files that keep old releases from using a data folder) also work when
 * empty, so each can give up its disk block to one small file.
 */
import {
  closeSync,
  fchmodSync,
  fsyncSync,
  ftruncateSync,
  openSync,
  rmSync,
  statSync,
  writeFileSync
} from 'node:fs'
import { debuglog } from 'node:util'
import { TEMPORARY_SUFFIX } from './atomic-write.ts'
import { renameFileSync } from './rename.ts'

/**
 * The text of a downgrade barrier, the file that replaces each legacy store. Versions up to 0.2.0 ignore
 * `format.json`, but fail on such a file.
 */
export const DOWNGRADE_BARRIER_TEXT = `This data folder needs p2pnode 0.5.0 or newer.
Do not delete this file: it keeps older versions from publishing private files.
`

const debug = debuglog('p2pnode')

export function isNoSpaceError(error: unknown): boolean {
  const { code, cause } = error as NodeJS.ErrnoException
  return code === 'ENOSPC' || code === 'EDQUOT' || (Error.isError(cause) && isNoSpaceError(cause))
}

/**
 * Creates a file of mode 0600 in the disk block of the placeholder file `barrier`.
 *
 * @throws `failure`, the error of the ordinary write, if it is not a disk-full error, or the file still
 * cannot be written
 */
export function writeUsingReservedSpace(
  path: string,
  content: string | Uint8Array,
  barrier: string,
  failure: unknown
): void {
  if (!isNoSpaceError(failure) || !sizeOf(barrier)) throw failure
  const temporary = path + TEMPORARY_SUFFIX
  renameFileSync(barrier, temporary)
  try {
    writeFileSync(barrier, '')
    overwrite(temporary, content)
    renameFileSync(temporary, path)
  } catch (error) {
    debug('cannot write %s in a spare block: %s', path, error)
    renameFileSync(temporary, barrier)
    overwrite(barrier, DOWNGRADE_BARRIER_TEXT)
    throw failure
  }
}

/**
 * Deletes a file, if it exists. If the placeholder file `barrier` is empty, it takes over the deleted file's
 * disk block.
 */
export function deleteAndReserveSpace(path: string, barrier: string | undefined): void {
  try {
    if (barrier !== undefined && sizeOf(barrier) === 0 && sizeOf(path)) {
      renameFileSync(path, barrier)
      overwrite(barrier, DOWNGRADE_BARRIER_TEXT)
    }
  } catch (error) {
    debug('cannot return the block of %s: %s', path, error)
  }
  rmSync(path, { force: true })
}

function overwrite(path: string, content: string | Uint8Array): void {
  using opened = new DisposableStack()
  const fd = opened.adopt(openSync(path, 'r+'), closeSync)
  fchmodSync(fd, 0o600)
  writeFileSync(fd, content)
  ftruncateSync(fd, Buffer.byteLength(content))
  fsyncSync(fd)
}

function sizeOf(path: string): number | undefined {
  return statSync(path, { throwIfNoEntry: false })?.size
}
