/**
 * The text of one share's documents, as the library searches it.
 */
import type { PeerKey } from '../../../base/ports.ts'
import type { DocumentFacts } from '../../../catalog/document-score.ts'
import type { ParsedQuery } from '../../../catalog/index.ts'
import type { TextTerms } from '../../../catalog/text-terms.ts'
import type { Entry, ListedEntry } from '../../../wire/entry.ts'
import type { Passage } from '../../../wire/passage.ts'

/** The matches of one query in one text index. Use it before the next `await`. */
export interface TextMatches<Match = TextMatch> {
  matches: Match[]
  /** Counts the readable pages that have any of a word's spellings, up to `max`. */
  countPages(spellings: readonly string[], max: number): number
  /** Returns the occurrences of a word by the position of each document. It reads every page that has the word. */
  countWord(spelling: string): Map<number, number>
}

export interface DocumentMatch extends Omit<DocumentFacts, 'counts' | 'nameScore'> {
  cid: string
  /** Orders documents with equal scores. It depends only on the cid. */
  position: number
  /** Cuts the passage from the best page. */
  passage(): FoundPassage
}

export interface FoundPassage extends Passage {
  /** The characters that were compared to choose the page. */
  cost: number
}

export interface TextMatch extends DocumentMatch {
  /** The share's files with this cid; at least one. Reading an entry is slow. */
  files: Array<{ name: string; entry(): Entry | undefined }>
}

export interface TextSummary {
  /** The number of documents whose text is searchable. */
  documents: number
  /** The number of documents that could not be read. */
  unread: number
  /** Whether documents are waiting to be read. */
  isScanning: boolean
}

/** A removed, withheld or blocked document affects no result of these methods. */
export interface CollectionText {
  /** Undefined while the share has no index. @throws if the index cannot be read */
  search(terms: TextTerms): TextMatches | undefined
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
