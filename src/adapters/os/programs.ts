/**
 * Starts programs, always by an absolute path. Given a bare name, Windows searches the current folder first,
 * and other systems do if PATH has a relative or empty entry. That folder may hold files from peers.
 */
import childProcess from 'node:child_process'
import { accessSync, constants, statSync } from 'node:fs'
import { posix, win32 } from 'node:path'
import { promisify } from 'node:util'
import { trackBackgroundWork } from './background-work.ts'

export type { ChildProcess } from 'node:child_process'

const SYSTEM_FOLDERS = ['/usr/bin', '/bin', '/usr/sbin', '/sbin']
/** Matches a path with a drive or a server. `\name` and `C:name` depend on the current folder. */
const WINDOWS_ABSOLUTE = /^([a-z]:[\\/]|\\\\)/i

type Options = Pick<childProcess.SpawnOptions, 'env' | 'shell'>
type Start = (program: string, args: readonly string[], options: Options) => unknown

/**
 * Counterparts of the node:child_process functions; `run` is the promisified `execFile`. The argument list is
 * required.
 */
export const spawn = withAbsolutePath(() => childProcess.spawn)
export const run = withAbsolutePath(() => tracked(promisify(childProcess.execFile)))
export const runSync = withAbsolutePath(() => childProcess.execFileSync)

/**
 * The absolute path of a program: in System32 on Windows, and elsewhere in an absolute folder of PATH. A
 * program that is not installed gets a path that does not exist, so that starting it fails with ENOENT as
 * usual.
 */
export function programPath(program: string, env: NodeJS.ProcessEnv = process.env): string {
  const isWindows = process.platform === 'win32'
  if (isWindows ? WINDOWS_ABSOLUTE.test(program) : posix.isAbsolute(program)) return program
  if (!/^\w[\w.+-]*$/.test(program)) throw new TypeError(`${program} is neither a name nor an absolute path`)
  if (isWindows) return win32.join(windowsFolder(), 'System32', `${program}.exe`)
  const paths = searchFolders(env).map(folder => posix.join(folder, program))
  return paths.find(isExecutable) ?? `/nonexistent/${program}`
}

export function windowsFolder(): string {
  const { SystemRoot = '' } = process.env
  return WINDOWS_ABSOLUTE.test(SystemRoot) ? SystemRoot : 'C:\\Windows'
}

function withAbsolutePath<Original>(original: () => Original): Original {
  const start: Start = (program, args, options = {}) => {
    if (!Array.isArray(args) || options.shell) throw new TypeError('give a list of arguments, and no shell')
    const { env = process.env } = options
    // Removes relative entries from the child's PATH too, because a script such as xdg-open looks up programs
    // itself.
    const hasRelative = process.platform !== 'win32' && env.PATH?.split(':').some(it => !posix.isAbsolute(it))
    const safe = hasRelative ? { ...env, PATH: searchFolders(env).join(':') } : env
    return (original() as Start)(programPath(program, env), args, { ...options, env: safe })
  }
  return start as Original
}

function tracked<Run>(execFile: Run): Run {
  const start: Start = (...args) => {
    const running = (execFile as Start)(...args) as childProcess.PromiseWithChild<unknown>
    return Object.assign(trackBackgroundWork(running), { child: running.child })
  }
  return start as Run
}

function searchFolders({ PATH = '' }: NodeJS.ProcessEnv): string[] {
  const current = identityOf('.')
  const folders = PATH.split(':').filter(
    folder => SYSTEM_FOLDERS.includes(folder) || (posix.isAbsolute(folder) && identityOf(folder) !== current)
  )
  // macOS keeps arp and netstat in /usr/sbin, which the PATH of cron lacks.
  return folders.length === 0 || process.platform === 'darwin' ? [...folders, ...SYSTEM_FOLDERS] : folders
}

function identityOf(folder: string): string {
  try {
    const { dev, ino } = statSync(folder, { bigint: true })
    return `${dev} ${ino}`
  } catch {
    // Identifies the folder by its path if `stat` fails. That is safe, because no program can be found in
    // such a folder.
    return folder
  }
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK)
    return statSync(path).isFile()
  } catch {
    // A missing or non-executable file is not an error, because the program may be in a later folder of PATH.
    return false
  }
}

/**
 * A V8 flag for each process that runs a node. Without it, the young generation grows to 128 MiB
 * (docs/decisions/019).
 */
export const HEAP_FLAG = '--max-semi-space-size=8'

/** Environment for each process that runs a node. Without it, glibc retains free memory for each thread. */
export const MALLOC_ENV = { MALLOC_ARENA_MAX: '2' }

/**
 * Replaces the process image with a shell that exits with `code`, which ends all threads without waiting for
 * them. Not available on Windows.
 */
export function exitViaExec(code: number): void {
  process.execve?.('/bin/sh', ['sh', '-c', `exit ${code}`], {})
}
