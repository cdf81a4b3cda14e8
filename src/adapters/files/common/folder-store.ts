/**
 * The directory nodes of fetched folders: one file per folder in `<data>/folders`.
 */
import { readFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import * as z from 'zod'
import { ownBytes } from '../../../base/own-bytes.ts'
import type { FolderNodes, FolderStore } from '../../../node/network/local-content/ports.ts'
import { writeAtomically } from '../../os/atomic-write.ts'
import { diskError, isMissing } from './disk-error.ts'
import { ensureFolderDurably } from './sync-folder.ts'

/** Base64-encoded directory nodes, by cid. */
const SAVED = z.array(z.tuple([z.string(), z.array(z.string())]))

export class JsonFolderStore implements FolderStore {
  readonly #folder: string

  constructor(folder: string) {
    this.#folder = folder
  }

  async save(key: string, all: FolderNodes): Promise<void> {
    const saved = [...all].map(([cid, nodes]) => [
      cid,
      nodes.map(node => Buffer.from(node).toString('base64'))
    ])
    try {
      await ensureFolderDurably(this.#folder)
      await writeAtomically(this.#pathOf(key), JSON.stringify(saved), { durable: true })
    } catch (error) {
      throw diskError(error, 'write', this.#pathOf(key))
    }
  }

  async load(key: string): Promise<FolderNodes | undefined> {
    try {
      const saved = SAVED.parse(JSON.parse(await readFile(this.#pathOf(key), 'utf8')))
      const decode = (node: string): Uint8Array => ownBytes(Buffer.from(node, 'base64'))
      return new Map(saved.map(([cid, nodes]) => [cid, nodes.map(decode)]))
    } catch (error) {
      if (isMissing(error)) return undefined
      throw diskError(error, 'read', this.#pathOf(key))
    }
  }

  async remove(key: string): Promise<void> {
    await rm(this.#pathOf(key), { force: true })
  }

  #pathOf(key: string): string {
    return join(this.#folder, `${key}.json`)
  }
}
