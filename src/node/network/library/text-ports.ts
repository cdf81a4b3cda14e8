/**
 * The text of one share's documents, as the library searches it.
 */
import type { PeerKey } from '../../../base/ports.ts'
import type { ParsedQuery } from '../../../catalog/index.ts'
import type { Entry, ListedEntry } from '../../../wire/entry.ts'
import type { Passage } from '../../../wire/passage.ts'

export interface TextRange {
  /**
   * `phrase`: the documents in which the query's words are consecutive. `rest`: the others that match. A
   * query of one word or one phrase has no `rest`.
   */
  round: 'phrase' | 'rest'
  /** The position of the previous step's last match. */
  after?: number | undefined
}

export interface TextMatch {
  cid: string
  /** The document's place in the order of matches, which depends only on its cid. */
  position: number
  /** The share's files with this cid; at least one. */
  entries: Entry[]
  /**
   * Cuts the passage from the best page. Undefined in the round `rest` for a document of the round `phrase`.
   */
  passage(): Passage | undefined
}

export interface TextSummary {
  /** The number of documents whose text is searchable. */
  documents: number
  /** The number of documents that could not be read. */
  unread: number
  /** Whether documents are waiting to be read. */
  isScanning: boolean
}

/**
 * A removed, withheld or blocked document affects no result of these methods. Both are synchronous, and
 * cheap.
 */
export interface CollectionText {
  /**
   * Runs one bounded step of a search, in a stable order. Only the last step may be empty.
   * @throws if the index cannot be read
   */
  search(query: ParsedQuery, range: TextRange): { matches: TextMatch[]; isLast: boolean }
  summary(): TextSummary
}

export interface CopyEntry extends ListedEntry {
  /** The owner of the folder from which the file was saved. */
  owner: PeerKey
  /** Identifies the file among all copies. */
  key: string
}

/** The text of the user's downloads and follows. Never for a peer, or an account other than an administrator. */
export interface SearchableCopies {
  /** Returns the owners who share the text of a folder that this node has saved. */
  owners(): Set<PeerKey>
  nicknameOf(owner: PeerKey): string
  summary(owners: ReadonlySet<PeerKey>): TextSummary
  /**
   * Yields the matches that are unchanged on disk, in small groups.
   * @throws if the index or a disk cannot be read
   */
  matchingEntries(query: ParsedQuery, owners: ReadonlySet<PeerKey>): AsyncIterable<CopyEntry[]>
  /** Whether an earlier match may still be shown. */
  isCurrent(entry: CopyEntry): Promise<boolean>
}
