/**
 * Up to 0.4.0, the peer store was `datastore`, or `group-datastore` in a group. It was also the folder's lock, so
 * this step runs before all others, and before today's lock is taken.
 */
import { existsSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { syncFolder, TEMPORARY_SUFFIX } from '../adapters/os/atomic-write.ts'
import { renameFile } from '../adapters/os/rename.ts'
import {
  type DataFolder,
  isFolder,
  openOrRecreate,
  toOpenError,
  writeBarrier
} from '../adapters/system/data-folder.ts'
import { dataPath } from '../node/stored-state.ts'

/** The first that exists is the active store. */
const OLD_STORES = ['group-datastore', 'datastore'] as const

/**
 * Moves the active store to `peers`, and replaces both stores with plain files, which stop those releases from
 * starting. Opening a store takes its locks, so this fails while such a release runs.
 *
 * @throws NodeError `conflict` or `disk`
 */
export async function retirePeerStores(data: string): Promise<DataFolder['damage']> {
  const stores = OLD_STORES.map(name => dataPath(data, name))
  try {
    const damage = stores.some(isFolder) ? await replaceStores(data, stores) : []
    for (const store of stores.map(each => each + TEMPORARY_SUFFIX).filter(isFolder))
      await rm(store, { recursive: true })
    return damage
  } catch (error) {
    throw await toOpenError(data, error as Error)
  }
}

async function replaceStores(data: string, stores: readonly string[]): Promise<DataFolder['damage']> {
  const folders = stores.filter(isFolder)
  const damage: DataFolder['damage'] = []
  await using locks = new AsyncDisposableStack()
  for (const folder of folders) {
    const { contents, close } = await openOrRecreate(data, folder)
    locks.defer(close)
    damage.push(...contents.damage)
  }

  // Windows cannot rename a folder with open files, so the locks are released first. If another node takes the
  // lock in between, its open files make the rename fail.
  if (process.platform === 'win32') await locks.disposeAsync()

  const peers = dataPath(data, 'peers')
  for (const store of stores) {
    if (folders.includes(store)) {
      await rm(store + TEMPORARY_SUFFIX, { recursive: true, force: true })
      await renameFile(store, existsSync(peers) ? store + TEMPORARY_SUFFIX : peers)
    }
    writeBarrier(store)
  }

  await syncFolder(data)
  return damage
}
