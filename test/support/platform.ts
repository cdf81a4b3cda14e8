/**
 * Skips tests that need a system feature which Windows, or Wine, lacks.
 */
import { spawnSync } from 'node:child_process'
import { existsSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

export const IS_WINDOWS = process.platform === 'win32'
export const IS_WINE = IS_WINDOWS && process.env.WINECONFIGDIR !== undefined

const ON_WINDOWS = {
  'POSIX file modes': () => false,
  'POSIX file names': () => false,
  'POSIX paths': () => false,
  'POSIX signals': () => false,
  'POSIX tools': () => false,
  'a POSIX shell': () => false,
  Linux: () => false,
  openssl: () => spawnSync('openssl', ['version']).status === 0,
  'symbolic links': canLink,
  'file creation times': () => !IS_WINE,
  'change events from subfolders': () => !IS_WINE
} satisfies Record<string, () => boolean>

/**
 * On Windows, skips a test or a suite unless the feature is available, and adds the reason to its title. Call it first in
 * the body of `it` or `describe`.
 */
export function requires(scope: Mocha.Context | Mocha.Suite, feature: keyof typeof ON_WINDOWS): void {
  if (!IS_WINDOWS || ON_WINDOWS[feature]()) return
  const target = 'suites' in scope ? (scope as Mocha.Suite) : (scope.test as Mocha.Test)
  target.title += ` [skipped: needs ${feature}]`
  if (target === scope) target.pending = true
  else (scope as Mocha.Context).skip()
}

/** Windows needs Developer Mode or administrator rights. Wine reports success, but creates nothing. */
function canLink(): boolean {
  const folder = mkdtempSync(join(tmpdir(), 'p2pnode-link-'))
  try {
    symlinkSync(folder, join(folder, 'link'))
    return existsSync(join(folder, 'link'))
  } catch (error) {
    if (!['EPERM', 'ENOTSUP'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error
    return false
  } finally {
    rmSync(folder, { recursive: true })
  }
}
