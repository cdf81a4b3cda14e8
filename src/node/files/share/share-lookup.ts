/**
 * Finds shares and their entries by local path. A path is matched by its real path. If it no longer exists,
 * it is matched against the path that the user gave when sharing.
 */
import { isAbsolute, join, resolve } from 'node:path'
import type { Entry } from '../../../wire/entry.ts'
import type { FolderId } from '../../../wire/follow-message.ts'
import { conflictError, NodeError, notFoundError } from '../../api/errors.ts'
import { containsRealPath, isInside, pathInside } from '../../paths.ts'
import { realPath } from '../placement/real-path.ts'
import type { ActiveShare } from './active-share.ts'
import { WITHHELD_ERRORS } from './privacy/verdicts.ts'
import type { ShareScanner } from './share-ports.ts'

export interface LocatedEntry extends Pick<Entry, 'cid' | 'name' | 'size'> {
  /** For a folder, the number of published paths that are missing from `cid` without being deleted. */
  unavailable?: number | undefined
  /** The folder's id, if it can be followed. */
  folder?: FolderId
}

/** Returns the share whose root is at a path. */
export async function shareAt(
  path: string,
  shares: readonly ActiveShare[],
  scanner: Pick<ShareScanner, 'inspect'>
): Promise<ActiveShare | undefined> {
  if (!isAbsolute(path)) return undefined
  const real = await realPath(path, scanner)
  // The given path matches even if it now resolves elsewhere, because a user who unshares a symlink means the
  // share made through it.
  const at = (candidate: string | undefined): ActiveShare | undefined =>
    shares.find(each => each.real === candidate)
  return at(real) ?? resolveByGivenRoots(path, shares).map(at).find(Boolean)
}

/**
 * Returns the error for a `target` that is not a share. The message names the share that contains it, if
 * there is one.
 */
export async function notAShareError(
  target: string,
  shares: readonly ActiveShare[],
  scanner: Pick<ShareScanner, 'inspect'>
): Promise<NodeError> {
  const own = shares.filter(({ saved }) => saved.kind === 'share')
  const [containing] = isAbsolute(target) ? await sharesContaining(target, own, scanner) : []
  const folder = containing?.share.saved.path
  const message =
    folder === undefined
      ? `${target} is not shared; see: p2pnode shares`
      : `${target} is inside the share ${folder}; if it is not excluded yet, exclude it by adding the line /${containing?.inside.replace(/[\\*?[\]]/g, '\\$&')} to ${join(folder, '.p2pignore')}`
  return new NodeError({ code: 'not-found', message, ...(folder === undefined && { reason: 'not-shared' }) })
}

/**
 * Returns the entry that peers see for a local path.
 *
 * @throws NodeError `not-found` if the path is in no share, `conflict` if it is not hashed yet
 */
export async function entryAt(
  path: string,
  shares: readonly ActiveShare[],
  scanner: Pick<ShareScanner, 'inspect'>
): Promise<LocatedEntry> {
  const containing = await sharesContaining(path, shares, scanner)
  const [first] = containing
  if (first === undefined)
    throw notFoundError(`${path} is not shared; share it with: p2pnode share PATH`, 'not-shared')
  // A download inside a downloaded folder is a separate share, so every containing share is tried.
  for (const { share, inside } of containing) {
    const found = share.entries.entryAt(inside)
    if (found === undefined) continue
    const folder = { share: share.saved.id, path: inside.normalize('NFC') }
    if (share.unavailablePathsIn === undefined || share.entries.folderAt(folder.path)?.cid !== found.cid)
      return found
    const unavailable = share.unavailablePathsIn(folder.path).length
    return { ...found, folder, ...(unavailable > 0 && { unavailable }) }
  }
  const isHashing = first.share.view().state === 'scanning'
  if (first.share.isWithheld?.(first.inside))
    throw notFoundError(withheldMessage(path, first.share), 'left-out')
  if (isHashing) throw conflictError(`${path} has not been hashed yet: try again later`)
  throw notFoundError(`${path} is left out of the share ${first.share.saved.path}`, 'left-out')
}

export function withheldMessage(path: string, { saved }: ActiveShare): string {
  return `${path} is left out of the share ${saved.path} because ${WITHHELD_ERRORS.private.message}`
}

/**
 * Returns the shares that contain a path, each with the relative path inside it. A reshare with `isTree`
 * matches only the paths that it serves.
 */
export async function sharesContaining(
  path: string,
  shares: readonly ActiveShare[],
  scanner: Pick<ShareScanner, 'inspect'>
): Promise<{ share: ActiveShare; inside: string }[]> {
  const real = await realPath(path, scanner)
  const candidates = real === undefined ? resolveByGivenRoots(path, shares) : [real]
  return candidates.flatMap(candidate =>
    shares
      .filter(({ real }) => containsRealPath(real, candidate))
      .map(share => ({ share, inside: pathInside(share.real, candidate) }))
      .filter(
        ({ share: { saved, entries }, inside }) =>
          !saved.isTree || entries.hasFolder(inside.normalize()) || entries.row(inside.normalize())
      )
  )
}

/** Maps a path to real paths, using the shares whose saved or originally given root is a prefix of it. */
function resolveByGivenRoots(path: string, shares: readonly ActiveShare[]): string[] {
  const text = resolve(path)
  return shares.flatMap(({ real, saved }) =>
    [saved.path, saved.given].flatMap(root =>
      root !== undefined && isInside(root, text) ? join(real, pathInside(root, text)) : []
    )
  )
}
