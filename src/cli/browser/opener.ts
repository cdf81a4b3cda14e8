/**
 * Opens a file or an address in the user's browser.
 */
import { once } from 'node:events'
import { spawn } from '../../adapters/os/programs.ts'
import type { ProcessContext } from '../process-context.ts'

/** What opens a file as its user would, with its arguments. */
const OPENERS: Partial<Record<NodeJS.Platform, [command: string, ...args: string[]]>> = {
  darwin: ['open'],
  win32: ['rundll32', 'url.dll,FileProtocolHandler']
}

/** False where there is no screen, or nothing that opens a file on it. Other users can see `target`. */
export async function showInBrowser(target: string, { env, platform }: ProcessContext): Promise<boolean> {
  const [command, ...args] = OPENERS[platform] ?? ['xdg-open']
  if (command === 'xdg-open' && !env.DISPLAY && !env.WAYLAND_DISPLAY) return false
  const opener = spawn(command, [...args, target], { env: { ...env }, stdio: 'ignore', detached: true })
  try {
    // The browser itself may go on for as long as it likes.
    await once(opener, 'spawn')
    opener.unref()
    return true
  } catch {
    return false
  }
}
