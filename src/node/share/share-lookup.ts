/**
 * Finds shares, and what is in them, by paths of this machine: by what a path leads to, whatever way. Where that is gone, the path
 * counts that was given when it was shared.
 */
import { basename, dirname, isAbsolute, join, resolve } from 'node:path'
import type { Entry } from '../../wire/entry.ts'
import type { FolderId } from '../../wire/follow-message.ts'
import { NodeError } from '../api/errors.ts'
import type { ActiveShare } from './active-share.ts'
import { WITHHELD } from './privacy/verdicts.ts'
import type { ShareScanner } from './share-ports.ts'
import { containsReal, isInside, pathInside } from './share-refusals.ts'

export interface LocatedEntry extends Pick<Entry, 'cid' | 'name' | 'size'> {
  /** Of a folder: how many published paths are missing from `cid` without being deleted. */
  unavailable?: number | undefined
  /** Of a folder that can be followed. */
  folder?: FolderId
}

/** The share that lies at a path. */
export async function shareAt(
  path: string,
  shares: readonly ActiveShare[],
  scanner: Pick<ShareScanner, 'inspect'>
): Promise<ActiveShare | undefined> {
  if (!isAbsolute(path)) return undefined
  const real = await realPath(path, scanner)
  // Also when it leads elsewhere by now: who ends the share of a link means what he once shared by it.
  for (const place of [...(real === undefined ? [] : [real]), ...givenPlaces(path, shares)]) {
    const share = shares.find(({ real }) => real === place)
    if (share !== undefined) return share
  }
  return undefined
}

/** Says what is at `target` instead of a share. */
export async function noShareAt(
  target: string,
  shares: readonly ActiveShare[],
  scanner: Pick<ShareScanner, 'inspect'>
): Promise<NodeError> {
  const own = shares.filter(({ saved }) => saved.kind === 'share')
  const [around] = isAbsolute(target) ? await sharesContaining(target, own, scanner) : []
  const folder = around?.share.saved.path
  const message =
    folder === undefined
      ? `${target} is not shared; see: p2pnode shares`
      : `${target} is inside the share ${folder}; if it is not excluded yet, exclude it by adding the line /${around?.inside.replace(/[\\*?[\]]/g, '\\$&')} to ${join(folder, '.p2pignore')}`
  return new NodeError({ code: 'not-found', message, ...(folder === undefined && { reason: 'not-shared' }) })
}

/**
 * What a path is to peers.
 *
 * @throws NodeError `not-found` when it is in no share, `conflict` when it is not hashed yet
 */
export async function entryAt(
  path: string,
  shares: readonly ActiveShare[],
  scanner: Pick<ShareScanner, 'inspect'>
): Promise<LocatedEntry> {
  const around = await sharesContaining(path, shares, scanner)
  const [first] = around
  if (first === undefined)
    throw new NodeError({
      code: 'not-found',
      reason: 'not-shared',
      message: `${path} is not shared; share it with: p2pnode share PATH`
    })
  // What was fetched into a fetched folder is a share of its own.
  for (const { share, inside } of around) {
    const found = share.entries.at(inside)
    if (found === undefined) continue
    const folder = { share: share.saved.id, path: inside.normalize('NFC') }
    if (share.marksIn === undefined || share.entries.folderAt(folder.path)?.cid !== found.cid) return found
    const unavailable = share.marksIn(folder.path).length
    return { ...found, folder, ...(unavailable > 0 && { unavailable }) }
  }
  const isHashing = first.share.view().state === 'scanning'
  if (first.share.isWithheld?.(first.inside))
    throw new NodeError({ code: 'not-found', reason: 'left-out', message: withheldFrom(path, first.share) })
  throw new NodeError(
    isHashing
      ? { code: 'conflict', message: `${path} has not been hashed yet: try again later` }
      : {
          code: 'not-found',
          reason: 'left-out',
          message: `${path} is left out of the share ${first.share.saved.path}`
        }
  )
}

export function withheldFrom(path: string, { saved }: ActiveShare): string {
  return `${path} is left out of the share ${saved.path} because ${WITHHELD.private.message}`
}

/** Shares that a path lies in, each with the path inside it. A tree of downloads counts only where it offers something. */
export async function sharesContaining(
  path: string,
  shares: readonly ActiveShare[],
  scanner: Pick<ShareScanner, 'inspect'>
): Promise<{ share: ActiveShare; inside: string }[]> {
  const real = await realPath(path, scanner)
  const places = real === undefined ? givenPlaces(path, shares) : [real]
  return places.flatMap(place =>
    shares
      .filter(({ real }) => containsReal(real, place))
      .map(share => ({ share, inside: pathInside(share.real, place) }))
      .filter(
        ({ share: { saved, entries }, inside }) =>
          !saved.isTree || entries.hasFolder(inside.normalize()) || entries.row(inside.normalize())
      )
  )
}

/** The real path that a file at `path` has or would have. */
export async function futureRealPath(path: string, scanner: Pick<ShareScanner, 'inspect'>): Promise<string> {
  if (dirname(path) === path) return resolve(path)
  return (await realPath(path, scanner)) ?? join(await futureRealPath(dirname(path), scanner), basename(path))
}

/** Undefined when nothing is there, or nothing that can be read. */
async function realPath(path: string, scanner: Pick<ShareScanner, 'inspect'>): Promise<string | undefined> {
  const there = await scanner.inspect(path)
  return typeof there === 'string' ? undefined : there.real
}

/** Where a path was, as far as it begins with one by which something was shared. */
function givenPlaces(path: string, shares: readonly ActiveShare[]): string[] {
  const text = resolve(path)
  return shares.flatMap(({ real, saved }) =>
    [saved.path, saved.given].flatMap(root =>
      root !== undefined && isInside(root, text) ? join(real, pathInside(root, text)) : []
    )
  )
}
