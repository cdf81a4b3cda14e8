/**
 * Up to 0.10.0, a local copy had its own record of its origin, in `identity` and `requested`, and up to 0.6.0 it
 * had no placement. A download stored its owner's folder as text, in `identity`.
 */
import { basename, join } from 'node:path'
import { DiskDownloadStore, JsonShareStore } from '../adapters/files/index.ts'
import { SqliteDownloadedFileIndex } from '../adapters/sqlite/index.ts'
import type { DownloadRecord, RemotePath } from '../node/files/download/download-record.ts'
import { type LocalCopy, savedPathOf } from '../node/files/downloaded-files/downloaded-file-index.ts'
import { compareLocations, type OwnedFolder, originFrom } from '../node/files/placement/origin.ts'
import { hasChosenName, type Placement } from '../node/files/placement/placements.ts'
import { dataPath } from '../node/stored-state.ts'
import type { Migration, MigrationContext } from './migration.ts'

type OldCopy = LocalCopy & {
  identity?: string | undefined
  requested?: { cid: string; place?: RemotePath } | undefined
}

export const ORIGINS: Migration = {
  reads: ['placed.db', 'downloads'],
  async run(context) {
    const { data, onCorrupt } = context
    const downloads = new DiskDownloadStore(dataPath(data, 'downloads'), onCorrupt)
    for (const { record } of await downloads.load()) {
      const { identity, ...rest } = record as DownloadRecord & { identity?: string }
      if (identity !== undefined) await downloads.save({ ...rest, owned: ownedFolderIn(identity) })
    }

    using placed = new SqliteDownloadedFileIndex(dataPath(data, 'placed.db'), onCorrupt)

    const copies: OldCopy[] = placed.copies()
    if (copies.length === 0) return

    addPlacements(copies, placed)
    for (const { id, identity, requested } of copies)
      if (identity ?? requested)
        placed.write(id, { copy: { identity: undefined, requested: undefined } as Partial<OldCopy> })
    await placed.sync()

    await useOwnersNames(placed, context)
  }
}

function ownedFolderIn(identity: string | undefined): OwnedFolder | undefined {
  const [signer, share, path] = JSON.parse(identity ?? '[]')
  return signer && { signer, share, path }
}

/** Where a copy and its placement disagree, the reshares extend the rules of the copy's origin to the other. */
function addPlacements(copies: readonly OldCopy[], placed: SqliteDownloadedFileIndex): void {
  const existing = new Map(placed.placements().map(each => [each.copy, each]))
  const recreated = new Set(existing.values().flatMap(({ madeFolder, path }) => (madeFolder ? [path] : [])))

  for (const copy of copies) {
    const { identity, requested, cid = requested?.cid } = copy
    const origin = originFrom({ cid, owned: ownedFolderIn(identity), place: requested?.place })
    const known = existing.get(copy.id)

    // A preview or a replica needs no placement, and has no owner or share.
    const isSaved = origin.peer !== undefined || (cid && (copy.share ?? (copy.isFolder && !requested)))
    if (known === undefined && isSaved) {
      const placement = placementOf(copy, placed)
      placed.savePlacement({ ...placement, origin, isGone: recreated.has(placement.path) || undefined })
    }

    if (known === undefined || origin.peer === undefined) continue
    if (known.origin.peer === undefined) placed.savePlacement({ ...known, origin })
    else if (compareLocations(origin, known.origin) !== 'same')
      placed.savePlacement({ ...known, formerOrigin: origin })
  }
}

function placementOf(copy: OldCopy, placed: SqliteDownloadedFileIndex): Omit<Placement, 'origin'> {
  const { id, root, target, isFolder, isSelection, identity, requested } = copy
  const [row] = isFolder ? [] : placed.rows(id)
  const path = isFolder ? root : join(root, row === undefined ? basename(target) : savedPathOf(row))

  const place = requested?.place
  const folderKind = isSelection ? 'selection' : 'folder'
  return {
    copy: id,
    path,
    name: basename(place?.path ?? path),
    place,
    isDownload: isFolder && place?.pinned !== undefined && identity === undefined,
    kind: isFolder ? folderKind : 'file',
    chosenBy: place?.isDefault ? 'node' : 'user'
  }
}

/** Up to 0.8.0, the reshare of a folder had the name that the user gave the directory. */
async function useOwnersNames(placed: SqliteDownloadedFileIndex, context: MigrationContext): Promise<void> {
  const store = new JsonShareStore(dataPath(context.data, 'shares.json'), context)
  const reshares = (await store.load()).filter(
    ({ kind, called }) => kind === 'download' && called === undefined
  )
  const unnamed = new Map(reshares.map(each => [each.id, each]))

  const named = placed.placements().flatMap(placement => {
    const { copy, path, name, kind, isGone } = placement
    if (kind === 'file' || isGone || hasChosenName(placement)) return []

    const link = placed.localCopy(copy)?.share
    const share = link && unnamed.get(link.id)
    return share && [path, link.real].includes(share.path) ? { ...share, called: name.normalize() } : []
  })
  await store.update(named)
}
