/**
 * The manual page, p2pnode(1), in roff.
 */
import { EXIT } from '../../client/exit-codes.ts'
import { type Flag, placesOf, type Word } from './words.ts'

const EXIT_MEANINGS: Readonly<Record<keyof typeof EXIT, string>> = {
  done: 'done',
  unexpected: 'unexpected error',
  usage: 'usage error: the message names the flag or argument',
  nothingFound: 'nothing found',
  noSource: 'no source could be reached',
  badContent: 'the content does not match its cid',
  disk: 'the disk is full, or permission was denied',
  notRunning: 'no node is running',
  notAuthorised: 'not authorised',
  partlyDone: 'partly done',
  interrupted: 'interrupted'
}

/** @param date - of this version: 2026-01-31 */
export function manualPage(program: Word, version: string, date: string): string {
  const commands = placesOf(program)
    .slice(1)
    // An alias has its words in the heading of the command.
    .filter(([place, { names }]) => place.endsWith(` ${names[0]}`))
    .flatMap(([place, word]) => [
      `.SS ${bold(`p2pnode${place}`)} ${text(word.usage)}`,
      aliases(word),
      sentence(word),
      ...word.flags.map(flag)
    ])
  return [
    `.TH P2PNODE 1 ${date} "p2pnode ${version}"`,
    '.SH NAME',
    `p2pnode \\- ${text(program.description)}`,
    '.SH SYNOPSIS',
    `${bold('p2pnode')} [options] [command]`,
    '.SH OPTIONS',
    ...program.flags.map(flag),
    '.SH COMMANDS',
    ...commands.filter(line => line !== ''),
    '.SH EXIT STATUS',
    ...Object.entries(EXIT).map(
      ([name, code]) => `.TP\n${bold(String(code))}\n${text(EXIT_MEANINGS[name as keyof typeof EXIT])}`
    ),
    ''
  ].join('\n')
}

function aliases({ names }: Word): string {
  return names.length < 2 ? '' : `Also: ${names.slice(1).map(bold).join(', ')}.\n.PP`
}

function sentence({ description }: Word): string {
  return text(`${description.charAt(0).toUpperCase()}${description.slice(1)}.`)
}

function flag({ names, value, description }: Flag): string {
  return `.TP\n${names.map(bold).join(', ')} ${text(value ?? '')}\n${text(description)}`
}

function bold(words: string): string {
  return `\\fB${text(words)}\\fR`
}

/** Nothing in it is a command of roff. */
function text(words: string): string {
  return words
    .replaceAll('\\', '\\e')
    .replaceAll('-', '\\-')
    .replace(/^([.'])/gm, '\\&$1')
}
