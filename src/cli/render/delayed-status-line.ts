/**
 * A status line on a terminal, which appears only if the wait is noticeable and is erased afterwards.
 */
import type { OutputStream } from '../process-context.ts'
import { shorten } from './safe-text.ts'

const UPDATE_MS = 500
/** The ECMA-48 sequence that moves the cursor to the first column and erases the line. */
const ERASE = '\r\x1b[K'

export class DelayedStatusLine implements Disposable {
  readonly #screen: OutputStream
  #timer: NodeJS.Timeout | undefined
  #isShown = false

  constructor(screen: OutputStream) {
    this.#screen = screen
  }

  /** @param text - called on each update */
  show(text: () => string): void {
    const { isTTY, keepsLines, columns } = this.#screen
    if (isTTY !== true || keepsLines === true) return
    this.#timer ??= setInterval(() => {
      this.#isShown = true
      this.#screen.write(ERASE + shorten(text(), (columns || Infinity) - 1))
    }, UPDATE_MS).unref()
  }

  clear(): void {
    clearInterval(this.#timer)
    if (this.#isShown) this.#screen.write(ERASE)
    this.#timer = undefined
    this.#isShown = false
  }

  [Symbol.dispose](): void {
    this.clear()
  }
}
