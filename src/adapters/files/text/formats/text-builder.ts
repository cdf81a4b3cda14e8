/**
 * Collects a document's text from its runs.
 */
import { RAISED_BORDER } from '../../../../catalog/passages.ts'

export class TextBuilder {
  readonly #pieces: string[] = []
  #separator = ''
  #isRaised = false
  /** The number of characters added so far. */
  length = 0

  add(text: string, isRaised = false): void {
    if (text === '') return

    if (this.#separator !== '' && this.#pieces.length > 0) this.#push(this.#separator, false)
    this.#separator = ''
    this.#push(text, isRaised)
  }

  addParagraph(text = ''): void {
    if (text === '') return

    this.startBlock()
    this.add(text)
    this.endBlock()
  }

  /** Starts a line, unless a paragraph or a cell has just ended. */
  startBlock(): void {
    this.#separator ||= '\n'
  }

  /** Ends a paragraph, or with a tab, a cell. The last call before more text applies. */
  endBlock(separator: '\n' | '\t' = '\n'): void {
    this.#separator = separator
  }

  /** Returns the text that has been added since the builder had the given length. */
  since(length: number): string {
    let text = ''
    for (let i = this.#pieces.length - 1; i >= 0 && text.length < this.length - length; i--)
      text = this.#pieces[i] + text
    return text
  }

  /** Removes and returns the text that has been added since the builder had the given length. */
  cut(length: number): string {
    let text = ''
    while (this.length > length && this.#pieces.length > 0) {
      const piece = this.#pieces.pop() ?? ''
      this.length -= piece.length
      text = piece + text
    }
    return text
  }

  /** Returns the text that has been added since the last call. */
  take(): string {
    this.#push('', false)
    return this.#pieces.splice(0).join('')
  }

  #push(text: string, isRaised: boolean): void {
    const piece = isRaised === this.#isRaised ? text : RAISED_BORDER + text
    this.#isRaised = isRaised
    this.#pieces.push(piece)
    this.length += piece.length
  }
}

/** Joins texts as paragraphs, without empty or repeated ones. */
export function joinDistinct(texts: readonly string[]): string {
  return [...new Set(texts)].filter(text => text !== '').join('\n')
}
