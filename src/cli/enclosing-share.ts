/**
 * Finds the share that a command is about to save into.
 */
import { existsSync } from 'node:fs'
import { dirname } from 'node:path'
import { realPathOrOriginal } from '../adapters/system/home-folder.ts'
import type { ApiClient } from '../client/client.ts'
import type { Share } from '../node/api/api.ts'
import { isInside } from '../node/paths.ts'

/** @param output - an absolute path, which need not exist */
export async function enclosingShare(node: ApiClient, output: string): Promise<Share | undefined> {
  let existing = output
  while (!existsSync(existing) && dirname(existing) !== existing) existing = dirname(existing)
  const real = await realPathOrOriginal(existing)
  const { shares } = await node.request('GET /shares')
  return shares.find(({ path, reshared }) => !reshared && isInside(path, real))
}
