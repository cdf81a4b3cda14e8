/**
 * What every command gets: the common flags understood, a way to print, a way to the node.
 */
import type { Command } from 'commander'
import { type ApiClient, openClient } from '../client/client.ts'
import { EXIT } from '../client/exit-codes.ts'
import { parseYesNo } from '../node/api/typed-values.ts'
import { defaultDataFolder, typedPath } from './input/paths.ts'
import { settingOf } from './input/start-options.ts'
import { commandFor, quoted } from './invocation.ts'
import { Output } from './output.ts'
import type { ProcessContext } from './process-context.ts'

export interface Context {
  world: ProcessContext
  out: Output
  dataFolder: string
  /** As it was typed. */
  configFile?: string | undefined
  /** Aborts when the user wants the command to end. */
  signal: AbortSignal
  /** @throws CliError `not-running` */
  client(): Promise<ApiClient>
}

export interface CommonFlags {
  data?: string
  config?: string
  json?: boolean
  quiet?: boolean
  verbose?: boolean
}

/** A command: its arguments, then its flags. The number is the exit code; none means done. */
export type CommandAction<Args extends unknown[]> = (
  context: Context,
  ...args: Args
) => Promise<number | undefined> | Promise<void>

/** Makes a command of an action, for commander. `stream`: it prints a stream, which ends in `done` or `error`. */
export type Runner = <Args extends unknown[]>(
  action: CommandAction<Args>,
  options?: { stream?: boolean }
) => (...given: unknown[]) => Promise<void>

/** @throws CliError when an environment variable has no sense */
export function contextOf(world: ProcessContext, flags: CommonFlags): Context {
  const { env, signal } = world
  const said = (flag: boolean | undefined, name: string) => flag ?? parseYesNo(name, env[name]) ?? false
  const data =
    flags.data === undefined ? settingOf('P2PNODE_DATA', world) : { field: '--data', value: flags.data }
  const dataFolder =
    data === undefined ? defaultDataFolder(world) : typedPath(data.field, String(data.value), world)
  const out = new Output(world, {
    json: said(flags.json, 'P2PNODE_JSON'),
    quiet: said(flags.quiet, 'P2PNODE_QUIET'),
    verbose: said(flags.verbose, 'P2PNODE_VERBOSE'),
    dataFolder
  })
  // Without its config file, the node would listen and share differently.
  const start = (): string =>
    `${commandFor(world, dataFolder, 'start')}${flags.config === undefined ? '' : ` --config ${quoted(flags.config, world)}`}`
  const client = () => openClient(dataFolder, signal, world.terminal, start())
  return { world, out, dataFolder, signal, client }
}

/** @param ended - hears the exit code; `opened` gets the output as soon as the flags are known */
export function runnerFor(
  world: ProcessContext,
  opened: (out: Output) => void,
  ended: (code: number) => void
): Runner {
  return <Args extends unknown[]>(action: CommandAction<Args>, options: { stream?: boolean } = {}) =>
    async (...given) => {
      // commander gives the arguments, the flags of the command, the command itself.
      const command = given.pop() as Command
      const flags = command.optsWithGlobals<CommonFlags>()
      const file = flags.config ?? world.env.P2PNODE_CONFIG
      // Only here: few commands have one, and it takes a parser.
      world.config = file
        ? await (await import('./config/config-file.ts')).readConfig(file, world)
        : undefined
      const context = { ...contextOf(world, flags), configFile: file || undefined }
      context.out.streaming = options.stream === true
      opened(context.out)
      ended((await action(context, ...(given as Args))) ?? EXIT.done)
    }
}
