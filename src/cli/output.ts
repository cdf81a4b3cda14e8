/**
 * Command output, as JSON or human-readable text. Results go to stdout, everything else to stderr.
 */

import type { ErrorReport } from '../client/errors.ts'
import { withoutInvitations } from '../typed/invitation-text.ts'
import { rewriteCommandHints } from './invocation.ts'
import { t } from './language/language.ts'
import type { ProcessContext } from './process-context.ts'
import { logLine } from './render/log-line.ts'
import { displayWidth, escapeForTerminal, jsonLine, wrapProse } from './render/safe-text.ts'
import { type Column, table, terminalWidth } from './render/table.ts'

export interface OutputOptions {
  json: boolean
  quiet: boolean
  verbose: boolean
  /** The data folder that suggested commands refer to. */
  dataFolder?: string | undefined
}

export class Output {
  readonly json: boolean
  readonly quiet: boolean
  readonly verbose: boolean
  readonly #proc: ProcessContext
  readonly #dataFolder: string | undefined
  /** Whether the command prints a stream that ends in `done` or `error`. */
  streaming = false

  constructor(proc: ProcessContext, { json, quiet, verbose, dataFolder }: OutputOptions) {
    this.#proc = proc
    this.#dataFolder = dataFolder
    this.json = json
    this.quiet = quiet
    this.verbose = verbose
  }

  /**
   * Prints a result as one line of JSON, or else as `text()`, which must return sanitised text with its line
   * endings.
   */
  result(value: unknown, text: () => string): void {
    const { stdout } = this.#proc
    // Suggested commands are adapted to the user's shell only on a terminal, so that scripts read the same
    // text on every machine.
    stdout.write(
      this.json ? jsonLine(value) : stdout.isTTY ? this.rewriteCommandHints(text(), namesIn(value)) : text()
    )
  }

  /** Rewrites the suggested commands in `text` so that they work in the user's shell. */
  rewriteCommandHints(text: string, names?: readonly string[]): string {
    return rewriteCommandHints(text, this.#proc, this.#dataFolder, names)
  }

  /** Prints a result whose text form is a table fitted to the terminal. */
  table<Row>(value: unknown, rows: readonly Row[], columns: readonly Column<Row>[]): void {
    this.result(value, () => table(rows, columns, this.#proc.stdout))
  }

  /** Prints one event of a stream in JSON mode. Does nothing in text mode. */
  event(value: { type: string }): void {
    if (this.json) this.#proc.stdout.write(jsonLine(value))
  }

  /**
   * Prints a note to stderr, except with `--json` or `--quiet`. `text` must be sanitised and have no final
   * newline.
   */
  note(text: string): void {
    if (!this.json && !this.quiet) this.#writeStderr(`${text}\n`)
  }

  /** Like `note`, but wrapped to the width of a terminal. `text` must be one line. */
  wrappedNote(text: string): void {
    const width = terminalWidth(this.#proc.stderr)
    const whole = this.rewriteCommandHints(withoutInvitations(text))
    const lines = displayWidth(whole) <= width ? [whole] : wrapProse(whole, width - 2)
    if (!this.json && !this.quiet) this.#proc.stderr.write(`${lines.join('\n  ')}\n`)
  }

  /** Like `note`, but also printed with `--quiet`. */
  warn(text: string): void {
    if (!this.json) this.#writeStderr(`${t('warning')}: ${text}\n`)
  }

  /** Prints a line of the node's log, given as JSON. */
  log(line: string): void {
    if (this.json) this.#proc.stderr.write(line)
    else this.#writeStderr(logLine(line, this.verbose))
  }

  /** @param error - the error behind `report`, whose stack is printed with `--verbose` */
  error(report: ErrorReport, error?: unknown): void {
    if (this.json) {
      const line = withoutInvitations(jsonLine(report))
      if (this.streaming) this.#proc.stdout.write(line)
      this.#proc.stderr.write(line)
      return
    }
    // The node's messages are in English, so in other languages the translated reason is prepended.
    const reason = t(report.code)
    const message = reason === report.code ? report.message : `${reason}: ${report.message}`
    this.#writeStderr(`p2pnode: ${message.split('\n').map(escapeForTerminal).join('\n')}\n`)
    if (this.verbose && Error.isError(error)) this.#proc.stderr.write(withoutInvitations(`${error.stack}\n`))
  }

  /** Writes to stderr with invitations redacted, because messages may echo the user's input. */
  #writeStderr(text: string): void {
    this.#proc.stderr.write(this.rewriteCommandHints(withoutInvitations(text)))
  }
}

/** Returns the names and paths in a result that could be mistaken for a command. */
function namesIn(value: unknown): string[] {
  if (typeof value !== 'object' || value === null) return []
  return Object.entries(value).flatMap(([key, each]) =>
    (key === 'name' || key === 'path') && String(each).includes('p2pnode ')
      ? escapeForTerminal(String(each))
      : namesIn(each)
  )
}
