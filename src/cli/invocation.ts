/**
 * How this program is called where it was started: what it prints for people to type must work as it stands.
 */
import { existsSync, readFileSync, realpathSync } from 'node:fs'
import { delimiter, isAbsolute, join, relative, sep } from 'node:path'
import { fileURLToPath } from 'node:url'
import { COMMAND_NAME } from '../base/command-names.ts'
import { isInside } from '../node/share/share-refusals.ts'
import { defaultDataFolder } from './input/paths.ts'
import type { ProcessContext } from './process-context.ts'

/** bin/p2pnode, two folders up from src/cli and from dist/program alike. */
export const PROGRAM = fileURLToPath(new URL('../../bin/p2pnode', import.meta.url))

const COMMAND = new RegExp(`p2pnode(?= (?:${COMMAND_NAME}|--help))`, 'g')
/** What precedes a suggested command on its line: an introduction, or another command and a conjunction. */
const INTRODUCTION = /(?:: |[`(]|^ +|\b(?:run|ejecuta) |(?:: |[`(]|run )p2pnode .*(?:[,;]| or| and| then) )$/
/** Earlier in its clause, these words make a command one for somebody else. */
const FOR_OTHERS =
  /\b(?:they (?:\w+ )*run|ask (?:the|them|its|an?) |other (?:computer|machine|device)|pide|ejecut[ae]n|otro equipo)[^;]*$/i

type Place = Pick<ProcessContext, 'env' | 'cwd' | 'platform' | 'home'>

/** In a portable archive, the script that runs this program with the Node beside it. */
export function archiveCommand(program = PROGRAM): string | undefined {
  const [node, script] = process.platform === 'win32' ? ['node.exe', 'p2pnode.cmd'] : ['node', 'p2pnode']
  const root = join(program, '..', '..')
  return existsSync(join(root, node)) ? join(root, '..', script) : undefined
}

/** `p2pnode` where the shell finds it, `npx p2pnode` in a project that has it installed, else its path. */
export function invocation(place: Place, program = PROGRAM): string {
  const { env, cwd, platform } = place
  // The Dockerfile sets the name of its image, and Docker the host name.
  if (env.P2PNODE_IMAGE) return `docker exec ${env.HOSTNAME} bin/p2pnode`
  const isWindows = platform === 'win32'
  const script = archiveCommand(program)
  const inPath = shellFolders(env)
    .map(folder => join(folder, isWindows ? 'p2pnode.cmd' : 'p2pnode'))
    .find(existsSync)
  // Beside an archive, the one in PATH may be an older installation.
  if (inPath !== undefined && (script === undefined || realpathSync(inPath) === script)) return 'p2pnode'
  const project = /^(.*)[\\/]node_modules[\\/]/.exec(program)?.[1]
  if (project !== undefined) {
    const fetched = npxPackage(project)
    if (fetched !== undefined) return `npx ${quoted(fetched, place)}`
    if (isInside(project, cwd)) return 'npx p2pnode'
  }
  const file = script ?? program
  const path = isInside(cwd, file) ? relative(cwd, file) : file
  const separator = isWindows ? '\\' : '/'
  const word = quoted((path.includes(sep) ? path : `.${sep}${path}`).replaceAll(sep, separator), place)
  // PowerShell treats a quoted first word as a string, not as a command.
  if (!isWindows || !/^["']/.test(word)) return word
  return script === undefined ? `node ${word}` : isPowerShell(env) ? `& ${word}` : word
}

/**
 * Makes the commands that a message suggests work in this shell, and for the node of `dataFolder`.
 *
 * @param names - file names and paths in the text, which stay unchanged
 */
export function withInvocation(
  text: string,
  place: Place,
  dataFolder?: string,
  names: readonly string[] = []
): string {
  return text.replace(COMMAND, (name, at: number) => {
    const before = text.slice(text.lastIndexOf('\n', at) + 1, at)
    const [rest = ''] = text.slice(at).split(/[;\n]/, 1)
    const isInName = names.some(each => {
      const start = text.lastIndexOf(each, at)
      return start >= 0 && at < start + each.length
    })
    // A quoted `p2pnode send` names the sender's process, and is no suggestion.
    const isSender = before.endsWith('`') && rest.startsWith('p2pnode send')
    if (isInName || isSender || !INTRODUCTION.test(before) || FOR_OTHERS.test(before)) return name
    // The end of a command is not marked in a message, so the flag comes first.
    return (
      invocation(place) +
      (dataFolder === undefined || rest.includes(' --data ') ? '' : dataFlag(place, dataFolder))
    )
  })
}

/** A command for the node of a data folder. */
export function commandFor(world: Place, dataFolder: string, words: string): string {
  return `${invocation(world)} ${words}${dataFlag(world, dataFolder)}`
}

/** Empty for the usual data folder. */
function dataFlag(world: Place, dataFolder: string): string {
  const { env, home } = world
  const isUsual = env.P2PNODE_IMAGE
    ? dataFolder === env.P2PNODE_DATA
    : home !== '' && dataFolder === defaultDataFolder(world)
  return isUsual ? '' : ` --data ${quoted(dataFolder, world)}`
}

/** The PATH of the user's shell: npm adds folders of its own to that of what it runs. */
export function shellFolders(env: ProcessContext['env']): string[] {
  return (env.PATH ?? '')
    .split(delimiter)
    .filter(folder => isAbsolute(folder) && !/[\\/]node_modules[\\/]\.bin[\\/]?$/.test(folder))
}

/** What npx was told to fetch, when `project` is a folder that npx made for it. */
function npxPackage(project: string): string | undefined {
  try {
    return JSON.parse(readFileSync(join(project, 'package.json'), 'utf8'))._npx?.packages?.[0]
  } catch {
    // No package.json, or none that anybody can read: npx did not make it.
    return undefined
  }
}

export function quoted(path: string, { platform, env }: Place): string {
  if (/^[\w./~+@:\\-]+$/.test(path)) return path
  if (platform !== 'win32') return `'${path.replaceAll("'", "'\\''")}'`
  // Double quotes work in both shells, except that PowerShell expands $ and ` in them.
  if (isPowerShell(env) && /[$`]/.test(path)) return `'${path.replaceAll("'", "''")}'`
  return `"${path.replace(/\\+$/, '$&$&')}"`
}

/** PowerShell adds this folder to its module path. */
function isPowerShell(env: ProcessContext['env']): boolean {
  return /\\Documents\\(Windows)?PowerShell\\Modules/i.test(env.PSModulePath ?? '')
}
