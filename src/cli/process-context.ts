/**
 * Everything a command sees of the process it runs in; tests hand in their own.
 */
import { fstatSync } from 'node:fs'
import { homedir } from 'node:os'
import { isatty } from 'node:tty'
import { CliError } from '../client/errors.ts'

export interface Screen {
  /** @param done - called when it has gone out, or cannot */
  write(text: string | Uint8Array, done?: (error?: Error | null) => void): unknown
  isTTY?: boolean
  columns?: number
  rows?: number
  /** Nothing is rewritten on it: somebody types below. */
  keepsLines?: boolean
}

/** A value, and the place to name when it is wrong. */
export interface Setting {
  field: string
  value: string | string[]
}

export interface ProcessContext {
  env: Readonly<Record<string, string | undefined>>
  /** What the file of --config says, by the variable that means the same. */
  config?: ReadonlyMap<string, Setting> | undefined
  /** @throws CliError when it was deleted */
  readonly cwd: string
  platform: NodeJS.Platform
  /** The user's home folder; empty when the system knows none. */
  home: string
  stdout: Screen
  stderr: Screen
  /** Only the console reads it. */
  readonly stdin: NodeJS.ReadableStream & { isTTY?: boolean }
  /** A name for the terminal that it runs in; undefined in none. */
  readonly terminal?: string | undefined
  /** Aborts when the user wants the command to end. */
  signal: AbortSignal
  /** Hears the row of each hit as it is printed. */
  onHit?: (row: number) => void
  /** Set by a node: it goes on when nobody reads what it prints, or the disk under that is full. */
  outlivesOutput?: boolean
}

export function currentProcessContext(signal: AbortSignal): ProcessContext {
  const { env, platform, stdout, stderr } = process
  return {
    env,
    get cwd() {
      return workingFolder()
    },
    platform,
    home: homeFolder(),
    stdout,
    stderr,
    // Looking at it opens it, which no other command needs.
    get stdin() {
      return process.stdin
    },
    get terminal() {
      return terminalName(env)
    },
    signal
  }
}

/** The device behind a standard stream tells terminals apart. Windows has none; its newer terminal names each tab. */
function terminalName(env: ProcessContext['env']): string | undefined {
  const stream = [0, 1, 2].find(isatty)
  const device = stream === undefined ? 0 : fstatSync(stream).rdev
  return device > 0 ? `tty-${device}` : stream === undefined ? undefined : env.WT_SESSION
}

function workingFolder(): string {
  try {
    return process.cwd()
  } catch (cause) {
    throw new CliError('usage', 'the current folder was deleted; change to another one', { cause })
  }
}

/** A container may run us as a user id that the system does not know, without HOME. */
function homeFolder(): string {
  try {
    return homedir()
  } catch {
    return ''
  }
}
