/**
 * Swaps two files atomically through the optional package fs-native-extensions: `RENAME_EXCHANGE` on Linux, `RENAME_SWAP` on macOS.
 */
import { statfsSync } from 'node:fs'
import { createRequire } from 'node:module'
import { debuglog } from 'node:util'

/** Swaps two files atomically. Returns false if the system refused, in which case nothing has changed. */
export type SwapFiles = (a: string, b: string) => boolean

/**
 * The local Linux file systems on which files are swapped, by `f_type`. Others are excluded, because a FUSE driver could ignore
 * `RENAME_EXCHANGE` and overwrite a file.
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
let loaded: { exchange?: SwapFiles } | undefined

/** Returns the swap function for a folder, or undefined if files on its disk cannot be swapped. */
export function fileSwapperIn(folder: string, platform = process.platform): SwapFiles | undefined {
  if (!canSwap(folder, platform)) return undefined
  loaded ??= load()
  return loaded.exchange
}

function canSwap(folder: string, platform: NodeJS.Platform): boolean {
  // APFS only. Its type number is not fixed, but the system volume has been APFS since macOS 10.15.
  if (platform === 'darwin') return statfsSync(folder).type === statfsSync('/').type
  return platform === 'linux' && Object.values(FILE_SYSTEMS).includes(statfsSync(folder).type)
}

function load(): { exchange?: SwapFiles } {
  try {
    const { swapSync } = createRequire(import.meta.url)('fs-native-extensions')
    return { exchange: (a, b) => succeeds(() => swapSync(a, b)) }
  } catch (error) {
    debug('cannot load fs-native-extensions: %s', error)
    return {}
  }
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
