/**
 * Chooses the versions that Home shows for owners that are not connected. Pure.
 */
import { remoteParents } from '../placement/reshare-rules.ts'
import { type ForwardedVersion, folderKeyOf, listedPathOf, newestFirst } from '../versions/version-rules.ts'
import { pinnedPathOf } from './folder-groups.ts'

export interface HeldFolder {
  version: ForwardedVersion
  /** The path at which the owner lists the folder. It identifies the share among those of its name. */
  path: string
}

/**
 * Returns the newest version of each folder that lies in no other of these folders.
 * @param versions - of equal versions, the first is returned
 */
export function heldFolders(versions: readonly ForwardedVersion[]): HeldFolder[] {
  const named = versions.filter(version => listedPathOf(version) !== undefined)
  const byFolder = Map.groupBy(named, folderKeyOf)
  const isInside = ({ signer, share, path }: ForwardedVersion): boolean =>
    remoteParents(path).some(above => byFolder.has(folderKeyOf({ signer, share, path: above })))

  const newest = [...byFolder.values()].flatMap(same => same.sort(newestFirst).slice(0, 1))
  const byName = Map.groupBy(newest, ({ signer, name }) => `${signer}/${name}`)
  return [...byName.values()].flatMap(same => {
    const pathOf = same.some(({ share }) => share !== same[0]?.share) ? pinnedPathOf : listedPathOf
    return same.flatMap(version => (isInside(version) ? [] : { version, path: pathOf(version) as string }))
  })
}
