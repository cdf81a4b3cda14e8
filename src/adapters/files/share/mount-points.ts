/**
 * Finds the folders of a share at which a disk is mounted.
 */

import { dirname, join } from 'node:path'
import { containsRealPath, pathInside } from '../../../node/paths.ts'
import { readFile, stat } from '../../os/user-fs.ts'
import { isMissing } from '../common/disk-error.ts'

/** Returns the mount points among `folders`, which are NFC paths inside `root`. */
export async function mountPointsAmong(root: string, folders: ReadonlySet<string>): Promise<string[]> {
  const listed = process.platform === 'linux' ? await listedMounts() : undefined
  if (listed !== undefined)
    return listed
      .filter(mount => containsRealPath(root, mount))
      .map(mount => pathInside(root, mount).normalize('NFC'))
      .filter(inside => folders.has(inside))
  const found: string[] = []
  for (const inside of folders) if (await isOnOtherDevice(join(root, inside))) found.push(inside)
  return found
}

/**
 * Reads the mount table, because device numbers would miss bind mounts and count Btrfs subvolumes. Undefined
 * without `/proc`.
 */
async function listedMounts(): Promise<string[] | undefined> {
  const table = await readFile('/proc/self/mounts', 'utf8').catch(error => {
    if (!isMissing(error)) throw error
  })
  const decoded = (_: string, octal: string): string => String.fromCharCode(Number.parseInt(octal, 8))
  return table?.split('\n').map(line => (line.split(' ')[1] ?? '').replace(/\\([0-7]{3})/g, decoded))
}

/**
 * Whether a folder is on another device than its parent. False if it cannot be examined, which the scan
 * reports.
 */
async function isOnOtherDevice(folder: string): Promise<boolean> {
  const [own, above] = await Promise.allSettled([stat(folder), stat(dirname(folder))])
  return own.status === 'fulfilled' && above.status === 'fulfilled' && own.value.dev !== above.value.dev
}
