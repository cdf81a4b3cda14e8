/**
 * Reads the user's input line by line: with editing and completion on a terminal that can move its cursor,
 * and unprocessed from a dumb terminal or a pipe.
 */
import { createInterface, type Interface } from 'node:readline'
import type { ProcessContext } from '../process-context.ts'
import { escapeForTerminal } from '../render/safe-text.ts'
import type { Completions } from './complete.ts'

/** The number of history lines that the Up key can recall. */
const HISTORY_LINES = 200
/**
 * The time after which Enter cancels a running command, in ms. An earlier empty line is treated as
 * type-ahead.
 */
const CANCELLABLE_AFTER_MS = 1_000

export type Completer = (line: string) => Promise<Completions>

export class LineInput implements Disposable {
  readonly #proc: ProcessContext
  /** Whether stdin is a terminal. */
  readonly isInteractive: boolean
  readonly #canEdit: boolean
  readonly #reader: Interface
  readonly #interrupt = new AbortController()
  readonly #typeAhead: string[] = []
  #waiting: ((line: string | undefined) => void) | undefined
  #complete: Completer = async () => [[], '']
  #onEmpty: (() => void) | undefined
  #isClosed = false

  constructor(proc: ProcessContext) {
    const { stdin, stdout, platform } = proc
    this.#proc = proc
    this.isInteractive = stdin.isTTY === true
    this.#canEdit =
      this.isInteractive && stdout.isTTY === true && !(isDumb(proc.env.TERM) && platform !== 'win32')
    // On a dumb terminal readline would disable even Backspace, so the terminal's own line editing is used
    // instead.
    this.#reader = createInterface({
      input: stdin,
      terminal: this.#canEdit,
      crlfDelay: Number.POSITIVE_INFINITY,
      historySize: HISTORY_LINES,
      ...(this.#canEdit ? { output: stdout as NodeJS.WriteStream, completer: this.#completer } : {})
    })
    this.#reader
      .on('line', line => this.#onLine(line))
      .on('SIGINT', () => this.#interrupt.abort())
      .on('error', () => this.#reader.close())
      .on('close', () => this.#onClose())
  }

  /**
   * Aborts on Ctrl-C when readline receives it as a keypress. Otherwise Ctrl-C sends SIGINT to the process.
   */
  get interruptSignal(): AbortSignal {
    return this.#interrupt.signal
  }

  /**
   * Whether Tab is an ordinary character (on a dumb terminal), so that completion happens only after Enter.
   */
  get isTabLiteral(): boolean {
    return this.isInteractive && !this.#canEdit
  }

  /** Returns the next line, or undefined at the end of input. */
  async next(prompt: string, complete: Completer): Promise<string | undefined> {
    const buffered = this.#typeAhead.shift()
    if (buffered !== undefined) {
      if (this.isInteractive) this.#proc.stderr.write(`${prompt}${escapeForTerminal(buffered)}\n`)
      return buffered
    }
    if (this.#isClosed) return undefined
    this.#complete = complete
    this.#showPrompt(prompt)
    return await new Promise(resolve => {
      this.#waiting = resolve
    })
  }

  /**
   * Runs `work`. If it takes long and the input is interactive, calls `showHint` and lets an empty line abort
   * it.
   */
  async runCancellable(showHint: () => void, work: (cancel: AbortSignal) => Promise<void>): Promise<void> {
    const cancel = new AbortController()
    const timer = setTimeout(() => {
      if (!this.isInteractive) return
      this.#onEmpty = () => cancel.abort()
      showHint()
    }, CANCELLABLE_AFTER_MS)
    try {
      await work(cancel.signal)
    } finally {
      clearTimeout(timer)
      this.#onEmpty = undefined
    }
  }

  [Symbol.dispose](): void {
    this.#waiting = undefined
    this.#reader.close()
  }

  #showPrompt(prompt: string): void {
    if (!this.#canEdit) return void this.#proc.stderr.write(prompt)
    this.#reader.setPrompt(prompt)
    // Passing true preserves text that was typed before the prompt appeared.
    this.#reader.prompt(true)
  }

  #onLine(line: string): void {
    const waiting = this.#waiting
    this.#waiting = undefined
    if (waiting !== undefined) waiting(line)
    else if (line.trim() === '' && this.#onEmpty !== undefined) this.#onEmpty()
    else this.#typeAhead.push(line)
  }

  #onClose(): void {
    this.#isClosed = true
    if (this.#waiting === undefined) return
    this.#proc.stderr.write('\n')
    this.#waiting(undefined)
  }

  readonly #completer = (
    line: string,
    done: (error: Error | null, completions: Completions) => void
  ): void => {
    this.#complete(line).then(
      completions => done(null, completions),
      // Completion is best effort: on failure there are no candidates.
      () => done(null, [[], line])
    )
  }
}

function isDumb(term: string | undefined): boolean {
  return term === undefined || term === '' || term === 'dumb'
}
