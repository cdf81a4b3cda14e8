/**
 * Chooses the directory of a new follow.
 */
import { basename, resolve } from 'node:path'
import { destinationOf } from '../../files/download/destination.ts'
import { sourceOfTarget } from '../../files/download/download-placements.ts'
import type { DownloadsOptions } from '../../files/download/download-ports.ts'
import { type DownloadTarget, ownedFolderOfTarget } from '../../files/download/download-record.ts'
import { firstUsable, mayFollowInto } from '../../files/placement/chooser.ts'
import { DirectoryFacts } from '../../files/placement/directory-facts.ts'
import { type Origin, originFrom } from '../../files/placement/origin.ts'
import { realPathsOverlap } from '../../paths.ts'
import { findCopyAt, isCopyOf } from './claim-copy.ts'

export interface FollowDestinationPorts
  extends Pick<
    DownloadsOptions,
    'files' | 'downloadedFiles' | 'placements' | 'destinations' | 'mimeOf' | 'clock' | 'onError'
  > {
  downloadsFolder: string
}

/** @param followed - the origin of each existing follow, by its path */
export async function chooseFollowDestination(
  { target, output }: { target: DownloadTarget; output: string | undefined },
  followed: ReadonlyMap<string, Origin>,
  ports: FollowDestinationPorts
): Promise<string> {
  const { files, destinations, placements, downloadsFolder } = ports
  const named = resolve((await destinationOf({ target, output }, { folder: downloadsFolder, files })).target)
  const chosen = output === undefined ? undefined : resolve(output)
  if (chosen && (followed.has(chosen) || (await isCopyItself(chosen, named, target, ports)))) return chosen

  const facts = new DirectoryFacts(placements, ports)
  const { origin } = sourceOfTarget(target)
  const isUsable = async (path: string): Promise<boolean> => {
    if (destinations.groupFolderName(await destinations.realPath(path)) !== undefined) return false

    // The caller reuses an identical follow, and reports any other as a conflict. A folder may have been
    // shared again.
    const follow = followed.get(path)
    if (follow !== undefined) return chosen !== undefined || mayBeSameFolder(follow, origin)

    const directory = await facts.directory(path)
    if (!mayFollowInto(directory, origin, chosen !== undefined)) return false
    if (!directory.exists || directory.occupants.length > 0) return true

    const moved = await findCopyAt(path, followedFolderOf(target), ports)
    return (
      path === named && (moved === undefined || isCopyOf(moved, origin, ports) || moved.cid === target.cid)
    )
  }

  const free = await firstUsable(named, isUsable)
  if (followed.has(free)) return free

  const earlier = placements
    .of(origin)
    .filter(({ chosenBy, path }) => chosenBy === 'node' && (!chosen || path.startsWith(`${named} (`)))
  const paths = earlier.map(({ path }) => path).reverse()
  const isNested = (path: string): boolean =>
    followed.keys().some(other => other !== path && realPathsOverlap(other, path))
  for (const path of [
    ...paths.filter(each => followed.has(each)),
    ...paths.filter(each => each === free),
    ...paths
  ])
    if (!isNested(path) && (await facts.exists(path)) && (await isUsable(path))) return path
  return free
}

function followedFolderOf(target: DownloadTarget): { origin: Origin; name: string | undefined } {
  return { origin: originFrom({ owned: ownedFolderOfTarget(target) }), name: target.name }
}

function mayBeSameFolder(a: Origin, b: Origin): boolean {
  return a.path === undefined || b.path === undefined || (a.peer === b.peer && a.path === b.path)
}

/**
 * Whether `output` is an existing copy of the folder, rather than the parent in which to create the path
 * `inside`.
 */
async function isCopyItself(
  output: string,
  inside: string,
  target: DownloadTarget,
  ports: FollowDestinationPorts
): Promise<boolean> {
  const { files, placements } = ports
  const earlier = placements.of(sourceOfTarget(target).origin).map(({ path }) => path)
  // An artist's folder may contain an album of the same name.
  if ((await files.lstat(inside)) !== undefined) return earlier.includes(output) && !earlier.includes(inside)

  return (
    basename(output) === basename(inside) ||
    placements.at(output).some(({ name, kind }) => kind !== 'file' && name === target.name) ||
    (await findCopyAt(output, followedFolderOf(target), ports)) !== undefined
  )
}
