/**
 * The disk space that downloads leave free, and the error reported when a download does not fit.
 */
import { formatBytes } from '../../../base/format-bytes.ts'
import type { NodeFault } from '../../api/errors.ts'

/** Space reserved for the database and the log, which also write to the disk. The value is an estimate. */
export const DISK_RESERVE_BYTES = 16 * 1024 * 1024

/**
 * Builds the `disk-full` fault.
 *
 * @param freeBytes - free space, excluding the reserve
 * @param promisedBytes - bytes that running downloads have yet to write
 */
export function diskFullFault(
  folder: string,
  bytes: number,
  freeBytes: number,
  promisedBytes = 0
): NodeFault {
  const [needed, free] = [bytes + promisedBytes, freeBytes].map(each =>
    formatBytes(Math.max(0, each + DISK_RESERVE_BYTES))
  )
  const others = promisedBytes > 0 ? ` and ${formatBytes(promisedBytes)} for other downloads` : ''
  const message = `not enough space on the disk that contains ${folder}: at least ${needed} needed, ${free} free (the amount needed includes a reserve of ${formatBytes(DISK_RESERVE_BYTES)}${others})`
  return { code: 'disk', reason: 'disk-full', message }
}
