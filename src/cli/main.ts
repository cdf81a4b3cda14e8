/**
 * p2pnode, the program: reads the command line, does it, ends with an exit code of docs/reference/scripting.md.
 */
import { debuglog } from 'node:util'
import { CommanderError } from 'commander'
import { abandonDisksOnExit } from '../adapters/os/exit.ts'
import { allowHeapLimits } from '../adapters/os/heap.ts'
import { CliError, errorReport } from '../client/errors.ts'
import { EXIT, exitCodeOf } from '../client/exit-codes.ts'
import { runnerFor } from './context.ts'
import { asksForJson, normaliseArgv, restoreTrailingBackslashes } from './input/argv.ts'
import { Output } from './output.ts'
import { currentProcessContext, type ProcessContext } from './process-context.ts'
import { buildProgram } from './program.ts'

/** A second signal ends at once, but only so much later, ms: the first may come from the terminal and from a parent. */
const SECOND_SIGNAL_AFTER_MS = 1_000

/** @param argv - arguments without node and script */
export async function main(argv: readonly string[]): Promise<number> {
  abandonDisksOnExit()
  allowHeapLimits()
  const interrupt = new AbortController()
  let firstAt = 0
  const onSignal = () => {
    if (!interrupt.signal.aborted) firstAt = Date.now()
    else if (Date.now() - firstAt > SECOND_SIGNAL_AFTER_MS) process.exit(EXIT.interrupted)
    interrupt.abort()
  }
  process.on('SIGINT', onSignal).on('SIGTERM', onSignal)
  // The terminal has gone. Node undoes what `nohup` did against this signal, but nohup leaves no output on a terminal.
  process.on('SIGHUP', () => {
    if (process.stdout.isTTY || process.stderr.isTTY) onSignal()
  })
  const world = currentProcessContext(interrupt.signal)
  const outputLost = Promise.withResolvers<number>()
  process.stdout.on('error', error => {
    if (world.outlivesOutput) return
    // Nobody reads any more: `p2pnode search … | head -1`.
    outputLost.resolve((error as NodeJS.ErrnoException).code === 'EPIPE' ? EXIT.done : EXIT.disk)
    // The command ends as after Ctrl-C, but without a message.
    world.stderr = { write: text => debuglog('p2pnode')('after the output closed: %s', text) }
    interrupt.abort()
  })
  // What is said beside the results may go unheard.
  process.stderr.on('error', () => undefined)
  const words = world.platform === 'win32' ? restoreTrailingBackslashes(argv) : argv
  return await Promise.race([outputLost.promise, run(words, world)])
}

/** The program in a given world, which it leaves as it was. */
export async function run(argv: readonly string[], world: ProcessContext): Promise<number> {
  let out = new Output(world, {
    json: asksForJson(argv),
    quiet: false,
    verbose: false,
    dataFolder: typedDataFolder(argv)
  })
  try {
    return await perform(argv, world, opened => {
      out = opened
    })
  } catch (error) {
    return fail(error, out, world)
  }
}

/**
 * Does what a command line says; gives the exit code, and throws what went wrong.
 *
 * @param opened - gets the output as soon as the flags are known
 */
export async function perform(
  argv: readonly string[],
  world: ProcessContext,
  opened: (out: Output) => void = () => undefined
): Promise<number> {
  let code: number = EXIT.done
  const runner = runnerFor(world, opened, ended => {
    code = ended
  })
  try {
    await buildProgram(world, runner).parseAsync(normaliseArgv(argv), { from: 'user' })
    return code
  } catch (error) {
    if (error instanceof CommanderError && error.exitCode === 0) return EXIT.done
    throw error
  }
}

function fail(error: unknown, out: Output, world: ProcessContext): number {
  const isExplained = error instanceof CliError && error.code === 'interrupted'
  const cause = world.signal.aborted && !isExplained ? new CliError('interrupted', 'interrupted') : error
  const report = errorReport(cause)
  out.error(report, cause)
  return exitCodeOf(report.code)
}

/** For the hints of a command line that cannot be parsed. */
function typedDataFolder(argv: readonly string[]): string | undefined {
  return argv
    .map((word, i) => (word === '--data' ? argv[i + 1] : /^--data=(.+)/s.exec(word)?.[1]))
    .find(Boolean)
}
