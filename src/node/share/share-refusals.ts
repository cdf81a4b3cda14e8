/**
 * What may be shared: what is there, outside of the data folder, and in no other share.
 */

import { isAbsolute, relative, sep } from 'node:path'
import type { Reason } from '../../base/reasons.ts'
import { shellSafeName } from '../../base/shell-safe-name.ts'
import type { Audience } from '../api/api.ts'
import { badInput, type NodeError } from '../api/errors.ts'
import type { RootMetadata, SavedShare, ShareScanner } from './share-ports.ts'

/**
 * What lies at a path, if it may be shared as far as other shares let it.
 *
 * @param path - absolute
 * @param dataFolder - nothing in there may be shared
 * @throws NodeError `bad-input` with field `path`
 */
export async function inspectShareable(
  path: string,
  scanner: Pick<ShareScanner, 'inspect'>,
  dataFolder: string
): Promise<RootMetadata> {
  if (!isAbsolute(path)) throw refusal(`${path} is not an absolute path`, 'relative-path')
  const root = await scanner.inspect(path)
  if (root === 'missing') throw refusal(`${path} does not exist`, 'path-missing')
  if (root === 'unreadable') throw refusal(`${path} cannot be read`)
  if (root === 'special') throw refusal(`${path} is neither a file nor a folder`)
  const { real } = root
  const data = await scanner.inspect(dataFolder)
  const folder = typeof data === 'string' ? dataFolder : data.real
  if (isInside(folder, real)) throw refusal(`${path} is inside the data folder of this node`, 'data-folder')
  if (isInside(real, folder)) throw refusal(`${path} contains the data folder of this node`, 'data-folder')
  return root
}

/**
 * @param real - of `path`
 * @throws as `inspectShareable`
 */
export function refuseOverlap(
  path: string,
  real: string,
  shares: Iterable<{ real: string; saved: SavedShare }>,
  to?: Audience,
  nicknameOf?: (peer: string) => string | undefined
): void {
  for (const other of shares) {
    const { saved } = other
    if (containsReal(other.real, real)) {
      // The share may leave this path out.
      const subject = other.real === real ? path : `${path} is inside ${saved.path}, which`
      const who = audienceName(saved.to, nicknameOf)
      const advice = `To change that, run: p2pnode share "${shellSafeName(saved.path, 'PATH')}" --to WHO`
      if (to === undefined && saved.to !== 'all')
        throw refusal(`${subject} is already shared with ${who} only. ${advice}`, 'already-shared')
      const isSame = to === undefined || String(to) === String(saved.to)
      const remains = isSame
        ? ''
        : `; ${other.real === real ? 'it' : 'that folder'} remains shared with ${who}. ${advice}`
      const excluded =
        isSame && other.real !== real ? ', except for excluded paths; shares cannot be nested' : ''
      throw refusal(`${subject} is already shared${excluded}${remains}`, 'already-shared')
    }
    if (containsReal(real, other.real))
      throw refusal(
        `${path} contains the share ${saved.path}; unshare ${saved.path} first, or share the other subfolders separately`
      )
  }
}

function audienceName(to: Audience, nicknameOf?: (peer: string) => string | undefined): string {
  if (typeof to === 'string') return to === 'all' ? 'everyone' : 'the LAN'
  return to.map(peer => `${nicknameOf?.(peer) ?? ''}~${peer.slice(-4)}`).join(', ')
}

/** Whether `path` is `folder` or lies in it. Both real and absolute. */
export function isInside(folder: string, path: string): boolean {
  const inside = relative(folder, path)
  return inside !== '..' && !inside.startsWith(`..${sep}`) && !isAbsolute(inside)
}

/** `isInside` for normalised paths, fast enough to run against every share. */
export function containsReal(folder: string, path: string): boolean {
  if (path.length === folder.length) return path === folder
  return (path[folder.length] === sep || folder.endsWith(sep)) && path.startsWith(folder)
}

export function overlapsReal(a: string, b: string): boolean {
  return containsReal(a, b) || containsReal(b, a)
}

/** Path inside a folder, parts joined with `/`. Both real and absolute. */
export function pathInside(folder: string, path: string): string {
  return relative(folder, path).split(sep).join('/')
}

export function refusal(message: string, reason?: Reason): NodeError {
  return badInput('path', `cannot share: ${message}`, reason)
}
