/**
 * Where a command's words go: results on stdout, everything else on stderr; JSON or for people.
 */

import type { ErrorReport } from '../client/errors.ts'
import { withoutInvitations } from '../typed/invitation-text.ts'
import { withInvocation } from './invocation.ts'
import { t } from './language/language.ts'
import type { ProcessContext } from './process-context.ts'
import { logLine } from './render/log-line.ts'
import { jsonLine, safe } from './render/safe-text.ts'
import { type Column, table } from './render/table.ts'

export interface OutputOptions {
  json: boolean
  quiet: boolean
  verbose: boolean
  /** Suggested commands are for its node. */
  dataFolder?: string | undefined
}

export class Output {
  readonly json: boolean
  readonly quiet: boolean
  readonly verbose: boolean
  readonly #world: ProcessContext
  readonly #dataFolder: string | undefined
  /** The command prints a stream, which ends in `done` or `error`. */
  streaming = false

  constructor(world: ProcessContext, { json, quiet, verbose, dataFolder }: OutputOptions) {
    this.#world = world
    this.#dataFolder = dataFolder
    this.json = json
    this.quiet = quiet
    this.verbose = verbose
  }

  /** The answer: as one line of JSON, or as `text` makes it. `text` gives safe text with its line ends. */
  result(value: unknown, text: () => string): void {
    const { stdout } = this.#world
    // A script that reads a pipe gets the same text on every machine.
    stdout.write(this.json ? jsonLine(value) : stdout.isTTY ? this.pasteable(text(), namesIn(value)) : text())
  }

  /** The text with its suggested commands in the form that works here. */
  pasteable(text: string, names?: readonly string[]): string {
    return withInvocation(text, this.#world, this.#dataFolder, names)
  }

  /** A result whose text is a table that fits the terminal. */
  table<Row>(value: unknown, rows: readonly Row[], columns: readonly Column<Row>[]): void {
    this.result(value, () => table(rows, columns, this.#world.stdout))
  }

  /** One object of a stream; for people nothing. */
  event(value: { type: string }): void {
    if (this.json) this.#world.stdout.write(jsonLine(value))
  }

  /** A remark for people that is no result. Safe text, without its line end. */
  note(text: string): void {
    if (!this.json && !this.quiet) this.#say(`${text}\n`)
  }

  /** Like `note`, but also printed with `--quiet`. */
  warn(text: string): void {
    if (!this.json) this.#say(`${t('warning')}: ${text}\n`)
  }

  /** A line of the node's log, which is JSON. */
  log(line: string): void {
    if (this.json) this.#world.stderr.write(line)
    else this.#say(logLine(line, this.verbose))
  }

  /** @param error - what `report` was made from, for its stack */
  error(report: ErrorReport, error?: unknown): void {
    if (this.json) {
      const line = withoutInvitations(jsonLine(report))
      if (this.streaming) this.#world.stdout.write(line)
      this.#world.stderr.write(line)
      return
    }
    // Messages of the node are English; in another language the reason stands before them.
    const reason = t(report.code)
    const message = reason === report.code ? report.message : `${reason}: ${report.message}`
    this.#say(`p2pnode: ${message.split('\n').map(safe).join('\n')}\n`)
    if (this.verbose && error instanceof Error)
      this.#world.stderr.write(withoutInvitations(`${error.stack}\n`))
  }

  /** Messages repeat what was typed, which may be an invitation. */
  #say(text: string): void {
    this.#world.stderr.write(this.pasteable(withoutInvitations(text)))
  }
}

/** The names and paths in a result that could be mistaken for a command. */
function namesIn(value: unknown): string[] {
  if (typeof value !== 'object' || value === null) return []
  return Object.entries(value).flatMap(([key, each]) =>
    (key === 'name' || key === 'path') && String(each).includes('p2pnode ')
      ? safe(String(each))
      : namesIn(each)
  )
}
