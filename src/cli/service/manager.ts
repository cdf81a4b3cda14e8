/**
 * What each system's way of starting a program at login has to provide.
 */

import type { ProcessContext } from '../process-context.ts'
import type { Variables } from './network-variables.ts'

export interface ServiceContext {
  world: ProcessContext
  dataFolder: string
  signal: AbortSignal
}

/** What is started at login. */
export interface LoginEntry {
  /** The path of bin/p2pnode; undefined if it is looked up in PATH. */
  program: string | undefined
  /** The path of Node; undefined if it is looked up in PATH. */
  node: string | undefined
  /** The flags of `start`, with `--data`. */
  args: string[]
}

export interface ServiceState {
  installed: boolean
  enabled: boolean
  running: boolean
  /** The node exited with an error. */
  hasFailed: boolean
  /** The node exited, with any code. Set only by launchd, under which a permanent error exits with 0. */
  hasExited?: boolean
}

export interface ServiceManager {
  /** Where the entry is stored. */
  readonly location: string
  /** Where the node of this data folder logs: a path or a command. */
  logOf(dataFolder: string): string
  /** Advice after a failure. */
  whereToLook(dataFolder: string): string
  /** Reads a file only, so every start can call it. */
  read(): Promise<LoginEntry | undefined>
  /** The variables that `write` stored. */
  variables(): Promise<Variables>
  /** @throws CliError `no-systemd` */
  state(): Promise<ServiceState>
  /** Points the entry to this program. Starts nothing, and leaves a disabled entry disabled. */
  write(args: readonly string[], variables: Variables): Promise<void>
  /** Makes the entry start at login, even if the user had disabled it. */
  enable(): Promise<void>
  /** Starts the node, or restarts it. It may not be ready yet. */
  start(): Promise<void>
  stop(): Promise<void>
  /** Leaves a running node running. */
  remove(): Promise<void>
}

export function dataFolderOf({ args }: Pick<LoginEntry, 'args'>): string | undefined {
  return args.find(word => word.startsWith('--data='))?.slice('--data='.length)
}

/** For `.catch` after reading a file that need not exist. */
export function ignoreMissingFile(error: NodeJS.ErrnoException): undefined {
  if (error.code !== 'ENOENT' && error.code !== 'ENOTDIR') throw error
}
