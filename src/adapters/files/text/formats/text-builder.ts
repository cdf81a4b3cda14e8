/**
 * Collects a document's text from its runs.
 */
import { type Look, marked, withNotation } from './notation.ts'

const WORD_START = /^[\p{L}\p{N}]/u
const WORD_END = /[\p{L}\p{N}]$/u

export class TextBuilder {
  readonly #pieces: string[] = []
  #separator = ''
  #isWordEnd = false
  /** The label of a list item, which precedes the next text. */
  label = ''
  /** The number of characters added so far. */
  length = 0

  add(text: string, look?: Look): void {
    if (text === '') return

    if (this.#separator !== '' && this.#pieces.length > 0) this.#push(this.#separator)
    else if (this.#isWordEnd && WORD_START.test(text) && WORD_END.test(this.#pieces.at(-1)?.slice(-2) ?? ''))
      this.#push(' ')
    this.#separator = ''
    this.#isWordEnd = false

    const isLabelled = this.label !== '' && text.trim() !== ''
    if (isLabelled) this.#push(this.label)
    this.#push(marked(isLabelled ? text.trimStart() : text, look ?? {}))
    if (isLabelled) this.label = ''
  }

  /** Adds a text that must not run into the letters or digits beside it. */
  addWord(text: string): void {
    if (text === '') return

    this.#isWordEnd = true
    this.add(text)
    this.#isWordEnd = true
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

  /** Ends a paragraph, or with a tab, a cell. An empty separator continues the line. The last call before more text applies. */
  endBlock(separator: '\n' | '\t' | '' = '\n'): void {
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
    return withNotation(text)
  }

  /** Returns the text that has been added since the last call. */
  take(): string {
    return withNotation(this.#pieces.splice(0).join(''))
  }

  #push(piece: string): void {
    this.#pieces.push(piece)
    this.length += piece.length
  }
}

/** Joins texts as paragraphs, without empty or repeated ones. */
export function joinDistinct(texts: readonly string[]): string {
  return [...new Set(texts)].filter(text => text !== '').join('\n')
}
