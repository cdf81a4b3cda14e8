/**
 * Swaps two files atomically through the optional package fs-native-extensions: `RENAME_EXCHANGE` on Linux,
 * `RENAME_SWAP` on macOS.
 */
import { statfsSync } from 'node:fs'
import { debuglog } from 'node:util'
import { nativeExtensions } from './native-extensions.ts'

/** Swaps two files atomically. Returns false if the system refused, in which case nothing has changed. */
export type SwapFiles = (a: string, b: string) => boolean

/**
 * The local Linux file systems on which files are swapped, by `f_type`. Others are excluded, because a FUSE
 * driver could ignore `RENAME_EXCHANGE` and overwrite a file.
 */
const FILE_SYSTEMS = {
  btrfs: 0x9123683e,
  ext4: 0xef53,
  f2fs: 0xf2f52010,
  overlay: 0x794c7630,
  tmpfs: 0x01021994,
  xfs: 0x58465342,
  zfs: 0x2fc12fc1
}

const debug = debuglog('p2pnode')

/** Returns the swap function for a folder, or undefined if files on its disk cannot be swapped. */
export function fileSwapperIn(folder: string, platform = process.platform): SwapFiles | undefined {
  const extensions = canSwap(folder, platform) ? nativeExtensions() : undefined
  return extensions && ((a, b) => succeeds(() => extensions.swapSync(a, b)))
}

function canSwap(folder: string, platform: NodeJS.Platform): boolean {
  // APFS only. Its type number is not fixed, but the system volume has been APFS since macOS 10.15.
  if (platform === 'darwin') return statfsSync(folder).type === statfsSync('/').type
  return platform === 'linux' && Object.values(FILE_SYSTEMS).includes(statfsSync(folder).type)
}

function succeeds(swap: () => void): boolean {
  try {
    swap()
    return true
  } catch (error) {
    debug('cannot swap files: %s', error)
    return false
  }
}
