/**
 * The console's main loop: reads each line and runs it as a CLI command, until the user quits.
 */
import { Readable } from 'node:stream'
import { untilAborted } from '../../base/abort.ts'
import { errorReport } from '../../client/errors.ts'
import { EXIT_CODES } from '../../client/exit-codes.ts'
import type { Status } from '../../node/api/api.ts'
import { BUILT_IN_VALUE_NAMES } from '../../node/features/values/named-values.ts'
import { peerName } from '../../typed/peer-name.ts'
import type { Context } from '../context.ts'
import type { StartFlags } from '../input/start-options.ts'
import { inLanguage, type Language, languageOf, t } from '../language/language.ts'
import { runCommandLine } from '../main.ts'
import { connectOrStartFullNode } from '../own-node.ts'
import type { ProcessContext } from '../process-context.ts'
import { escapeForTerminal, shorten } from '../render/safe-text.ts'
import { formatCount } from '../render/units.ts'
import { completionsFor } from './complete.ts'
import { LineInput } from './line-input.ts'
import { type ArgumentKind, argumentKindOf, menuText, type ParsedLine, parseLine, shellArgs } from './menu.ts'

/** The maximum width of user input quoted in a message, in columns. */
const WORD_COLUMNS = 40

interface Session {
  context: Context
  language: Language
  /** The names of all CLI commands. */
  shell: readonly string[]
  input: LineInput
  /** Aborts when the console is interrupted. */
  signal: AbortSignal
  /** The row numbers of the last search. */
  rows: number[]
}

/**
 * Runs the console until the user quits. Returns the exit code.
 *
 * @throws CliError if no node can be started, or the language is unknown
 */
export async function runConsole(
  context: Context,
  flags: StartFlags & { lang?: string },
  shell: readonly string[]
): Promise<number> {
  const language = languageOf(flags.lang, context.proc.env)
  return await inLanguage(language, async () => {
    await using node = await connectOrStartFullNode(context, flags)
    const status = await node.client.request('GET /status')
    if (node.owner === 'this-command') {
      context.out.note(t`No node was running, so this console started one. The node stops when you quit.`)
      for (const address of status.addresses) context.out.note(`  ${address}`)
      for (const warning of status.warnings) context.out.warn(escapeForTerminal(warning))
    }
    using input = new LineInput(context.proc)
    const signal = AbortSignal.any([context.proc.signal, input.interruptSignal])
    const session: Session = { context, language, shell, input, signal, rows: [] }
    welcome(session, status)
    const exitCode = await Promise.race([runLoop(session), untilAborted(signal)])
    if (exitCode !== undefined) return exitCode
    context.proc.stderr.write('\n')
    return EXIT_CODES.interrupted
  })
}

function welcome({ context: { out }, language, input }: Session, status: Status): void {
  out.note(
    escapeForTerminal(t`Connected to ${peerName(status)}, which has ${formatCount(status.peers, 'peer')}.`)
  )
  if (input.isInteractive) out.note(menuText(language))
  const tab = input.isTabLiteral
    ? t`Press Tab, then Enter, to list the completions.`
    : t`Press Tab to autocomplete.`
  const howTo = t`Enter a menu number or a command. Type "help" for the menu or "quit" to exit.`
  out.note(input.isInteractive ? `${howTo} ${tab}` : howTo)
}

async function runLoop(session: Session): Promise<number> {
  for (;;) {
    const line = await readLine(session, undefined)
    if (line === undefined) return EXIT_CODES.done
    const choice = parseLine(line, session.language, session.shell)
    if (choice.kind === 'command' && choice.command === 'quit') return EXIT_CODES.done
    await handleChoice(session, choice)
  }
}

async function handleChoice(session: Session, choice: ParsedLine): Promise<void> {
  const { out } = session.context
  switch (choice.kind) {
    case 'nothing':
      return
    case 'unknown':
      return out.note(t`Unknown command "${displayWord(choice.word)}". Type "help" for the menu.`)
    case 'ambiguous':
      return out.note(t`"${displayWord(choice.word)}" could be: ${choice.words.join(', ')}.`)
    case 'shell':
      return await runCommand(session, choice.args)
    case 'command': {
      const { command, rest } = choice
      if (command === 'help' && rest === '') return out.note(menuText(session.language))
      const needed = argumentKindOf(command)
      if (rest !== '' || needed === undefined || needed === 'names')
        return await runCommand(session, shellArgs(command, rest))
      const given = (await readLine(session, needed))?.trim() ?? ''
      if (given === '') return out.note(t`Cancelled.`)
      return await runCommand(session, shellArgs(command, given))
    }
  }
}

/** Runs a CLI command, with the same effect and output as from a shell. */
async function runCommand(session: Session, args: readonly string[]): Promise<void> {
  const { out, dataFolder } = session.context
  const common = [
    '--data',
    dataFolder,
    ...(out.quiet ? ['--quiet'] : []),
    ...(out.verbose ? ['--verbose'] : [])
  ]
  const showHint = () => out.note(t`Press Enter to return to the prompt.`)
  await session.input.runCancellable(showHint, async cancelled => {
    const signal = AbortSignal.any([session.signal, cancelled])
    try {
      await runCommandLine([...common, ...args], commandProcessContext(session, signal))
    } catch (error) {
      if (!signal.aborted) out.error(errorReport(error), error)
    }
  })
}

/**
 * Creates the process context for one command, which appends its output below the prompt and cannot read the
 * user's input.
 */
function commandProcessContext(session: Session, signal: AbortSignal): ProcessContext {
  const { env, platform, home, terminal, stdout, stderr } = session.context.proc
  const { isTTY = false, columns = 0, rows = 0 } = stdout
  return {
    env,
    platform,
    home,
    terminal,
    get cwd() {
      return session.context.proc.cwd
    },
    stdin: Readable.from([]),
    stdout: { write: stdout.write.bind(stdout), isTTY, columns, rows, keepsLines: true },
    stderr: { write: stderr.write.bind(stderr) },
    signal,
    onHit: row => {
      session.rows = row === 1 ? [row] : [...session.rows, row]
    }
  }
}

/**
 * Reads the next command, or a command's missing argument. On a dumb terminal, a line that ends in Tab lists
 * the completions.
 */
async function readLine(session: Session, needed: ArgumentKind | undefined): Promise<string | undefined> {
  const { context, input, language } = session
  const prompts = { numbers: t`numbers> `, path: t`path> `, words: t`words> `, row: t`row> ` }
  const prompt = needed === undefined ? 'p2pnode> ' : prompts[needed]
  const complete = (line: string) => completionsFor(line, needed, language, completionSources(session))
  for (;;) {
    const line = await input.next(prompt, complete)
    if (line === undefined || !input.isTabLiteral || !line.endsWith('\t')) return line
    const [candidates] = await complete(line.replace(/\t+$/, ''))
    context.out.note(candidates.map(candidate => candidate.trim()).join('  '))
  }
}

function completionSources({ context, rows }: Session) {
  return {
    pathContext: context.proc,
    rows,
    valueNames: async () => {
      const { values } = await (await context.client()).request('GET /values')
      return [...BUILT_IN_VALUE_NAMES, ...values.map(({ name }) => name)]
    }
  }
}

function displayWord(word: string): string {
  return shorten(escapeForTerminal(word), WORD_COLUMNS)
}
