/**
 * Converts `shares.json`:
 *
 * - Up to 0.2.0, a share had no `network`, and a reshare listed its files in `only` and `cids`. Later, `only`
 *   remained as the sign of a folder.
 * - Up to 0.4.0, and after `group restore`, a share listed its private downloads in `withheld` and `incoming`.
 */
import { existsSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import * as z from 'zod'
import { LISTED_PRIVATE_PATHS } from '../adapters/files/common/backup-file.ts'
import { GroupFile } from '../adapters/files/common/group-file.ts'
import { JournaledList } from '../adapters/files/common/journaled-list.ts'
import { SHARE_SCHEMA } from '../adapters/files/share/share-store.ts'
import { SqliteDownloadedFileIndex } from '../adapters/sqlite/index.ts'
import { type DownloadedFileRow, newRow } from '../node/files/downloaded-files/downloaded-file-index.ts'
import { type ListedPrivatePaths, privatePathsOfShare } from '../node/files/share/privacy/listed-paths.ts'
import { OPEN_NETWORK } from '../node/files/share/share-ports.ts'
import { dataPath } from '../node/stored-state.ts'
import { openFileIndex } from './hash-cache.ts'
import type { Migration, MigrationContext } from './migration.ts'

const OLD_SHARE = SHARE_SCHEMA.extend({
  ...LISTED_PRIVATE_PATHS,
  network: z.string().optional(),
  only: z.array(z.string()).optional(),
  cids: z.array(z.string().nullable()).optional()
})
type OldShare = z.infer<typeof OLD_SHARE>

/** A download id that 0.3.0 and 0.4.0 wrote into `incoming`, to keep earlier releases from sharing anything. */
const GUARD = 'needs-newer-version'

export const SHARES: Migration = {
  reads: ['shares.json', 'shares.json.journal'],
  async run(context) {
    const { data, withLedger } = context
    const kind = { schema: OLD_SHARE, keyOf: ({ id }: OldShare) => id }
    const list = new JournaledList<OldShare>(dataPath(data, 'shares.json'), kind, context)
    const shares = await list.load()

    const paths = shares.flatMap(share =>
      privatePathsOfShare({ ...share, incoming: withoutGuard(share.incoming) })
    )
    if (paths.length > 0) await withLedger(ledger => ledger.importRecords({ files: [], paths }))

    await upgradeReshares(
      shares.filter(({ kind }) => kind === 'download'),
      context
    )

    const network = shares.every(share => share.network) ? undefined : await networkOf(data)
    await list.update(
      shares.map(({ withheld: _withheld, incoming: _incoming, cids: _cids, only, ...share }) => ({
        ...share,
        ...(only && { isFolder: true }),
        network: share.network ?? network
      }))
    )
    await list.rewrite()
  }
}

/** Whether an earlier release wrote the share list. All but 0.1.0, which had no networks, numbered its elements. */
export async function hasOldShareList(data: string): Promise<boolean> {
  const path = dataPath(data, 'shares.json')
  const text = existsSync(path) ? await readFile(path, 'utf8') : ''
  return text.includes('"format":') || (text.includes('"id":') && !text.includes('"network":'))
}

export function withoutGuard(incoming: ListedPrivatePaths['incoming']): ListedPrivatePaths['incoming'] {
  return incoming?.filter(({ id }) => id !== GUARD)
}

async function networkOf(data: string): Promise<string> {
  // A node may leave because its group file is damaged. Its shares are then archived.
  if (existsSync(dataPath(data, 'group-leaving.json'))) return OPEN_NETWORK
  return (await new GroupFile(dataPath(data, 'group.json')).load())?.id ?? OPEN_NETWORK
}

async function upgradeReshares(reshares: OldShare[], context: MigrationContext): Promise<void> {
  if (reshares.length === 0) return

  using placed = new SqliteDownloadedFileIndex(dataPath(context.data, 'placed.db'), context.onCorrupt)

  // A current reshare has no `cids` either, but it has a network.
  for (const share of reshares.filter(({ cids, network }) => (cids ? cids.length > 0 : !network)))
    await indexFiles(share, placed, context)
}

/** Moves a reshare's file list into the index. The reshare measures the files once their disk is present. */
async function indexFiles(
  share: OldShare,
  placed: SqliteDownloadedFileIndex,
  context: MigrationContext
): Promise<void> {
  const root = share.only ? share.path : dirname(share.path)
  const paths = share.only ?? [basename(share.path)]
  const cids = share.cids ?? (await lastCidsAt(root, paths, context))

  const rows = paths.map((path, i): DownloadedFileRow => {
    const cid = cids[i] ?? ''
    const written = { cid, size: 0, stamp: null, digests: null }
    return { ...newRow(path, path), wanted: written, written, origin: cid === 'changed' ? cid : 'public' }
  })

  const id = `${share.id} ${root}`
  if (placed.localCopy(id) === undefined)
    placed.create({ id, target: '', root, isFolder: true, share: { id: share.id, real: root } })
  placed.write(id, { rows, isDurable: true })
}

/** 0.1.0 did not store the downloaded cids. With the last hashed ones instead, later edits stay private. */
async function lastCidsAt(
  root: string,
  paths: readonly string[],
  context: MigrationContext
): Promise<Array<string | undefined>> {
  const index = openFileIndex(context)
  try {
    return paths.map(path => index.lastCidAt(join(root, path)))
  } finally {
    await index.close()
  }
}
