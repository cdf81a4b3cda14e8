/**
 * The text of an office document, as `GET /content/CID?text=true` returns it.
 */
import type { Content } from './api.ts'
import type { UnreadReason } from './shapes.ts'

/** A page, a slide or a chapter, with its line ends. `base/table-text.ts` describes the rows of tables. */
export interface Section {
  page?: number
  text: string
}

export interface TextPreview {
  sections: Section[]
  /** Why the text is missing or, for `cut`, incomplete. */
  problem: UnreadReason | undefined
}

export interface TextPreviewer {
  /**
   * Extracts the text of an office document, which is recognised by its bytes. Stores nothing.
   *
   * @throws the errors of `content.read`
   */
  preview(content: Content, signal: AbortSignal): Promise<TextPreview>
}
