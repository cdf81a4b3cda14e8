/**
 * The entry in the user's applications menu, which runs `open --desktop`.
 */
import { mkdir, rm, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { run } from '../../adapters/os/programs.ts'
import { PROGRAM_PATH, shellQuote } from '../invocation.ts'
import type { ProcessContext } from '../process-context.ts'
import { BUNDLE_IDS, writeAppBundle } from './app-bundle.ts'
import { ICON_PATH, windowsIcon } from './icons.ts'
import type { ServiceContext } from './manager.ts'
import { serviceFolder } from './run-key.ts'
import { stableNodePath } from './stable-paths.ts'

/**
 * JScript that creates a shortcut. It reads its values from environment variables, so that no path needs
 * quoting. Window style 7 is minimised.
 */
const SHORTCUT_SCRIPT = `var shell = new ActiveXObject('WScript.Shell')
var value = shell.Environment('Process')
var link = shell.CreateShortcut(value('LINK_PATH'))
link.TargetPath = value('LINK_TARGET')
link.Arguments = value('LINK_ARGUMENTS')
link.IconLocation = value('LINK_ICON') + ',0'
link.WindowStyle = 7
link.Save()
`

export function menuEntryPath({
  platform,
  env,
  home
}: Pick<ProcessContext, 'platform' | 'env' | 'home'>): string {
  // Avoids the name p2pnode.app, under which the user may have installed the program itself.
  if (platform === 'darwin') return join(home, 'Applications', 'Open p2pnode.app')
  if (platform === 'win32')
    return join(
      env.APPDATA ?? join(home, 'AppData', 'Roaming'),
      'Microsoft/Windows/Start Menu/Programs/p2pnode.lnk'
    )
  const base = env.XDG_DATA_HOME?.startsWith('/') ? env.XDG_DATA_HOME : join(home, '.local', 'share')
  return join(base, 'applications', 'p2pnode.desktop')
}

export async function writeMenuEntry({ proc, dataFolder, signal }: ServiceContext): Promise<void> {
  const path = menuEntryPath(proc)
  const args = [PROGRAM_PATH, 'open', '--desktop', '--data', dataFolder]
  const command = [stableNodePath(), ...args]
  await mkdir(dirname(path), { recursive: true })
  if (proc.platform === 'darwin') {
    const script = `#!/bin/sh\nexec ${command.map(word => shellQuote(word, proc)).join(' ')}\n`
    return await writeAppBundle(path, BUNDLE_IDS.menu, script)
  }
  if (proc.platform !== 'win32') return await writeFile(path, desktopEntry(command))
  const [icon, script] = [join(serviceFolder(proc), 'icon.ico'), join(serviceFolder(proc), 'shortcut.js')]
  await writeFile(icon, windowsIcon())
  await writeFile(script, SHORTCUT_SCRIPT)
  const env = {
    ...proc.env,
    LINK_PATH: path,
    LINK_TARGET: process.execPath,
    LINK_ARGUMENTS: args.map(word => shellQuote(word, { ...proc, env: {} })).join(' '),
    LINK_ICON: icon
  }
  const cscript = (...flags: string[]) =>
    run('cscript', [...flags, script], { env, signal, windowsHide: true })
  // Forces the JScript engine, because an editor may be associated with .js files. Wine does not support the
  // flag, hence the retry.
  await cscript('//E:JScript').catch(() => cscript())
}

export function removeMenuEntry(proc: ProcessContext): Promise<void> {
  return rm(menuEntryPath(proc), { recursive: true, force: true })
}

/**
 * Renders a .desktop file (Desktop Entry Specification 1.5). An argument is quoted first, and then escaped
 * like any other value.
 */
export function desktopEntry(command: readonly string[], icon = ICON_PATH): string {
  const value = (text: string): string => text.replaceAll('\\', '\\\\').replaceAll('\n', '\\n')
  const argument = (word: string): string => `"${word.replace(/["`$\\]/g, '\\$&').replaceAll('%', '%%')}"`
  return `[Desktop Entry]
Type=Application
Name=p2pnode
Comment=Share, find and fetch files
Comment[es]=Comparte, busca y descarga archivos
Exec=${value(command.map(argument).join(' '))}
Icon=${value(icon)}
Terminal=false
Categories=Network;FileTransfer;P2P;
`
}
