/**
 * Computes the cids of the folders that have changed, and encodes their directory nodes.
 */
import {
  buildDirectory,
  cidText,
  type DirectoryEntry,
  editShards,
  encodedLinkSize,
  fileDagSize,
  isSharded,
  isShardedLegacy,
  parseCid,
  rootSlotOf,
  type ShardStore
} from '../../../content/index.ts'
import type { DatabaseFile } from '../database-file.ts'
import { summariseFolder } from './folder-summary.ts'
import { escapeName, unescapeName } from './schema.ts'

const NAMES_PER_STEP = 1_000

type Subfolder = [
  name: string,
  cid: string,
  dagSize: number,
  earlier: string | null,
  earlierDagSize: number,
  modified: number
]
type FileLink = [name: string, cid: string, size: number]

const SUBFOLDERS =
  'select name, cid, dag_size, earlier, earlier_dag_size, modified from folder where parent = ? and files > 0 and length(cid) > 0'
const FILES = 'select name, cid, size from file where folder = ? and withheld is null'

interface Built {
  cid: string
  dagSize: number
}

/**
 * Computes the cids of the changed folders, each after its subfolders. The root gets a cid even without
 * files.
 */
export function* computeFolderCids(database: DatabaseFile, section: number): Generator<void, void> {
  database
    .sql(`insert into folder (section, path, name, cid) values (?, '', '', null)
      on conflict do update set cid = nullif(cid, '')`)
    .run(section)
  const changed = database
    .arrayRowStatement(
      'select id from folder indexed by folder_by_cid where cid is null and section = ? order by length(path) desc'
    )
    .all(section) as unknown as Array<[number]>
  for (const [id] of changed) {
    yield* buildFolder(database, id)
    yield
  }
}

/**
 * Returns the directory entries of a folder. The cids of its subfolders must be up to date.
 *
 * @param isLegacy - use the subfolder cids that version 0.1.0 computed
 */
export function entriesIn(database: DatabaseFile, folder: number, isLegacy: boolean): DirectoryEntry[] {
  const files = (database.arrayRowStatement(FILES).all(folder) as unknown as FileLink[]).map(fileEntry)
  const subfolders = database.arrayRowStatement(SUBFOLDERS).all(folder) as unknown as Subfolder[]
  // A file that has become a folder is briefly listed as both. `buildDirectory` keeps the last entry of each
  // name.
  return [...files, ...subfolders.map(each => folderEntry(each, isLegacy))]
}

function* buildFolder(database: DatabaseFile, id: number): Generator<void, void> {
  const folder = database.sql('select path, files, link_bytes, is_sharded from folder where id = ?').get(id)
  const fileBytes = folder?.link_bytes as number
  const subfolders = database.arrayRowStatement(SUBFOLDERS).all(id) as unknown as Subfolder[]
  const bytesOf = (isLegacy: boolean): number =>
    subfolders.reduce(
      (sum, [name, , dagSize, earlier, earlierDagSize]) =>
        sum +
        encodedLinkSize({
          name: unescapeName(name),
          dagSize: isLegacy && earlier ? earlierDagSize : dagSize
        }),
      0
    )
  const needsShards = isSharded(fileBytes, bytesOf(false))
  const differs =
    needsShards !== isShardedLegacy(fileBytes, bytesOf(true)) || subfolders.some(each => each[3] !== null)
  if (needsShards && !folder?.is_sharded) yield* markAllStale(database, id)
  if (!needsShards && folder?.is_sharded)
    for (const table of ['shard', 'stale']) database.sql(`delete from ${table} where folder = ?`).run(id)
  const built = needsShards
    ? yield* updateShards(database, id)
    : buildDirectory(entriesIn(database, id, false))
  const earlier = differs ? buildDirectory(entriesIn(database, id, true), isShardedLegacy) : undefined
  const newest = database
    .sql('select max(modified) as time from file where folder = ? and withheld is null')
    .get(id)
  database
    .sql(
      'update folder set cid = ?, dag_size = ?, earlier = ?, earlier_dag_size = ?, is_sharded = ?, modified = ? where id = ?'
    )
    .run(
      folder?.files || folder?.path === '' ? built.cid : '',
      built.dagSize,
      earlier?.cid ?? null,
      earlier?.dagSize ?? null,
      Number(needsShards),
      subfolders.reduce((time, each) => Math.max(time, each[5]), Number(newest?.time)),
      id
    )
  summariseFolder(database, id)
}

function* markAllStale(database: DatabaseFile, folder: number): Generator<void, void> {
  for (const from of ['file where folder', 'folder where parent'])
    for (let after: string | undefined = ''; after !== undefined; yield) {
      const names = database
        .arrayRowStatement(`select name from ${from} = ? and name > ? order by name limit ${NAMES_PER_STEP}`)
        .all(folder, after) as unknown as Array<[string]>
      for (const name of names.map(([stored]) => unescapeName(stored)))
        database.sql('insert or ignore into stale values (?, ?, ?)').run(folder, rootSlotOf(name), name)
      after = names[NAMES_PER_STEP - 1]?.[0]
    }
}

/**
 * Updates a sharded directory, one slot of its root shard at a time, so that a huge folder's names are never
 * all in memory.
 */
function* updateShards(database: DatabaseFile, folder: number): Generator<void, Built> {
  const store: ShardStore = {
    get: slots =>
      database.sql('select bytes from shard where folder = ? and slots = ?').get(folder, slots)?.bytes as
        | Uint8Array
        | undefined,
    set: (slots, bytes) =>
      void (bytes === undefined
        ? database.sql('delete from shard where folder = ? and slots = ?').run(folder, slots)
        : database.sql('insert or replace into shard values (?, ?, ?)').run(folder, slots, bytes))
  }
  const entryAt = (name: string): DirectoryEntry | undefined => {
    const subfolder = database.arrayRowStatement(`${SUBFOLDERS} and name = ?`).get(folder, escapeName(name))
    if (subfolder !== undefined) return folderEntry(subfolder as unknown as Subfolder, false)
    const file = database.arrayRowStatement(`${FILES} and name = ?`).get(folder, escapeName(name))
    return file && fileEntry(file as unknown as FileLink)
  }
  for (const { slot } of database.sql('select distinct slot from stale where folder = ?').all(folder)) {
    const names = database
      .arrayRowStatement('delete from stale where folder = ? and slot = ? returning name')
      .all(folder, slot as number) as unknown as Array<[string]>
    editShards(store, new Map(names.map(([name]) => [name, entryAt(name)])))
    yield
  }
  const { digest, dagSize } = editShards(store, new Map())
  return { cid: cidText('dag-pb', digest), dagSize }
}

function fileEntry([name, cid, size]: FileLink): DirectoryEntry {
  const { codec, digest } = parseCid(cid)
  return { name: unescapeName(name), codec, digest, dagSize: fileDagSize(size), isFolder: false }
}

function folderEntry(
  [name, cid, dagSize, earlier, earlierDagSize]: Subfolder,
  isLegacy: boolean
): DirectoryEntry {
  const [text, size] = isLegacy && earlier !== null ? [earlier, earlierDagSize] : [cid, dagSize]
  return {
    name: unescapeName(name),
    codec: 'dag-pb',
    digest: parseCid(text).digest,
    dagSize: size,
    isFolder: true
  }
}
