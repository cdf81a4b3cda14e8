/**
 * Loads the optional package fs-native-extensions.
 */
import { createRequire } from 'node:module'
import { debuglog } from 'node:util'

interface NativeExtensions {
  swapSync(a: string, b: string): void
  /** Marks a file as sparse. Does nothing except on Windows. */
  sparse(fd: number): Promise<void>
}

const debug = debuglog('p2pnode')
let loaded: { extensions?: NativeExtensions } | undefined

/** Returns undefined if the package is not installed, or has no build for this system. */
export function nativeExtensions(): NativeExtensions | undefined {
  try {
    loaded ??= { extensions: createRequire(import.meta.url)('fs-native-extensions') }
  } catch (error) {
    debug('cannot load fs-native-extensions: %s', error)
    loaded = {}
  }
  return loaded.extensions
}
