/**
 * Default folders, and parsing of paths that the user typed, pasted or dropped into a terminal. A relative
 * path is resolved against the caller's working directory, never the node's.
 */
import { existsSync, readFileSync } from 'node:fs'
import { join, resolve, sep } from 'node:path'
import { fileURLToPath } from 'node:url'
import { CliError } from '../../client/errors.ts'
import { badValueError } from '../../node/api/errors.ts'

export interface UserEnvironment {
  env: Readonly<Record<string, string | undefined>>
  platform: NodeJS.Platform
  /** The user's home folder; empty when there is none. */
  home: string
}

/** Returns the default folder for the key, the database, downloads in progress and `api.json`. */
export function defaultDataFolder({ env, platform, home }: UserEnvironment): string {
  // An empty or relative XDG_DATA_HOME is to be ignored (XDG Base Directory Specification 0.8).
  if (env.XDG_DATA_HOME?.startsWith('/')) return join(env.XDG_DATA_HOME, 'p2pnode')
  if (platform === 'darwin') return inHome(home, 'Library', 'Application Support', 'p2pnode')
  if (platform === 'win32') return join(env.LOCALAPPDATA ?? inHome(home, 'AppData', 'Local'), 'p2pnode')
  return inHome(home, '.local', 'share', 'p2pnode')
}

/** Returns a folder inside the user's downloads folder, whose name is localised on many Linux desktops. */
export function defaultDownloadsFolder({ env, platform, home }: UserEnvironment): string {
  const fallback = inHome(home, 'Downloads', 'p2pnode')
  if (platform !== 'linux') return fallback
  const config = env.XDG_CONFIG_HOME?.startsWith('/') ? env.XDG_CONFIG_HOME : join(home, '.config')
  let text: string
  try {
    text = readFileSync(join(config, 'user-dirs.dirs'), 'utf8')
  } catch {
    return fallback
  }
  // Per user-dirs.dirs(5), the value is an absolute path or begins with $HOME/. The home folder itself means
  // "disabled".
  const [, isInHome, path] = /^\s*XDG_DOWNLOAD_DIR="(\$HOME)?\/([^"\n]+)"/m.exec(text) ?? []
  if (path === undefined) return fallback
  const localised = join(isInHome === undefined ? '/' : home, path, 'p2pnode')
  // Keeps an existing ~/Downloads/p2pnode, which was the only default in version 0.1.0.
  return localised === fallback || existsSync(fallback) ? fallback : localised
}

/** The working directory, home folder and platform used to resolve a typed path. */
export interface PathContext extends Pick<UserEnvironment, 'platform' | 'home'> {
  cwd: string
}

/**
 * Resolves `text` to an absolute path. No shell has processed a flag such as `--data=~/p2p`, a variable in a
 * service file or a console line, so this function handles `~`, quotes, backslash escapes, `file:` URLs and
 * Windows line endings. An existing file with the literal name takes precedence.
 *
 * @param field - the flag or variable, for the error message
 * @throws CliError for an empty path, e.g. from an unset script variable, and for a `file:` URL of another
 * machine
 */
export function parsePathInput(field: string, text: string, context: PathContext): string {
  const { cwd, home, platform } = context
  const transforms: ((path: string) => string)[] = [
    path => path.replace(/[\r\n]+$/, ''),
    path => /^(["'])(.*)\1$/s.exec(path)?.[2]?.replaceAll("'\\''", "'") ?? path,
    path => (/^file:/i.test(path) ? fromUrl(field, path, platform) : path),
    // On Windows, a backslash is the path separator.
    path => (platform === 'win32' ? path : path.replace(/\\([^\p{L}\p{N}])/gu, '$1')),
    path => path.replace(platform === 'win32' ? /^~(?=$|[/\\])/ : /^~(?=$|\/)/, () => inHome(home))
  ]
  let path = text
  for (const transform of transforms) {
    // Checks whether the literal path exists only if it has quotes, `~` or other special syntax, because the
    // disk may be unresponsive.
    const isAmbiguous = /^(file:|["'~])|[\r\n]$/i.test(path) || (platform !== 'win32' && path.includes('\\'))
    if (!isAmbiguous || existsSync(resolve(cwd, path))) break
    path = transform(path)
  }
  if (path.trim() === '') throw badValueError(field, text, 'a path', './p2pnode')
  return resolve(cwd, path)
}

/**
 * Like `parsePathInput`, but preserves a trailing slash, because `get -o music/` saves the result inside the
 * folder.
 */
export function parseOutputPath(field: string, text: string, context: PathContext): string {
  const absolute = parsePathInput(field, text, context)
  return /[/\\]["']?\s*$/.test(text) && !absolute.endsWith(sep) ? absolute + sep : absolute
}

function fromUrl(field: string, url: string, platform: NodeJS.Platform): string {
  try {
    return fileURLToPath(url, { windows: platform === 'win32' })
  } catch {
    throw badValueError(field, url, 'a path on this machine', 'file:///home/ana/My%20Music')
  }
}

function inHome(home: string, ...path: string[]): string {
  if (home !== '') return join(home, ...path)
  throw new CliError('usage', 'no home folder was found; set HOME, or use --data and --downloads')
}
