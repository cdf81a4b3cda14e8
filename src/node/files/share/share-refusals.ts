/**
 * Checks whether a path may be shared. It must exist, be outside the data folder, and not overlap another
 * share.
 */

import { isAbsolute } from 'node:path'
import type { Reason } from '../../../base/reasons.ts'
import { shellSafeName } from '../../../base/shell-safe-name.ts'
import type { Audience } from '../../api/api.ts'
import { badInputError, type NodeError } from '../../api/errors.ts'
import { containsRealPath, isInside } from '../../paths.ts'
import { STATE_PROBLEM } from './left-out.ts'
import type { RootMetadata, SavedShare, ShareScanner } from './share-ports.ts'

/**
 * Returns the metadata of a path if it may be shared. Overlaps with other shares are not checked.
 *
 * @param path - absolute
 * @param dataFolder - nothing inside it may be shared
 * @throws NodeError `bad-input` with field `path`
 */
export async function inspectShareable(
  path: string,
  scanner: Pick<ShareScanner, 'inspect' | 'isNodeState'>,
  dataFolder: string
): Promise<RootMetadata> {
  if (!isAbsolute(path)) throw cannotShareError(`${path} is not an absolute path`, 'relative-path')
  const root = await scanner.inspect(path)
  if (root === 'missing') throw cannotShareError(`${path} does not exist`, 'path-missing')
  if (root === 'unreadable') throw cannotShareError(`${path} cannot be read`)
  if (root === 'special') throw cannotShareError(`${path} is neither a file nor a folder`)
  const { real } = root
  const data = await scanner.inspect(dataFolder)
  const folder = typeof data === 'string' ? dataFolder : data.real
  if (isInside(folder, real))
    throw cannotShareError(`${path} is inside the data folder of this node`, 'data-folder')
  if (isInside(real, folder))
    throw cannotShareError(`${path} contains the data folder of this node`, 'data-folder')
  if (await scanner.isNodeState(real)) throw cannotShareError(`${path} ${STATE_PROBLEM}`, 'data-folder')
  return root
}

/**
 * @param real - the real path of `path`
 * @throws as `inspectShareable`
 */
export function refuseOverlap(
  path: string,
  real: string,
  shares: Iterable<{ real: string; saved: SavedShare }>,
  to: Audience | undefined,
  nicknameOf: (peer: string) => string | undefined
): void {
  for (const other of shares) {
    const { saved } = other
    if (containsRealPath(other.real, real)) {
      // The outer share may exclude this path, so the message does not claim that the path itself is shared.
      const subject = other.real === real ? path : `${path} is inside ${saved.path}, which`
      const audience = audienceName(saved, nicknameOf)
      const advice = `To change that, run: p2pnode share "${shellSafeName(saved.path, 'PATH')}" --to WHO`
      if (to === undefined && saved.to !== 'all')
        throw cannotShareError(
          `${subject} is already shared with ${audience} only. ${advice}`,
          'already-shared'
        )
      const isSame = to === undefined || isSameAudience(to, saved.to)
      const remains = isSame
        ? ''
        : `; ${other.real === real ? 'it' : 'that folder'} remains shared with ${audience}. ${advice}`
      const excluded =
        isSame && other.real !== real ? ', except for excluded paths; shares cannot be nested' : ''
      const differs =
        isSame && other.real === real ? ' with other options or another name; unshare it first' : ''
      throw cannotShareError(`${subject} is already shared${differs}${excluded}${remains}`, 'already-shared')
    }
    if (containsRealPath(real, other.real))
      throw cannotShareError(
        `${path} contains the share ${saved.path}; unshare ${saved.path} first, or share the other subfolders separately`
      )
  }
}

/** Ignores the order of peers, and duplicates. */
export function isSameAudience(a: Audience, b: Audience): boolean {
  return new Set([a].flat()).symmetricDifference(new Set([b].flat())).size === 0
}

function audienceName(
  { to, nicknames }: SavedShare,
  nicknameOf: (peer: string) => string | undefined
): string {
  if (typeof to === 'string') return to === 'all' ? 'everyone' : 'the LAN'
  return to.map(peer => `${nicknameOf(peer) ?? nicknames?.[peer] ?? ''}~${peer.slice(-4)}`).join(', ')
}

export function cannotShareError(message: string, reason?: Reason): NodeError {
  return badInputError('path', `cannot share: ${message}`, reason)
}
