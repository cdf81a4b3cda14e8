/**
 * Where things are by default, and what a path means that somebody typed, pasted or dropped into a terminal. A relative
 * one starts at the caller's folder, never at the node's.
 */
import { existsSync, readFileSync } from 'node:fs'
import { join, resolve, sep } from 'node:path'
import { fileURLToPath } from 'node:url'
import { CliError } from '../../client/errors.ts'
import { badValue } from '../../node/api/errors.ts'

export interface UserEnvironment {
  env: Readonly<Record<string, string | undefined>>
  platform: NodeJS.Platform
  /** The user's home folder; empty when there is none. */
  home: string
}

/** Key, database, downloads in progress, `api.json`. */
export function defaultDataFolder({ env, platform, home }: UserEnvironment): string {
  // An empty or relative XDG_DATA_HOME is to be ignored (XDG Base Directory Specification 0.8).
  if (env.XDG_DATA_HOME?.startsWith('/')) return join(env.XDG_DATA_HOME, 'p2pnode')
  if (platform === 'darwin') return inHome(home, 'Library', 'Application Support', 'p2pnode')
  if (platform === 'win32') return join(env.LOCALAPPDATA ?? inHome(home, 'AppData', 'Local'), 'p2pnode')
  return inHome(home, '.local', 'share', 'p2pnode')
}

/** In the user's folder for downloads, which has a name in their language on many Linux desktops. */
export function defaultDownloadsFolder({ env, platform, home }: UserEnvironment): string {
  const usual = inHome(home, 'Downloads', 'p2pnode')
  if (platform !== 'linux') return usual
  const config = env.XDG_CONFIG_HOME?.startsWith('/') ? env.XDG_CONFIG_HOME : join(home, '.config')
  let text: string
  try {
    text = readFileSync(join(config, 'user-dirs.dirs'), 'utf8')
  } catch {
    return usual
  }
  // user-dirs.dirs(5): an absolute path, or one that begins with $HOME/. The home folder itself means that there is none.
  const [, isInHome, path] = /^\s*XDG_DOWNLOAD_DIR="(\$HOME)?\/([^"\n]+)"/m.exec(text) ?? []
  if (path === undefined) return usual
  const named = join(isInHome === undefined ? '/' : home, path, 'p2pnode')
  // Version 0.1.0 knew no other place.
  return named === usual || existsSync(usual) ? usual : named
}

/** Who types a path, and where. */
export interface PathContext extends Pick<UserEnvironment, 'platform' | 'home'> {
  cwd: string
}

/**
 * The absolute path that `text` means. No shell has read a flag such as `--data=~/p2p`, a variable of a service file or a
 * line of the console, so `~`, quotes, backslashes before spaces, `file:` addresses and the end of a Windows line are
 * read here. A file that really has such a name wins.
 *
 * @param field - the flag or variable, for the refusal
 * @throws CliError for an empty path, as of a variable that a script forgot to set, and for a `file:` address of another machine
 */
export function typedPath(field: string, text: string, typist: PathContext): string {
  const { cwd, home, platform } = typist
  const readings: ((path: string) => string)[] = [
    path => path.replace(/[\r\n]+$/, ''),
    path => /^(["'])(.*)\1$/s.exec(path)?.[2]?.replaceAll("'\\''", "'") ?? path,
    path => (/^file:/i.test(path) ? fromUrl(field, path, platform) : path),
    // On Windows a backslash parts folders.
    path => (platform === 'win32' ? path : path.replace(/\\([^\p{L}\p{N}])/gu, '$1')),
    path => path.replace(platform === 'win32' ? /^~(?=$|[/\\])/ : /^~(?=$|\/)/, () => inHome(home))
  ]
  let path = text
  for (const reading of readings) {
    // The disk is asked only about an ambiguous path, because it may not be responding.
    const isAmbiguous = /^(file:|["'~])|[\r\n]$/i.test(path) || (platform !== 'win32' && path.includes('\\'))
    if (!isAmbiguous || existsSync(resolve(cwd, path))) break
    path = reading(path)
  }
  if (path.trim() === '') throw badValue(field, text, 'a path', './p2pnode')
  return resolve(cwd, path)
}

/** As `typedPath`, and still with its trailing slash: `get -o music/` puts the result into the folder. */
export function typedOutput(field: string, text: string, typist: PathContext): string {
  const absolute = typedPath(field, text, typist)
  return /[/\\]["']?\s*$/.test(text) && !absolute.endsWith(sep) ? absolute + sep : absolute
}

function fromUrl(field: string, url: string, platform: NodeJS.Platform): string {
  try {
    return fileURLToPath(url, { windows: platform === 'win32' })
  } catch {
    throw badValue(field, url, 'a path on this machine', 'file:///home/ana/My%20Music')
  }
}

function inHome(home: string, ...path: string[]): string {
  if (home !== '') return join(home, ...path)
  throw new CliError('usage', 'no home folder was found; set HOME, or use --data and --downloads')
}
