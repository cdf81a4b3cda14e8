/**
 * The top-level help: one screen by default, and every command with `help --all`.
 */
import { Command } from 'commander'

const COMMON_COMMANDS: ReadonlyArray<[usage: string, summary: string]> = [
  ['start', 'run a node (default), with LAN discovery or --bootstrap ADDR'],
  ['open', 'open the web interface'],
  ['share PATH', 'share a folder or file; undo with "unshare PATH"'],
  ['search WORDS', 'search all nodes'],
  ['get TARGET', 'download by row number, link or code; later, run "update"'],
  ['send PATH', 'send files with a code, or to a group member with --to NAME'],
  ['follow TARGET', 'keep a copy of a folder up to date (one-way sync)'],
  ['group', 'create a private network, invite people, share an album'],
  ['status', 'show a summary; "peers" lists nodes, "doctor" finds problems'],
  ['stop', 'stop this node'],
  ['demo', 'see how it works; "testnet" runs a local network of nodes']
]

/** Tasks that are not commands, and what to run for each. */
export const HELP_TOPICS: ReadonlyMap<string, string> = new Map([
  ['join', 'to join a group: p2pnode group join LINK\nto connect to a node: p2pnode connect ADDRESS'],
  [
    'invite',
    'to invite someone to your group: p2pnode group invite LABEL\nto create a group first: p2pnode group create NAME'
  ],
  ['album', 'to create an album that all group members can add to: p2pnode group folder create NAME'],
  [
    'backup',
    [
      "to save a group member's identity and keys: p2pnode group backup FILE",
      'to back up a node outside a group: find its data folder with "p2pnode status", stop the node, then copy that folder and your shared files',
      'to keep an encrypted copy of a file (or a zipped folder) on other nodes: p2pnode put --encrypt FILE'
    ].join('\n')
  ],
  [
    'restore',
    'to restore a node from a backup: p2pnode group restore FILE\nto fetch your copies from other nodes: p2pnode replicas --restore DIR'
  ],
  [
    'sync',
    'to sync a folder from its author (one direction only): p2pnode follow TARGET\nto create a folder that several devices add to: p2pnode group folder create NAME'
  ]
])

/** Adds the `help` command. Must be called after all other commands are added. */
export function addHelpCommand(program: Command, write: (text: string) => void): void {
  const fullHelp = program.helpInformation.bind(program)
  program.helpInformation = () => topicText(program.args[0]) ?? overview(program)
  program
    .command('help [command...]')
    .description('show help for a command')
    .option('--all', 'list every command')
    .action((words: string[], { all }: { all?: boolean }) => {
      const topic = topicText(words[0])
      if (topic !== undefined) write(topic)
      else if (all && words.length === 0)
        write(`${fullHelp()}\nHelp topics: ${[...HELP_TOPICS.keys()].join(', ')}\n`)
      else words.reduce(subcommand, program).outputHelp()
    })
}

function topicText(word = ''): string | undefined {
  return HELP_TOPICS.has(word) ? `${HELP_TOPICS.get(word)}\n` : undefined
}

/**
 * Returns the named subcommand, or `parent` itself if it has no subcommands, so that extra words are ignored.
 */
function subcommand(parent: Command, name: string): Command {
  if (parent.commands.length === 0) return parent
  const found = parent.commands.find(each => [each.name(), ...each.aliases()].includes(name))
  if (found !== undefined) return found
  // Parses the unknown name with a dummy command, because commander suggests a spelling only while parsing,
  // and parsing with `parent` would run its default subcommand.
  const names = new Command().configureOutput({ outputError: text => parent.error(text.trim()) })
  for (const each of parent.createHelp().visibleCommands(parent)) names.command(each.name())
  names.helpCommand(false).helpOption(false).parse(['--', name], { from: 'user' })
  return parent
}

function overview(program: Command): string {
  const row = ([term, text]: readonly [string, string]): string => `  ${term.padEnd(17)}${text}\n`
  const options = program.createHelp().visibleOptions(program)
  return [
    'Usage: p2pnode [options] [command]\n\n',
    ...COMMON_COMMANDS.map(row),
    row(['help --all', 'list every command; for details, use "help COMMAND"']),
    'Options:\n',
    ...options.map(({ flags, description }) => row([flags, description]))
  ].join('')
}
