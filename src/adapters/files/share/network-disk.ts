/**
 * Detects network disks, on which other machines can change files without this system noticing.
 */

import { realpathSync, statfsSync, statSync } from 'node:fs'
import { runSync } from '../../os/programs.ts'

/** Network file systems, by the type that `statfs` returns on Linux; see linux/magic.h. */
const NETWORK_DISKS: ReadonlyMap<number, string> = new Map([
  [0x6969, 'NFS'],
  [0x517b, 'SMB'],
  [0xff534d42, 'SMB'],
  [0xfe534d42, 'SMB'],
  [0x01021997, '9P'],
  [0x00c36400, 'Ceph'],
  [0x786f4256, 'VirtualBox']
])
/**
 * The `statfs` type of FUSE. Most FUSE file systems are remote (SSH, cloud storage), but local NTFS drives
 * use it too.
 */
const FUSE = 0x65735546

/**
 * Network file systems, by the name that `mount` prints on macOS, where the `statfs` type numbers are not
 * fixed.
 */
const MAC_DISKS: ReadonlyMap<string, string> = new Map([
  ['smbfs', 'SMB'],
  ['nfs', 'NFS'],
  ['afpfs', 'AFP'],
  ['webdav', 'WebDAV'],
  ['macfuse', 'FUSE'],
  ['osxfuse', 'FUSE']
])
/** A line of `mount` output: `SOURCE on FOLDER (TYPE, OPTION, ...)`. */
const MAC_MOUNT = /^.+? on (\/.*) \(([^()]+)\)$/gm
/** The mount point of the macOS data volume, whose folders also appear without this prefix. */
const MAC_DATA_VOLUME = /^\/System\/Volumes\/Data(?=\/)/
const MOUNT_TIMEOUT_MS = 3_000
/** The start of a UNC path. `\\?\C:` and `\\.\` are local. */
const UNC_SERVER = /^\\\\(?:\?\\UNC\\)?([^\\?.][^\\]*)\\/i

/**
 * The cached network disk kinds on macOS, by device number, because running `mount` for each share would be
 * too slow. The key includes the file system type, to distinguish a later disk that reuses the number.
 */
const macDisks = new Map<string, string | undefined>()

/**
 * Returns the kind of network disk on Linux, or undefined for a local disk.
 *
 * @param type - the file system type from `statfs`
 * @param device - the device number from `stat`
 */
export function linuxNetworkDiskType(type: number, device: number): string | undefined {
  if (type === FUSE) return hasBlockDevice(device) ? undefined : 'FUSE'
  return NETWORK_DISKS.get(type)
}

/** Like `linuxNetworkDiskType`, but for any platform. */
export function networkDiskTypeAt(path: string, type: number, device: number): string | undefined {
  try {
    if (process.platform === 'win32') return windowsDisk(realpathSync.native(path))
    if (process.platform !== 'darwin') return linuxNetworkDiskType(type, device)
    const key = `${device} ${type}`
    if (!macDisks.has(key)) macDisks.set(key, macDisk(realpathSync.native(path)))
    return macDisks.get(key)
  } catch {
    // Some RAM disk drivers cannot resolve paths, and a sandbox may forbid `mount`. The disk then counts as
    // local.
    return undefined
  }
}

/** Whether a folder is on a network disk. */
export function isOnNetworkDisk(folder: string): boolean {
  return networkDiskTypeAt(folder, statfsSync(folder).type, statSync(folder).dev) !== undefined
}

/**
 * Detects a network disk on Windows, where `statfs` gives no type but the real path on a mapped drive is a
 * UNC path.
 */
function windowsDisk(real: string): string | undefined {
  const server = UNC_SERVER.exec(real)?.[1]
  if (server === undefined) return undefined
  return /^wsl(\$|\.localhost)$/i.test(server) ? 'WSL' : 'SMB'
}

function macDisk(real: string): string | undefined {
  const path = `${real.replace(MAC_DATA_VOLUME, '')}/`
  const table = runSync('/sbin/mount', [], { encoding: 'utf8', stdio: 'pipe', timeout: MOUNT_TIMEOUT_MS })
  const mounts = [...table.matchAll(MAC_MOUNT)]
    .map(([, folder = '', options = '']) => ({
      folder: folder.replace(MAC_DATA_VOLUME, '').replace(/\/?$/, '/'),
      options: options.split(', ')
    }))
    .filter(({ folder }) => path.startsWith(folder))
    .sort((a, b) => a.folder.length - b.folder.length)
  const [type = '', ...options] = mounts.at(-1)?.options ?? []
  return options.includes('local') ? undefined : MAC_DISKS.get(type)
}

/** Whether a file system is backed by a block device. Otherwise its major number, in bits 8 to 19, is 0. */
function hasBlockDevice(device: number): boolean {
  return ((device >>> 8) & 0xfff) !== 0
}
