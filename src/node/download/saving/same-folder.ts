/**
 * Records the user's statement that a directory is a copy of a remote folder, where neither its origin nor its file stamps show that.
 */
import { basename, resolve } from 'node:path'
import type { Random } from '../../../base/ports.ts'
import { badInputError } from '../../api/errors.ts'
import { DirectoryFacts, type DirectoryPorts } from '../../placement/directory-facts.ts'
import { compareLocations } from '../../placement/origin.ts'
import { sourceOfTarget } from '../download-placements.ts'
import { type DownloadTarget, folderIdentityOf } from '../download-record.ts'
import { findSavedParts, type SavedTarget } from './saved-parts.ts'
import { type TakeOverPorts, takeOverFiles } from './take-over.ts'

/** Returns the absolute path of the copy. @throws NodeError `bad-input` */
export async function sameFolderPath(
  { target, output }: { target: DownloadTarget; output?: string | undefined },
  { files }: Pick<TakeOverPorts, 'files'>
): Promise<string> {
  if (output === undefined || (await files.stat(output))?.isFolder !== true)
    throw badInputError('output', '--same-folder needs -o with the path of your existing copy of the folder')
  if (folderIdentityOf(target) === undefined)
    throw badInputError('target', "--same-folder needs the owner's folder, as a link or as PEER/PATH")
  return resolve(output)
}

/** Gives the target the files that were saved at `path` for another origin, or elsewhere for its own. @throws NodeError `disk` */
export async function declareSameFolder(
  target: DownloadTarget,
  path: string,
  ports: TakeOverPorts & DirectoryPorts & { random: Random },
  signal: AbortSignal
): Promise<void> {
  const { placed, placements, random } = ports
  const source = sourceOfTarget(target)
  const { occupants } = await new DirectoryFacts(placements, ports).directory(path)
  if (occupants.some(({ origin }) => compareLocations(origin, source.origin) === 'same')) return

  const former = occupants.find(({ isDownload }) => !isDownload) ?? occupants[0]
  const saved: SavedTarget = { origin: former?.origin ?? source.origin, path, isFolder: true }
  if (former === undefined) saved.moves = 'declared'
  else if (!former.isSubfolder) saved.isSame = ({ id }) => id === former.placement.copy
  const parts = await findSavedParts(saved, ports)

  const id = `same-${Buffer.from(random.bytes(6)).toString('hex')}`
  const copy = { id, target: path, root: path, isFolder: true, identity: folderIdentityOf(target) }
  const name = ports.files.safeName(target.name ?? basename(path))
  placed.create(copy)
  placements.save({ copy: id, path, name, ...source, kind: 'folder', chosenBy: 'user' })
  await takeOverFiles({ copy, target: saved, parts, isNewOrigin: former !== undefined }, ports, signal)

  const emptied = former === undefined ? [] : parts.filter(({ relation }) => relation !== 'contains')
  placements.markGone(emptied.flatMap(part => placements.get(part.copy.id) ?? []))
}
