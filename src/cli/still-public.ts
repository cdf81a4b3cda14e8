/**
 * Warnings about content that remains available when the user may expect otherwise.
 */
import { realPathOrOriginal } from '../adapters/system/home-folder.ts'
import { type ApiClient, openClient } from '../client/client.ts'
import { errorReport } from '../client/errors.ts'
import type { Share } from '../node/api/api.ts'
import { isInside } from '../node/paths.ts'
import type { Context } from './context.ts'
import { t } from './language/language.ts'
import { escapeForTerminal } from './render/safe-text.ts'

/** How long an interrupted command waits for the list of shares, ms. */
const LAST_REQUEST_MS = 2_000

/**
 * Returns the response, or undefined if the node is too old for the request, is temporary, or denies the
 * account permission.
 */
export async function undefinedIfUnavailable<T>(response: Promise<T>): Promise<T | undefined> {
  try {
    return await response
  } catch (error) {
    if (['not-found', 'forbidden', 'conflict'].includes(errorReport(error).code)) return undefined
    throw error
  }
}

/**
 * Warns about unencrypted replicas, created with `put`, whose content overlaps these shares. Returns whether
 * there are any.
 */
export async function warnOfUnencryptedReplicas(
  { out }: Context,
  node: ApiClient,
  shares: readonly Share[]
): Promise<boolean> {
  const { replicas = [] } = (await undefinedIfUnavailable(node.request('GET /replicas'))) ?? {}
  const puts = replicas.filter(
    ({ isOwn, isEncrypted, cid, path }) =>
      isOwn &&
      isEncrypted !== true &&
      shares.some(
        share =>
          share.cid === cid ||
          (path !== undefined && (isInside(share.path, path) || isInside(path, share.path)))
      )
  )
  for (const { name, cid } of puts)
    out.warn(
      t`the copies of ${escapeForTerminal(name)} are public; to delete them: p2pnode replicas --drop ${cid}`
    )
  return puts.length > 0
}

/** Warns if no group member has yet been notified that a share's files were withdrawn. */
export function warnIfWithdrawalPending({ out }: Context, { isStillListed }: Share): void {
  if (isStillListed)
    out.warn(
      t`no group member has received this change yet; members still see the names of these files until this node connects to one of them`
    )
}

/**
 * Warns after Ctrl-C that `paths` are still shared. Opens a new API client, because Ctrl-C has aborted the
 * original one.
 */
export async function warnStillShared({ out, dataFolder }: Context, paths: readonly string[]): Promise<void> {
  try {
    const node = await openClient(dataFolder, AbortSignal.timeout(LAST_REQUEST_MS))
    const { shares } = await node.request('GET /shares')
    const real = await Promise.all(paths.map(realPathOrOriginal))
    for (const { id, path, to } of shares) {
      if (!real.some(each => isInside(path, each))) continue
      out.warn(
        to === 'all'
          ? t`${escapeForTerminal(path)} is still shared with everyone; to stop sharing it: p2pnode unshare ${id}`
          : t`${escapeForTerminal(path)} is still shared; to stop sharing it: p2pnode unshare ${id}`
      )
    }
  } catch (error) {
    out.warn(
      t`the files may still be shared (${escapeForTerminal(errorReport(error).message)}); see: p2pnode shares`
    )
  }
}
