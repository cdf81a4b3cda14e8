/**
 * Detects the loss of a stored file that restricts access, which would otherwise read as "no restrictions". A small file in
 * `witnesses/` states the least size that it must have.
 */
import { readFileSync, rmSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { debuglog } from 'node:util'
import { inData, isRestricting } from '../../../node/stored-state.ts'
import { writeAtomically } from '../../os/atomic-write.ts'
import { isMissing } from './disk-error.ts'
import { makeFolder, syncFolder } from './sync-folder.ts'

const debug = debuglog('p2pnode')

export class Witness {
  readonly #path: string

  private constructor(path: string) {
    this.#path = path
  }

  /** Undefined for a file whose loss widens no access. */
  static of(path: string, suffix = ''): Witness | undefined {
    return isRestricting(path)
      ? new Witness(join(inData(dirname(path), 'witnesses'), basename(path) + suffix))
      : undefined
  }

  /** 0 if the file need not exist. */
  expectedBytes(): number {
    try {
      return Number(readFileSync(this.#path, 'utf8')) || 0
    } catch (error) {
      if (!isMissing(error)) debug('cannot read %s: %s', this.#path, error)
      return 0
    }
  }

  /** Call it once the file is durable. Never rejects, because the file itself was saved. */
  async expect(bytes: number): Promise<void> {
    if (this.expectedBytes() === bytes) return
    try {
      await makeFolder(dirname(this.#path))
      await writeAtomically(this.#path, String(bytes), { durable: false })
    } catch (error) {
      debug('cannot write %s: %s', this.#path, error)
    }
  }

  /** Call it before the file is removed on purpose. */
  async release(): Promise<void> {
    rmSync(this.#path, { force: true })
    await syncFolder(dirname(this.#path))
  }
}
