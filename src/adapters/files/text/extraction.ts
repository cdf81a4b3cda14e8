/**
 * What the extractors of all formats share: their limits, their result and their error.
 */
import type { UnreadReason } from '../../../node/api/shapes.ts'

export const MAX_DOCUMENT_BYTES = 128 * 2 ** 20
export const MAX_UNZIPPED_BYTES = 64 * 2 ** 20
export const MAX_TEXT_LENGTH = 8_000_000
export const MAX_WASM_BYTES = 512 * 2 ** 20
export const MAX_HEAP_MB = 512
export const MAX_DOCUMENT_MS = 120_000

/** A page, a slide or a chapter, with its line ends. */
export interface Section {
  page?: number
  text: string
}

/** The reason why an extractor stops. Its message never contains text of the document. */
export class UnreadError extends Error {
  readonly reason: UnreadReason

  constructor(reason: UnreadReason) {
    super(reason)
    this.reason = reason
  }
}
