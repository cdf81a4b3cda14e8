/**
 * Selects a file or folder in the desktop's file manager. The general opener is never used, because it would
 * run a peer's program.
 */
import { win32 } from 'node:path'
import { pathToFileURL } from 'node:url'
import { run, windowsFolder } from './programs.ts'

const TIMEOUT_MS = 5_000

/** Returns the program and arguments that select an absolute path. Pure. */
export function revealCommand(path: string, platform: NodeJS.Platform): [program: string, args: string[]] {
  if (platform === 'darwin') return ['open', ['-R', path]]
  // A Windows path cannot contain a quote.
  if (platform === 'win32') return [win32.join(windowsFolder(), 'explorer.exe'), [`/select,"${path}"`]]

  // dbus-send splits an array at commas.
  const uri = pathToFileURL(path, { windows: false }).href.replaceAll(',', '%2C')
  const service = 'org.freedesktop.FileManager1'
  const call = [`--dest=${service}`, '/org/freedesktop/FileManager1', `${service}.ShowItems`]
  return ['dbus-send', ['--session', '--print-reply', ...call, `array:string:${uri}`, 'string:']]
}

/** @throws if there is no file manager */
export async function revealInFileManager(path: string, signal: AbortSignal): Promise<void> {
  const [program, args] = revealCommand(path, process.platform)
  await run(program, args, { signal, timeout: TIMEOUT_MS, windowsVerbatimArguments: true }).catch(error => {
    // Explorer exits with 1 even if it has succeeded.
    if (process.platform !== 'win32' || error.code !== 1) throw error
  })
}
