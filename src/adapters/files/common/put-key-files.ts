/**
 * Stores the keys of files encrypted by the `put` command, in `put-keys/`. Each key has its own file, which
 * is never rewritten, so a damaged file loses only one key.
 */

import { mkdir, readFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import * as z from 'zod'
import type { PutKey, PutKeyStore } from '../../../node/features/replicas/encrypted-copies.ts'
import { quarantineFile, writeAtomically } from '../../os/atomic-write.ts'
import { DataFolderGuard } from '../../os/data-folder-guard.ts'
import { diskError, isMissing } from './disk-error.ts'
import type { StateFileOptions } from './state-files.ts'
import { syncFolder } from './sync-folder.ts'

/** The key is in base64url, as in a share link. */
const SAVED = z.object({ key: z.base64url().length(43), name: z.string() })

export class PutKeyFiles implements PutKeyStore {
  readonly #folder: string
  readonly #options: StateFileOptions

  constructor(folder: string, options: StateFileOptions = {}) {
    this.#folder = folder
    this.#options = options
  }

  async save(copyName: string, { key, name }: PutKey): Promise<void> {
    const path = this.#pathOf(copyName)
    try {
      DataFolderGuard.checkWritable(this.#folder)
      await mkdir(this.#folder, { recursive: true, mode: 0o700 })
      await syncFolder(dirname(this.#folder))
      await writeAtomically(
        path,
        `${JSON.stringify({ key: Buffer.from(key).toString('base64url'), name })}\n`,
        { durable: true }
      )
    } catch (error) {
      throw diskError(error, 'write', path)
    }
  }

  async find(copyName: string): Promise<PutKey | undefined> {
    const path = this.#pathOf(copyName)
    const text = await readFile(path, 'utf8').catch(error => {
      if (!isMissing(error)) throw diskError(error, 'read', path)
    })
    if (text === undefined) return undefined
    try {
      const { key, name } = SAVED.parse(JSON.parse(text))
      return { key: new Uint8Array(Buffer.from(key, 'base64url')), name }
    } catch {
      // The parser's message may quote the key, so it is not logged.
      const aside = quarantineFile(path)
      this.#options.onCorrupt?.(aside, new Error('not a valid key file'))
      return undefined
    }
  }

  #pathOf(copyName: string): string {
    return join(this.#folder, `${copyName}.json`)
  }
}
