/**
 * The commands and flags as a plain tree: the source of the completion scripts, the manual page and the reference pages.
 */
import { EventEmitter } from 'node:events'
import type { Argument, Command, Help, Option } from 'commander'

export interface Flag {
  /** `--output` and perhaps `-o`, the long one first. */
  names: readonly string[]
  description: string
  /** What its value is called, when it takes one. */
  value: string | undefined
}

export interface CommandInfo {
  /** The name, and other names for the same. Empty for the program itself. */
  names: readonly string[]
  /** What follows it: `<path...>`. */
  usage: string
  description: string
  /** The heading under which the help lists it. Empty for a subcommand. */
  group: string
  /** What its help prints after the flags: examples and remarks, preformatted. */
  notes: string
  flags: readonly Flag[]
  words: readonly CommandInfo[]
}

export function commandTreeOf(program: Command): CommandInfo {
  return { ...wordOf(program), names: [] }
}

function wordOf(command: Command): CommandInfo {
  const help = command.createHelp()
  return {
    names: [command.name(), ...command.aliases()],
    usage: command.registeredArguments.map(argumentOf).join(' '),
    description: command.description(),
    group: command.helpGroup(),
    notes: notesOf(command),
    flags: help.visibleOptions(command).map(option => flagOf(option, help)),
    words: help.visibleCommands(command).map(wordOf)
  }
}

function argumentOf(argument: Argument): string {
  const name = `${argument.name()}${argument.variadic ? '...' : ''}`
  return argument.required ? `<${name}>` : `[${name}]`
}

/** Commander keeps the text of `addHelpText` only in a listener, which writes it when the help is printed. */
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

/** Every command with the words before it: `['', program]`, `[' want', …]`, `[' want add', …]`. */
export function commandPathsOf(word: CommandInfo, place = ''): Array<[place: string, word: CommandInfo]> {
  const below = word.words.flatMap(inner =>
    inner.names.flatMap(name => commandPathsOf(inner, `${place} ${name}`))
  )
  return [[place, word], ...below]
}

/** Every command below `word` once, under its main name. */
export function commandsOf(word: CommandInfo, place = ''): Array<[place: string, word: CommandInfo]> {
  return commandPathsOf(word, place)
    .slice(1)
    .filter(([inner, { names }]) => inner.endsWith(` ${names[0]}`))
}

export function sentenceOf({ description }: CommandInfo): string {
  return `${description.charAt(0).toUpperCase()}${description.slice(1)}.`
}
