/**
 * The manual page, p2pnode(1), in roff.
 */
import { EXIT_CODES } from '../../client/exit-codes.ts'
import { type CommandInfo, descendantCommandsOf, descriptionAsSentence, type Flag } from './command-tree.ts'

const MEANINGS: Readonly<Record<keyof typeof EXIT_CODES, string>> = {
  done: 'success',
  unexpected: 'unexpected error',
  usage: 'usage error: the message names the flag or argument',
  nothingFound: 'nothing found',
  noSource: 'no source could be reached',
  badContent: 'the content does not match its cid',
  disk: 'the disk is full, or permission was denied',
  notRunning: 'no node is running',
  notAuthorised: 'not authorised',
  partlyDone: 'partial success',
  interrupted: 'interrupted'
}

export const EXIT_MEANINGS: ReadonlyArray<[code: number, meaning: string]> = Object.entries(EXIT_CODES).map(
  ([name, code]) => [code, MEANINGS[name as keyof typeof EXIT_CODES]]
)

/** @param date - the date of this release, e.g. 2026-01-31 */
export function manualPage(program: CommandInfo, version: string, date: string): string {
  const commands = descendantCommandsOf(program).flatMap(([path, command]) => [
    `.SS ${bold(`p2pnode${path}`)} ${escapeRoff(command.usage)}`,
    aliases(command),
    escapeRoff(descriptionAsSentence(command)),
    ...command.flags.map(flag)
  ])
  return [
    `.TH P2PNODE 1 ${date} "p2pnode ${version}"`,
    '.SH NAME',
    `p2pnode \\- ${escapeRoff(program.description)}`,
    '.SH SYNOPSIS',
    `${bold('p2pnode')} [options] [command]`,
    '.SH OPTIONS',
    ...program.flags.map(flag),
    '.SH COMMANDS',
    ...commands.filter(line => line !== ''),
    '.SH EXIT STATUS',
    ...EXIT_MEANINGS.map(([code, meaning]) => `.TP\n${bold(String(code))}\n${escapeRoff(meaning)}`),
    ''
  ].join('\n')
}

function aliases({ names }: CommandInfo): string {
  return names.length < 2 ? '' : `Also: ${names.slice(1).map(bold).join(', ')}.\n.PP`
}

function flag({ names, value, description }: Flag): string {
  return `.TP\n${names.map(bold).join(', ')} ${escapeRoff(value ?? '')}\n${escapeRoff(description)}`
}

function bold(words: string): string {
  return `\\fB${escapeRoff(words)}\\fR`
}

/** Escapes text so that roff interprets none of it as a command. */
function escapeRoff(words: string): string {
  return words
    .replaceAll('\\', '\\e')
    .replaceAll('-', '\\-')
    .replace(/^([.'])/gm, '\\&$1')
}
