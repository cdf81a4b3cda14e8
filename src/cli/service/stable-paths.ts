/**
 * The autostart entry and the applications menu entry store paths, which must still exist after a reboot or
 * an upgrade of Node.
 */
import { existsSync } from 'node:fs'
import { CliError } from '../../client/errors.ts'
import { PROGRAM_PATH } from '../invocation.ts'

/**
 * Returns a path to Node that survives upgrades. Homebrew deletes `Cellar/FORMULA/VERSION` and points
 * `opt/FORMULA` to the new version.
 */
export function stableNodePath(node: string = process.execPath): string {
  const linked = node.replace(/\/Cellar\/([^/]+)\/[^/]+\//, '/opt/$1/')
  return existsSync(linked) ? linked : node
}

/**
 * @throws CliError if Gatekeeper runs the application from a temporary path, as it does until the user moves
 * it
 */
export function checkStableProgramPath(program: string = PROGRAM_PATH): void {
  if (!program.includes('/AppTranslocation/')) return
  throw new CliError(
    'conflict',
    'p2pnode cannot start at login, because macOS runs it from a temporary folder; stop p2pnode, move p2pnode.app to Applications in the Finder, and open it again'
  )
}
