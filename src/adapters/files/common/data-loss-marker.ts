/**
 * Detects the loss of a stored file that restricts access, which would otherwise read as "no restrictions". A
 * marker file in `witnesses/` records the minimum size, or number of changes, that the stored file must have.
 */
import { readFileSync, rmSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { debuglog } from 'node:util'
import { dataPath, restrictsAccess } from '../../../node/stored-state.ts'
import { writeAtomically } from '../../os/atomic-write.ts'
import { isMissing } from './disk-error.ts'
import { ensureFolderDurably, syncFolder } from './sync-folder.ts'

const debug = debuglog('p2pnode')

export class DataLossMarker {
  readonly path: string

  private constructor(path: string) {
    this.path = path
  }

  /** Returns the marker for the file at `path`, or undefined if losing that file cannot widen access. */
  static forFile(path: string, suffix = ''): DataLossMarker | undefined {
    return restrictsAccess(path)
      ? new DataLossMarker(join(dataPath(dirname(path), 'witnesses'), basename(path) + suffix))
      : undefined
  }

  /** Returns the recorded minimum size of the protected file, or 0 if that file need not exist. */
  expectedBytes(): number {
    return Number(this.#read()) || 0
  }

  /** Records the minimum size of the protected file. Call it once that file is durable. */
  async setExpectedBytes(bytes: number): Promise<void> {
    await this.#write(String(bytes))
  }

  /** Removes the marker. Call it before deliberately removing the protected file. */
  async remove(): Promise<void> {
    rmSync(this.path, { force: true })
    await syncFolder(dirname(this.path))
  }

  #read(): string {
    try {
      return readFileSync(this.path, 'utf8')
    } catch (error) {
      if (!isMissing(error)) debug('cannot read %s: %s', this.path, error)
      return ''
    }
  }

  /** Never rejects, because a failure to write the marker must not fail the write of the file itself. */
  async #write(text: string): Promise<void> {
    if (this.#read() === text) return
    try {
      await ensureFolderDurably(dirname(this.path))
      await writeAtomically(this.path, text, { durable: false })
    } catch (error) {
      debug('cannot write %s: %s', this.path, error)
    }
  }
}
