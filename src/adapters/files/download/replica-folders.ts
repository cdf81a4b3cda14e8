/**
 * The layout of `<data>/replicas`: each replica in `files/CID/AUTHOR`, and its signed replica order in
 * `orders/CID.AUTHOR`.
 */
import type { Dirent } from 'node:fs'
import { readdir, readFile, rm, rmdir } from 'node:fs/promises'
import { dirname, join, relative, sep } from 'node:path'
import { type ReplicaFolders, replicaId } from '../../../node/features/replicas/stored-replica.ts'
import type { ReplicaOrderKey } from '../../../wire/replica-message.ts'
import { TEMPORARY_SUFFIX, writeAtomically } from '../../os/atomic-write.ts'
import { diskError, errorCode, isMissing } from '../common/disk-error.ts'
import { ensureFolderDurably } from '../common/sync-folder.ts'
import { diskOf } from './free-space-check.ts'
import { isOwnPartFile } from './part-file.ts'

export class DiskReplicaFolders implements ReplicaFolders {
  readonly #root: string
  readonly #self: string

  constructor(root: string, self: string) {
    this.#root = root
    this.#self = self
  }

  pathOf({ cid, author }: ReplicaOrderKey): string {
    return join(this.#root, 'files', cid, author)
  }

  async files(key: ReplicaOrderKey): ReturnType<ReplicaFolders['files']> {
    const folder = this.pathOf(key)
    return (await filesIn(folder))
      .filter(({ name }) => !isOwnPartFile(name, this.#self))
      .map(({ parentPath, name }) => {
        const absolute = join(parentPath, name)
        return { absolute, path: relative(folder, absolute).split(sep).slice(1).join('/').normalize('NFC') }
      })
  }

  async saveReplicaOrder(key: ReplicaOrderKey, envelope: Uint8Array): Promise<void> {
    const path = this.#orderPath(key)
    try {
      await ensureFolderDurably(dirname(path))
      await writeAtomically(path, envelope, { durable: true })
    } catch (error) {
      throw diskError(error, 'write', path)
    }
  }

  async loadReplicaOrders(): Promise<Map<string, Uint8Array>> {
    const orders = new Map<string, Uint8Array>()
    for (const { parentPath, name } of await filesIn(join(this.#root, 'orders')))
      if (!name.endsWith(TEMPORARY_SUFFIX))
        orders.set(name, new Uint8Array(await readFile(join(parentPath, name))))
    return orders
  }

  async remove(key: ReplicaOrderKey): Promise<void> {
    const folder = this.pathOf(key)
    try {
      await rm(folder, { recursive: true, force: true })
      await rm(this.#orderPath(key), { force: true })
      await rmdir(dirname(folder))
    } catch (error) {
      // The cid's folder may still hold another author's replica.
      if (!isMissing(error) && errorCode(error) !== 'ENOTEMPTY') throw diskError(error, 'delete', folder)
    }
  }

  async freeBytes(): Promise<number> {
    return (await diskOf(join(this.#root, 'files'))).freeBytes
  }

  #orderPath(key: ReplicaOrderKey): string {
    return join(this.#root, 'orders', replicaId(key))
  }
}

async function filesIn(folder: string): Promise<Dirent[]> {
  try {
    return (await readdir(folder, { recursive: true, withFileTypes: true })).filter(entry => entry.isFile())
  } catch (error) {
    if (isMissing(error)) return []
    throw diskError(error, 'read', folder)
  }
}
