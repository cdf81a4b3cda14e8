/**
 * Opens a file or an address in the user's browser.
 */
import { once } from 'node:events'
import { spawn } from '../../adapters/os/programs.ts'
import type { ProcessContext } from '../process-context.ts'

/** The command and arguments that open a file in its default application, by platform. */
const OPENERS: Partial<Record<NodeJS.Platform, [command: string, ...args: string[]]>> = {
  darwin: ['open'],
  win32: ['rundll32', 'url.dll,FileProtocolHandler']
}

/**
 * Opens `target`, which other users can see in the process list. Returns false if there is no display or no
 * opener.
 */
export async function showInBrowser(target: string, { env, platform }: ProcessContext): Promise<boolean> {
  const [command, ...args] = OPENERS[platform] ?? ['xdg-open']
  if (command === 'xdg-open' && !env.DISPLAY && !env.WAYLAND_DISPLAY) return false
  const opener = spawn(command, [...args, target], { env: { ...env }, stdio: 'ignore', detached: true })
  try {
    // Waits only for the spawn, because the browser may run indefinitely.
    await once(opener, 'spawn')
    opener.unref()
    return true
  } catch {
    return false
  }
}
