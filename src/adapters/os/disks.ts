/**
 * Reads the mount table to find the network disk that a path is on (local disks have no `DiskGate`), and
 * which file attributes are stable across mounts.
 */
import { type BigIntStats, readFileSync, type Stats } from 'node:fs'
import { readlink } from 'node:fs/promises'
import { basename, dirname, join, parse, resolve } from 'node:path'
import { DiskGate } from './disk-gate.ts'

const MOUNT_TABLE = '/proc/self/mountinfo'
const NETWORK_TYPES = /^(nfs4?|cifs|smb3|9p|afs|autofs|ceph|coda|drvfs|lustre|virtiofs|vboxsf|fuse(\..+)?)$/
/**
 * File systems that assign inode numbers in order of access. FUSE drivers may do so, and SMB does without the
 * `serverino` option.
 */
const RENUMBERING_TYPES = /^(vfat|msdos|exfat|vboxsf|fuse(blk)?(\..+)?)$/
const SMB_TYPES = /^(cifs|smb3)$/
/** File systems that keep the ctime only in memory. */
const FAT_TYPES = /^(vfat|msdos|exfat)$/
/**
 * Matches the volume of a path on macOS or Windows. Without a mount table, any volume except the system
 * volume may be a network disk.
 */
const VOLUME = /^(\/Volumes\/[^/]+|[ABD-Z]:\\|\\\\[^\\]+\\[^\\]+)/i
const TABLE_TTL_MS = 1_000
const FOLDER_TTL_MS = 10_000
const MAX_LINKS = 40

/** The `DiskGate` of each device or volume. */
const gates = new Map<string, DiskGate>()
const realFolders = new Map<string, Promise<string>>()
/** The network mounts, longest path first. Each prefix ends with a slash. */
let mounts: Array<{ prefix: string; gate: DiskGate }> | undefined
/** The mount points of all disks, longest first. */
let mountPoints: string[] = []
/** The file attributes that survive a remount, by device number. */
let devices = new Map<number, StableFileAttributes>()
let table: string | undefined
let tableReadAt = -Infinity
let isTableFresh = false

/** Which attributes of a file are the same after its disk is mounted again. */
export interface StableFileAttributes {
  readonly inode: boolean
  readonly ctime: boolean
}

const ALL_STABLE: StableFileAttributes = { inode: true, ctime: true }

/**
 * Returns which attributes of a file survive a remount. Without a birth time the inode number does not count
 * as stable, because a new file can reuse the number of a deleted file.
 */
export function stableAttributesOf({
  dev,
  birthtimeMs
}: Pick<Stats | BigIntStats, 'dev' | 'birthtimeMs'>): StableFileAttributes {
  const device = Number(dev)
  // The device may have been mounted since the mount table was read.
  if (!devices.has(device)) tableReadAt = -Infinity
  networkMounts()
  // A Btrfs subvolume has a device number that is not in the mount table.
  const stable = devices.get(device) ?? ALL_STABLE
  devices.set(device, stable)
  return birthtimeMs ? stable : { ...stable, inode: false }
}

/**
 * Runs one file system call through the `DiskGate` of its disk.
 * @param followsLink - false for a call such as `lstat`
 */
export function runThroughDiskGate<T>(path: string, call: () => Promise<T>, followsLink = true): Promise<T> {
  if (networkMounts()?.length === 0) return call()
  return diskGateOf(path, followsLink).then(gate => (gate === undefined ? call() : gate.run(call)))
}

export async function diskGateOf(path: string, followsLink = true): Promise<DiskGate | undefined> {
  if (networkMounts()?.length === 0) return undefined
  const absolute = resolve(path)
  const named = join(await realFolder(dirname(absolute)), basename(absolute))
  return diskGateOfRealPath(followsLink ? await followLink(named, { left: MAX_LINKS }) : named)
}

/** Returns the `DiskGate` for a path without symlinks; undefined on a local disk. */
export function diskGateOfRealPath(real: string): DiskGate | undefined {
  const listed = networkMounts()
  if (listed !== undefined) return listed.find(({ prefix }) => `${real}/`.startsWith(prefix))?.gate
  const volume = VOLUME.exec(real)?.[0]
  return volume === undefined ? undefined : gateFor(volume.toLowerCase(), volume)
}

/** The mount point or volume of a path without symlinks. */
export function mountOf(real: string): string {
  // Rereads the mount table once per event-loop tick, because the caller may persist the result and it must
  // not be stale.
  if (!isTableFresh) {
    tableReadAt = -Infinity
    isTableFresh = true
    setImmediate(() => {
      isTableFresh = false
    })
  }
  networkMounts()
  return (
    mountPoints.find(path => `${real}/`.startsWith(`${path}/`)) ?? VOLUME.exec(real)?.[0] ?? parse(real).root
  )
}

export function hungDiskErrors(): Error[] {
  const mounted = new Set(networkMounts()?.map(({ gate }) => gate) ?? gates.values())
  return [...mounted].flatMap(gate => (gate.isHung ? gate.hungDiskError : []))
}

/**
 * Resolves the symlinks of a folder one component at a time, because `realpath` would access a disk before
 * its `DiskGate` is known.
 */
function realFolder(folder: string): Promise<string> {
  if (dirname(folder) === folder) return Promise.resolve(folder)
  let real = realFolders.get(folder)
  if (real === undefined) {
    real = realFolder(dirname(folder)).then(above =>
      followLink(join(above, basename(folder)), { left: MAX_LINKS })
    )
    if (realFolders.size === 0) setTimeout(() => realFolders.clear(), FOLDER_TTL_MS).unref()
    realFolders.set(folder, real)
  }
  return real
}

/** @param path - a path whose parent folder contains no symlinks */
async function followLink(path: string, links: { left: number }): Promise<string> {
  const gate = diskGateOfRealPath(path)
  const isMountPoint = gate !== diskGateOfRealPath(dirname(path))
  if (isMountPoint || links.left <= 0) return path
  // A `readlink` error is ignored: either the path is not a symlink, or the caller's own file system call
  // will get the same error.
  const target = await (gate?.run(() => readlink(path)) ?? readlink(path)).catch(() => undefined)
  if (target === undefined) return path
  links.left--
  const follow = async (at: string): Promise<string> =>
    dirname(at) === at ? at : await followLink(join(await follow(dirname(at)), basename(at)), links)
  return await follow(resolve(dirname(path), target))
}

/**
 * Returns the network mounts; undefined on a system without a mount table. The kernel serves the table from
 * memory; its format is in proc(5).
 */
function networkMounts(): typeof mounts {
  // The clock goes back when a test network's virtual time ends.
  if (Math.abs(performance.now() - tableReadAt) < TABLE_TTL_MS) return mounts
  tableReadAt = performance.now()
  const topmost = new Map<string, string | undefined>()
  const listed = new Map<number, StableFileAttributes>()
  try {
    const text = readFileSync(MOUNT_TABLE, 'utf8')
    if (text === table) return mounts
    table = text
    for (const line of text.split('\n')) {
      const [, , device = '', , escaped = '/', ...rest] = line.split(' ')
      const path = escaped.replace(/\\([0-7]{3})/g, (_, octal) =>
        String.fromCharCode(Number.parseInt(octal, 8))
      )
      const [type = '', , options = ''] = rest.slice(rest.indexOf('-') + 1)
      topmost.set(path, NETWORK_TYPES.test(type) ? device : undefined)
      listed.set(deviceNumber(device), stableAttributesOfFsType(type, options))
    }
  } catch {
    // There is no mount table, or no file descriptor is free at the moment.
    return mounts
  }
  // Retains the devices that the mount table does not list, so that each causes only one extra read of the
  // table.
  devices = new Map([...[...devices].filter(([, stable]) => stable === ALL_STABLE), ...listed])
  mountPoints = [...topmost.keys()].sort((a, b) => b.length - a.length)
  const inUse = new Map<string, DiskGate>()
  mounts = []
  for (const [path, device] of topmost) {
    if (device === undefined || path === '/') continue
    // Bind mounts of one disk share a gate. The key includes the path, because a later disk may reuse the
    // device number.
    const gate = inUse.get(device) ?? gateFor(`${device} ${path}`, path)
    inUse.set(device, gate)
    mounts.push({ prefix: `${path}/`, gate })
  }
  return mounts.sort((a, b) => b.prefix.length - a.prefix.length)
}

/** @param options - the superblock options from the mount table */
export function stableAttributesOfFsType(type: string, options: string): StableFileAttributes {
  const renumbers = SMB_TYPES.test(type)
    ? !options.split(',').includes('serverino')
    : RENUMBERING_TYPES.test(type)
  return { inode: !renumbers, ctime: !FAT_TYPES.test(type) }
}

/** Converts `major:minor` as makedev(3) does. */
function deviceNumber(text: string): number {
  const [major = 0, minor = 0] = text.split(':').map(Number)
  return major * 2 ** 8 + (minor % 256) + Math.floor(minor / 256) * 2 ** 20
}

function gateFor(key: string, mount: string): DiskGate {
  const gate = gates.get(key) ?? new DiskGate(mount)
  gates.set(key, gate)
  return gate
}
