/**
 * Converts the state of follows and of their authors:
 *
 * - 0.2.0 had no local copy for a follow, but only the file lists of its updates.
 * - Up to 0.3.0, a follower stored no checkpoint of its author's history, and an author only its last number.
 */
import { existsSync } from 'node:fs'
import { relative, sep } from 'node:path'
import { JsonFollowStore, VersionHistoryFile } from '../adapters/files/common/follow-files.ts'
import { DiskDownloadStore, SeqFile } from '../adapters/files/index.ts'
import { FOLDER_VERSION_ENVELOPE, openEnvelope } from '../adapters/libp2p/announce/envelope.ts'
import { SqliteDownloadedFileIndex } from '../adapters/sqlite/index.ts'
import type { SavedFollow } from '../node/features/follow/ports.ts'
import type { DownloadRecord } from '../node/files/download/download-record.ts'
import { findDownloadToReplace } from '../node/files/download/owners.ts'
import { type DownloadedFileRow, newRow } from '../node/files/downloaded-files/downloaded-file-index.ts'
import { historyPointOf } from '../node/files/versions/history.ts'
import { dataPath } from '../node/stored-state.ts'
import { decodeVersion } from '../wire/follow-message.ts'
import type { Migration } from './migration.ts'

export const FOLLOWS: Migration = {
  reads: ['follows.json'],
  async run({ data, onCorrupt }) {
    const store = new JsonFollowStore(dataPath(data, 'follows.json'), { onCorrupt })
    const follows = await store.load()
    const downloads = await new DiskDownloadStore(dataPath(data, 'downloads'), onCorrupt).load()
    const updates = downloads.map(({ record }) => record).filter(({ update }) => update !== undefined)
    updates.sort((a, b) => a.createdAt - b.createdAt)

    using placed = new SqliteDownloadedFileIndex(dataPath(data, 'placed.db'), onCorrupt)

    for (const follow of follows.filter(({ isNew }) => !isNew)) {
      const signed = await openEnvelope(Buffer.from(follow.version ?? '', 'base64'), FOLDER_VERSION_ENVELOPE)
      if (signed === undefined) continue

      const version = decodeVersion(signed.payload)
      follow.mark ??= historyPointOf(version)
      adoptLastUpdate(follow, updates, placed)
    }

    await store.save(follows)
  }
}

export const VERSION_HISTORY: Migration = {
  reads: ['version-seq.json'],
  async run({ data, onCorrupt }) {
    if (existsSync(dataPath(data, 'version-history.json'))) return

    const firstRunSeq = await new SeqFile(dataPath(data, 'version-seq.json'), { onCorrupt }).load()
    await new VersionHistoryFile(data, { onCorrupt }).save({ firstRunSeq, shares: [] })
  }
}

/** Makes the local copy of a follow's last update the follow's own. Without one, the follow rebuilds it. */
function adoptLastUpdate(
  saved: SavedFollow,
  allUpdates: readonly DownloadRecord[],
  placed: SqliteDownloadedFileIndex
): void {
  const { name, path: root } = saved
  if (placed.copies({ target: root }).some(({ follow }) => follow?.id === saved.id)) return

  const updates = allUpdates.filter(({ target }) => target === root)
  const { id, root: savedAt } =
    placed.localCopy(findDownloadToReplace({ name, target: root }, updates)?.copy ?? '') ?? {}
  if (id === undefined || savedAt !== root) return
  if (saved.applied !== undefined && placed.totals(id).written === 0) return

  // The first update checks every selected file anyway, and one that `only` excludes would stay pending.
  const settled = placed.rowsWithState(id, ['pending', 'waiting']).map(row => ({ ...row, state: null }))

  const orphans = saved.conflicts.flatMap(({ path, savedAs }): DownloadedFileRow[] => {
    const inside = relative(root, path).replaceAll(sep, '/')
    return savedAs === null && !placed.row(id, inside) ? [{ ...newRow(inside, inside), state: 'orphan' }] : []
  })

  const interrupted = updates
    .filter(({ state }) => state !== 'done')
    .flatMap(({ copy }) => (placed.localCopy(copy) ? [...placed.rows(copy)] : []))
    .map(
      (row): DownloadedFileRow => ({
        ...(placed.row(id, row.source) ?? row),
        placing: row.placing,
        state: 'pending'
      })
    )

  const follow = {
    id: saved.id,
    cid: '',
    marks: [],
    keepsDeleted: saved.keepDeleted === true,
    isAdopting: false
  }
  placed.write(id, {
    copy: { follow, hasFinished: false, removed: undefined },
    rows: [...settled, ...orphans, ...interrupted],
    isDurable: true
  })
}
