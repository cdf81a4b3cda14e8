/**
 * Detects the loss of a stored file that restricts access, which would otherwise read as "no restrictions". A small file in
 * `witnesses/` states the least size, or number of changes, that it must have.
 */
import { hash } from 'node:crypto'
import { readFileSync, rmSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { debuglog } from 'node:util'
import { inData, isRestricting } from '../../../node/stored-state.ts'
import { writeAtomically } from '../../os/atomic-write.ts'
import { isMissing } from './disk-error.ts'
import { makeFolder, syncFolder } from './sync-folder.ts'

const debug = debuglog('p2pnode')

export class LossMarker {
  readonly path: string

  private constructor(path: string) {
    this.path = path
  }

  /** Undefined for a file whose loss widens no access. */
  static of(path: string, suffix = ''): LossMarker | undefined {
    return isRestricting(path)
      ? new LossMarker(join(inData(dirname(path), 'witnesses'), basename(path) + suffix))
      : undefined
  }

  /** 0 if the file need not exist. */
  expectedBytes(): number {
    return Number(this.#read()) || 0
  }

  /** Call it once the file is durable. */
  async expect(bytes: number): Promise<void> {
    await this.#write(String(bytes))
  }

  /** Whether the file had this content earlier, and other content since. Version 0.4.0 listed the versions of some files. */
  isSuperseded(text: string): boolean {
    return this.#read().split(' ').indexOf(digestOf(text)) > 0
  }

  /** Call it before the file is removed on purpose. */
  async release(): Promise<void> {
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

  /** Never rejects: the file itself matters more. */
  async #write(text: string): Promise<void> {
    if (this.#read() === text) return
    try {
      await makeFolder(dirname(this.path))
      await writeAtomically(this.path, text, { durable: false })
    } catch (error) {
      debug('cannot write %s: %s', this.path, error)
    }
  }
}

function digestOf(text: string): string {
  return hash('sha256', text).slice(0, 16)
}
