/**
 * The commands and flags as a plain tree: the source of the completion scripts, the manual page and the
 * reference pages.
 */
import { EventEmitter } from 'node:events'
import type { Argument, Command, Help, Option } from 'commander'

export interface Flag {
  /** The flag's names, long form first, e.g. `--output` and `-o`. */
  names: readonly string[]
  description: string
  /** The placeholder for the flag's value, if it takes one. */
  value: string | undefined
}

export interface CommandInfo {
  /** The command's name and aliases. Empty for the program itself. */
  names: readonly string[]
  /** The command's argument syntax, e.g. `<path...>`. */
  usage: string
  description: string
  /** The help heading under which the command is listed. Empty for a subcommand. */
  group: string
  /** The preformatted examples and remarks that the help prints after the flags. */
  notes: string
  flags: readonly Flag[]
  subcommands: readonly CommandInfo[]
}

export function commandTreeOf(program: Command): CommandInfo {
  return { ...commandInfoOf(program), names: [] }
}

function commandInfoOf(command: Command): CommandInfo {
  const help = command.createHelp()
  return {
    names: [command.name(), ...command.aliases()],
    usage: command.registeredArguments.map(argumentOf).join(' '),
    description: command.description(),
    group: command.helpGroup(),
    notes: notesOf(command),
    flags: help.visibleOptions(command).map(option => flagOf(option, help)),
    subcommands: help.visibleCommands(command).map(commandInfoOf)
  }
}

function argumentOf(argument: Argument): string {
  const name = `${argument.name()}${argument.variadic ? '...' : ''}`
  return argument.required ? `<${name}>` : `[${name}]`
}

/**
 * Returns the text that was added with `addHelpText`. Commander keeps it only in a listener, which writes it
 * when the help is printed.
 */
function notesOf(command: Command): string {
  let notes = ''
  const write = (text: string): void => {
    notes += text
  }
  if (command instanceof EventEmitter) command.emit('afterHelp', { command, error: false, write })
  return notes.replace(/^\n+/, '').trimEnd()
}

function flagOf(option: Option, help: Help): Flag {
  const { long, short, flags } = option
  const names = [long, short].filter(name => name != null)
  return { names, description: help.optionDescription(option), value: /<.*>/.exec(flags)?.[0] }
}

/** Returns every command with its full command path: `['', program]`, `[' want', …]`, `[' want add', …]`. */
export function commandPathsOf(command: CommandInfo, path = ''): Array<[place: string, word: CommandInfo]> {
  const descendants = command.subcommands.flatMap(inner =>
    inner.names.flatMap(name => commandPathsOf(inner, `${path} ${name}`))
  )
  return [[path, command], ...descendants]
}

/** Returns every command below `command` once, under its primary name. */
export function descendantCommandsOf(
  command: CommandInfo,
  path = ''
): Array<[place: string, word: CommandInfo]> {
  return commandPathsOf(command, path)
    .slice(1)
    .filter(([inner, { names }]) => inner.endsWith(` ${names[0]}`))
}

export function descriptionAsSentence({ description }: CommandInfo): string {
  return `${description.charAt(0).toUpperCase()}${description.slice(1)}.`
}
