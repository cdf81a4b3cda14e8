/**
 * The loop of the console: hears a line, hands it to the program as the shell would, until the end.
 */
import { Readable } from 'node:stream'
import { aborted } from '../../base/abort.ts'
import { errorReport } from '../../client/errors.ts'
import { EXIT } from '../../client/exit-codes.ts'
import type { Status } from '../../node/api/api.ts'
import { BUILT_IN_NAMES } from '../../node/values/values.ts'
import { peerName } from '../../typed/peer-name.ts'
import type { Context } from '../context.ts'
import type { StartFlags } from '../input/start-options.ts'
import { inLanguage, type Language, languageOf, t } from '../language/language.ts'
import { perform } from '../main.ts'
import { fullNode } from '../own-node.ts'
import type { ProcessContext } from '../process-context.ts'
import { safe, shorten } from '../render/safe-text.ts'
import { count } from '../render/units.ts'
import { completionsFor } from './complete.ts'
import { LineInput } from './line-input.ts'
import { type ArgumentKind, argumentKindOf, type Choice, menuText, parseLine, shellArgs } from './menu.ts'

/** Columns of a word of the user's in an answer. */
const WORD_COLUMNS = 40

interface Talk {
  context: Context
  language: Language
  /** Commands that the shell knows. */
  shell: readonly string[]
  input: LineInput
  /** Aborts with the console. */
  signal: AbortSignal
  /** Rows of the last search. */
  rows: number[]
}

/**
 * Talks until the user has enough. Gives the exit code.
 *
 * @throws CliError when no node can be started, or there is no such language
 */
export async function runConsole(
  context: Context,
  flags: StartFlags & { lang?: string },
  shell: readonly string[]
): Promise<number> {
  const language = languageOf(flags.lang, context.world.env)
  return await inLanguage(language, async () => {
    await using node = await fullNode(context, flags)
    const status = await node.client.ask('GET /status')
    if (node.owner === 'this-command') {
      context.out.note(t`No node was running, so this console started one. The node stops when you quit.`)
      for (const address of status.addresses) context.out.note(`  ${address}`)
      for (const warning of status.warnings) context.out.warn(safe(warning))
    }
    using input = new LineInput(context.world)
    const signal = AbortSignal.any([context.world.signal, input.interrupted])
    const talk: Talk = { context, language, shell, input, signal, rows: [] }
    welcome(talk, status)
    const ended = await Promise.race([talkOn(talk), aborted(signal)])
    if (ended !== undefined) return ended
    context.world.stderr.write('\n')
    return EXIT.interrupted
  })
}

function welcome({ context: { out }, language, input }: Talk, status: Status): void {
  out.note(safe(t`Connected to ${peerName(status)}, which has ${count(status.peers, 'peer')}.`))
  if (input.isTyped) out.note(menuText(language))
  const tab = input.tabIsTyped
    ? t`Press Tab, then Enter, to list the completions.`
    : t`Press Tab to autocomplete.`
  const howTo = t`Enter a menu number or a command. Type "help" for the menu or "quit" to exit.`
  out.note(input.isTyped ? `${howTo} ${tab}` : howTo)
}

async function talkOn(talk: Talk): Promise<number> {
  for (;;) {
    const line = await hear(talk, undefined)
    if (line === undefined) return EXIT.done
    const choice = parseLine(line, talk.language, talk.shell)
    if (choice.kind === 'command' && choice.command === 'quit') return EXIT.done
    await answer(talk, choice)
  }
}

async function answer(talk: Talk, choice: Choice): Promise<void> {
  const { out } = talk.context
  switch (choice.kind) {
    case 'nothing':
      return
    case 'unknown':
      return out.note(t`Unknown command "${shown(choice.word)}". Type "help" for the menu.`)
    case 'ambiguous':
      return out.note(t`"${shown(choice.word)}" could be: ${choice.words.join(', ')}.`)
    case 'shell':
      return await enter(talk, choice.args)
    case 'command': {
      const { command, rest } = choice
      if (command === 'help' && rest === '') return out.note(menuText(talk.language))
      const needed = argumentKindOf(command)
      if (rest !== '' || needed === undefined || needed === 'names')
        return await enter(talk, shellArgs(command, rest))
      const given = (await hear(talk, needed))?.trim() ?? ''
      if (given === '') return out.note(t`Cancelled.`)
      return await enter(talk, shellArgs(command, given))
    }
  }
}

/** Does what the shell would do, and prints what it would print. */
async function enter(talk: Talk, args: readonly string[]): Promise<void> {
  const { out, dataFolder } = talk.context
  const common = [
    '--data',
    dataFolder,
    ...(out.quiet ? ['--quiet'] : []),
    ...(out.verbose ? ['--verbose'] : [])
  ]
  const offer = () => out.note(t`Press Enter to return to the prompt.`)
  await talk.input.untilEmptyLine(offer, async left => {
    const signal = AbortSignal.any([talk.signal, left])
    try {
      await perform([...common, ...args], worldOf(talk, signal))
    } catch (error) {
      if (!signal.aborted) out.error(errorReport(error), error)
    }
  })
}

/** Of one command: it prints below what somebody types, and cannot read that. */
function worldOf(talk: Talk, signal: AbortSignal): ProcessContext {
  const { env, platform, home, terminal, stdout, stderr } = talk.context.world
  const { isTTY = false, columns = 0, rows = 0 } = stdout
  return {
    env,
    platform,
    home,
    terminal,
    get cwd() {
      return talk.context.world.cwd
    },
    stdin: Readable.from([]),
    stdout: { write: stdout.write.bind(stdout), isTTY, columns, rows, keepsLines: true },
    stderr: { write: stderr.write.bind(stderr) },
    signal,
    onHit: row => {
      talk.rows = row === 1 ? [row] : [...talk.rows, row]
    }
  }
}

/** The next line for a command, or for what one needs. Where Tab is typed, a line that ends in it asks what can follow. */
async function hear(talk: Talk, needed: ArgumentKind | undefined): Promise<string | undefined> {
  const { context, input, language } = talk
  const prompts = { numbers: t`numbers> `, path: t`path> `, words: t`words> `, row: t`row> ` }
  const prompt = needed === undefined ? 'p2pnode> ' : prompts[needed]
  const complete = (line: string) => completionsFor(line, needed, language, knownOf(talk))
  for (;;) {
    const line = await input.next(prompt, complete)
    if (line === undefined || !input.tabIsTyped || !line.endsWith('\t')) return line
    const [offers] = await complete(line.replace(/\t+$/, ''))
    context.out.note(offers.map(offer => offer.trim()).join('  '))
  }
}

function knownOf({ context, rows }: Talk) {
  return {
    typist: context.world,
    rows,
    names: async () => {
      const { values } = await (await context.client()).ask('GET /values')
      return [...BUILT_IN_NAMES, ...values.map(({ name }) => name)]
    }
  }
}

function shown(word: string): string {
  return shorten(safe(word), WORD_COLUMNS)
}
