/** Safeguards of the routes and alias routes that publish files. */

import { homedir } from 'node:os'
import type { FastifyRequest } from 'fastify'
import { badInputError } from '../../node/api/errors.ts'
import { isInside } from '../../node/paths.ts'
import { realpath } from '../os/user-fs.ts'

export async function containsUserHomeFolder(path: string): Promise<boolean> {
  // A path that cannot be resolved is reported by the call that uses it.
  const real = (each: string): Promise<string> => realpath(each).catch(() => each)
  return isInside(await real(path), await real(homedir()))
}

/**
 * @throws NodeError `bad-input` if the path contains the whole home folder, unless the caller has confirmed
 *   publishing that folder
 */
export async function checkHomeFolderConfirmed({
  path,
  yes
}: {
  path: string
  yes?: boolean | undefined
}): Promise<void> {
  if (yes !== true && (await containsUserHomeFolder(path)))
    throw badInputError('path', `${path} contains your entire home folder; to share it, set "yes" to true`)
}

/**
 * A `preValidation` hook that rejects a `to` field other than `all` on routes that take no audience.
 * Validation would otherwise drop the field, and the route would publish to everyone.
 */
export async function rejectRestrictedAudience({
  query,
  body
}: Pick<FastifyRequest, 'query' | 'body'>): Promise<void> {
  for (const fields of [query, body]) {
    const { to = 'all' } = (fields ?? {}) as { to?: unknown }
    if (to !== 'all')
      throw badInputError('to', 'this endpoint cannot restrict the audience; use POST /api/v1/shares')
  }
}
