/**
 * How this program is called where it was started: what it prints for people to type must work as it stands.
 */
import { existsSync, readFileSync } from 'node:fs'
import { delimiter, isAbsolute, join, relative } from 'node:path'
import { fileURLToPath } from 'node:url'
import { isInside } from '../node/share/share-refusals.ts'
import { defaultDataFolder } from './input/paths.ts'
import type { World } from './world.ts'

/** bin/p2pnode, two folders up from src/cli and from dist/program alike. */
export const PROGRAM = fileURLToPath(new URL('../../bin/p2pnode', import.meta.url))

/** For nodes that run for days: without it, V8's young generation takes 50 MiB more after long downloads (decision 19). */
export const HEAP_FLAG = '--max-semi-space-size=8'

type Place = Pick<World, 'env' | 'cwd' | 'platform' | 'home'>

/** `p2pnode` where the shell finds it, `npx p2pnode` in a project that has it installed, else its path. */
export function invocation({ env, cwd, platform }: Place, program = PROGRAM): string {
  // The Dockerfile sets the name of its image, and Docker the host name.
  if (env.P2PNODE_IMAGE) return `docker exec ${env.HOSTNAME} bin/p2pnode`
  const isWindows = platform === 'win32'
  if (shellFolders(env).some(folder => existsSync(join(folder, isWindows ? 'p2pnode.cmd' : 'p2pnode'))))
    return 'p2pnode'
  const project = /^(.*)[\\/]node_modules[\\/]/.exec(program)?.[1]
  if (project !== undefined) {
    const fetched = npxPackage(project)
    if (fetched !== undefined) return `npx ${quoted(fetched)}`
    if (isInside(project, cwd)) return 'npx p2pnode'
  }
  const path = isInside(cwd, program) ? relative(cwd, program) : program
  if (isWindows) return `node ${quoted(path)}`
  return quoted(path.includes('/') ? path : `./${path}`)
}

/** A command for the node of a data folder, which is named unless it is the usual one. */
export function commandFor(world: Place, dataFolder: string, words: string): string {
  const { env, home } = world
  const isUsual = env.P2PNODE_IMAGE
    ? dataFolder === env.P2PNODE_DATA
    : home !== '' && dataFolder === defaultDataFolder(world)
  return `${invocation(world)} ${words}${isUsual ? '' : ` --data ${quoted(dataFolder)}`}`
}

/** The PATH of the user's shell: npm adds folders of its own to that of what it runs. */
export function shellFolders(env: World['env']): string[] {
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

export function quoted(path: string): string {
  return /^[\w./~+@:\\-]+$/.test(path) ? path : `'${path.replaceAll("'", "'\\''")}'`
}
