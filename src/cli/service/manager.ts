/**
 * The interface to each operating system's mechanism for starting a program at login.
 */

import type { ProcessContext } from '../process-context.ts'
import type { EnvVariables } from './network-variables.ts'

/** Tells `start` that systemd runs it. launchd sets XPC_SERVICE_NAME instead. */
export const SERVICE_FLAG = '--as-service'

export interface ServiceContext {
  proc: ProcessContext
  dataFolder: string
  signal: AbortSignal
}

/** The command that runs at login. */
export interface LoginEntry {
  /** The path of bin/p2pnode; undefined if it is looked up in PATH. */
  program: string | undefined
  /** The path of Node; undefined if it is looked up in PATH. */
  node: string | undefined
  /** The flags of `start`, including `--data`. */
  args: string[]
  /**
   * Whether the entry has a listen address, but was written by a release that gave up if that address came
   * late.
   */
  isOutdated?: true
}

export interface ServiceState {
  installed: boolean
  enabled: boolean
  running: boolean
  /** Whether the node exited with an error. */
  hasFailed: boolean
  /**
   * Whether the node exited, with any code. Set only for launchd, under which the node exits with 0 after a
   * permanent error.
   */
  hasExited?: boolean
}

export interface ServiceManager {
  /** The file path or registry key where the autostart entry is stored. */
  readonly location: string
  /** Returns the log location for this data folder's node: a path or a command. */
  logLocation(dataFolder: string): string
  /** Returns a hint on where to find details after a failure. */
  logHint(dataFolder: string): string
  /** Reads the autostart entry. This only reads a file, so it is cheap enough to call on every start. */
  read(): Promise<LoginEntry | undefined>
  /** Returns the environment variables that `write` stored. */
  envVariables(): Promise<EnvVariables>
  /** @throws CliError `no-systemd` */
  state(): Promise<ServiceState>
  /** Points the autostart entry to this program. Does not start the node or enable a disabled entry. */
  write(args: readonly string[], variables: EnvVariables): Promise<void>
  /** Enables the autostart entry, even if the user had disabled it. */
  enable(): Promise<void>
  /** Starts or restarts the node, without necessarily waiting until it is ready. */
  start(): Promise<void>
  stop(): Promise<void>
  /** Removes the autostart entry without stopping a running node. */
  remove(): Promise<void>
}

export function dataFolderOf({ args }: Pick<LoginEntry, 'args'>): string | undefined {
  return args.find(word => word.startsWith('--data='))?.slice('--data='.length)
}

/** A `.catch` handler for reading a file that may not exist. */
export function ignoreMissingFile(error: NodeJS.ErrnoException): undefined {
  if (error.code !== 'ENOENT' && error.code !== 'ENOTDIR') throw error
}
