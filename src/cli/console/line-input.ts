/**
 * Lines that somebody types, one after the other: with editing and completion on a terminal that can move its cursor, as
 * they come from a dumb one or from a pipe.
 */
import { createInterface, type Interface } from 'node:readline'
import type { ProcessContext } from '../process-context.ts'
import { safe } from '../render/safe-text.ts'
import type { Completions } from './complete.ts'

/** Lines that Up brings back. */
const HISTORY_LINES = 200
/** What takes longer can be left, ms. Before that an empty line is rather one that was typed ahead. */
const LEAVE_AFTER_MS = 1_000

export type Completer = (line: string) => Promise<Completions>

export class LineInput implements Disposable {
  readonly #world: ProcessContext
  /** Somebody sits at a keyboard. */
  readonly isTyped: boolean
  readonly #isScreen: boolean
  readonly #reader: Interface
  readonly #interrupt = new AbortController()
  readonly #early: string[] = []
  #waiting: ((line: string | undefined) => void) | undefined
  #complete: Completer = async () => [[], '']
  #onEmpty: (() => void) | undefined
  #isOver = false

  constructor(world: ProcessContext) {
    const { stdin, stdout, platform } = world
    this.#world = world
    this.isTyped = stdin.isTTY === true
    this.#isScreen =
      this.isTyped && stdout.isTTY === true && !(isDumb(world.env.TERM) && platform !== 'win32')
    // On a dumb terminal readline would take even Backspace away: there the terminal's own line editing serves.
    this.#reader = createInterface({
      input: stdin,
      terminal: this.#isScreen,
      crlfDelay: Number.POSITIVE_INFINITY,
      historySize: HISTORY_LINES,
      ...(this.#isScreen ? { output: stdout as NodeJS.WriteStream, completer: this.#completer } : {})
    })
    this.#reader
      .on('line', line => this.#take(line))
      .on('SIGINT', () => this.#interrupt.abort())
      .on('error', () => this.#reader.close())
      .on('close', () => this.#end())
  }

  /** Aborts on Ctrl-C, where that is a key like others; elsewhere it is a signal to the process. */
  get interrupted(): AbortSignal {
    return this.#interrupt.signal
  }

  /** Tab is a character of the line here, which completes nothing until Enter comes. */
  get tabIsTyped(): boolean {
    return this.isTyped && !this.#isScreen
  }

  /** The next line; undefined when there will be none. */
  async next(prompt: string, complete: Completer): Promise<string | undefined> {
    const early = this.#early.shift()
    if (early !== undefined) {
      if (this.isTyped) this.#world.stderr.write(`${prompt}${safe(early)}\n`)
      return early
    }
    if (this.#isOver) return undefined
    this.#complete = complete
    this.#show(prompt)
    return await new Promise(resolve => {
      this.#waiting = resolve
    })
  }

  /** Does something that an empty line ends once it has lasted, which `offer` tells somebody at a keyboard. */
  async untilEmptyLine(offer: () => void, work: (left: AbortSignal) => Promise<void>): Promise<void> {
    const left = new AbortController()
    const lasting = setTimeout(() => {
      if (!this.isTyped) return
      this.#onEmpty = () => left.abort()
      offer()
    }, LEAVE_AFTER_MS)
    try {
      await work(left.signal)
    } finally {
      clearTimeout(lasting)
      this.#onEmpty = undefined
    }
  }

  [Symbol.dispose](): void {
    this.#waiting = undefined
    this.#reader.close()
  }

  #show(prompt: string): void {
    if (!this.#isScreen) return void this.#world.stderr.write(prompt)
    this.#reader.setPrompt(prompt)
    // True: what was typed while nobody asked stays in the line.
    this.#reader.prompt(true)
  }

  #take(line: string): void {
    const waiting = this.#waiting
    this.#waiting = undefined
    if (waiting !== undefined) waiting(line)
    else if (line.trim() === '' && this.#onEmpty !== undefined) this.#onEmpty()
    else this.#early.push(line)
  }

  #end(): void {
    this.#isOver = true
    if (this.#waiting === undefined) return
    this.#world.stderr.write('\n')
    this.#waiting(undefined)
  }

  readonly #completer = (line: string, done: (error: Error | null, offers: Completions) => void): void => {
    this.#complete(line).then(
      offers => done(null, offers),
      // Tab is a help, not a question: without an answer there is nothing to complete.
      () => done(null, [[], line])
    )
  }
}

function isDumb(term: string | undefined): boolean {
  return term === undefined || term === '' || term === 'dumb'
}
