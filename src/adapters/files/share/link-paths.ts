/**
 * Where a path with symlinks in it leads.
 */

import { parse, resolve, sep } from 'node:path'
import { rethrowIfHung } from '../../os/disk-gate.ts'
import { readlink } from '../../os/user-fs.ts'

/** As many as Linux follows; more, and the system says that they go in circles. */
const MAX_LINKS = 40

/**
 * All paths that mean the same: `path` itself, one for each link that is followed on its way, and last the real one.
 *
 * @param folder - real path that `path` begins at
 */
export async function symlinkChain(folder: string, path: string): Promise<string[]> {
  const paths: string[] = []
  let at = folder
  let left = path.split(sep)
  paths.push(resolve(at, ...left))
  while (left.length > 0 && paths.length <= MAX_LINKS) {
    const next = resolve(at, left.shift() as string)
    // Of what is no link there is nothing to read.
    const target = await readlink(next).catch(rethrowIfHung)
    if (target === undefined) {
      at = next
      continue
    }
    const { root } = parse(target)
    if (root !== '') at = root
    left = [...target.slice(root.length).split(sep).filter(Boolean), ...left]
    paths.push(resolve(at, ...left))
  }
  return paths
}
