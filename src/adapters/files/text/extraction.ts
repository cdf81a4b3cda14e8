/**
 * What the extractors of all formats share: their limits, their result and their error.
 */
import type { UnreadReason } from '../../../node/api/shapes.ts'

export type { Section } from '../../../node/api/text-preview.ts'

export const MAX_DOCUMENT_BYTES = 128 * 2 ** 20
export const MAX_UNZIPPED_BYTES = 64 * 2 ** 20
export const MAX_TEXT_LENGTH = 8_000_000
/** The characters of a preview: about 400 printed pages, and as much as the reader shows of a text file. */
export const MAX_PREVIEW_LENGTH = 1_000_000
export const MAX_WASM_BYTES = 512 * 2 ** 20
/** Node's `--max-old-space-size` takes precedence, because it applies to every thread. */
export const MAX_HEAP_MB = 512
export const MAX_DOCUMENT_MS = 120_000

/** The reason why an extractor stops. Its message never contains text of the document. */
export class UnreadError extends Error {
  readonly reason: UnreadReason

  constructor(reason: UnreadReason) {
    super(reason)
    this.reason = reason
  }
}
