/**
 * What the catalog needs from outside: a place for entries, signatures, and ways to other nodes.
 */
import type { PeerKey } from '../base/ports.ts'
import type { CatalogMessage } from '../wire/catalog-message.ts'
import type { Entry } from '../wire/entry.ts'
import type { ParsedQuery } from './query-text.ts'

/** An entry and one provider of it. */
export interface ProviderEntry {
  provider: PeerKey
  entry: Entry
}

export interface SearchRange {
  /** Most offers to return. */
  limit: number
  /** Undefined: all providers. */
  provider?: PeerKey | undefined
  /** Without `provider`: only these. */
  among?: readonly PeerKey[] | undefined
  /** From the previous result. One of another run of the store starts again at the top. */
  cursor?: string | undefined
  /** Own entries also match by their tags, and come with them. */
  usesTags?: boolean | undefined
}

export interface FoundEntries {
  offers: ProviderEntry[]
  /** Where to continue; undefined: there are no more matches. It may come without offers. */
  cursor?: string | undefined
  /** The store could not be read. */
  isFailed?: true
}

/** The totals of all files below a folder of a cached provider. */
export interface CachedFolder {
  files: number
  size: number
  /** Of the first files, in the order of their paths. */
  cids(limit: number): string[]
}

/** A page without its entries. */
export interface PageFacts {
  hash: string
  count: number
  /** Sum of the sizes of its files. */
  bytes: number
  /** `pageKey` of its first entry; undefined when it has none. */
  firstKey: Uint8Array | undefined
}

/**
 * Entries of other providers, kept in pages: the unit in which they come, go and are paid for.
 * The same page hash under two providers is two pages. Page hashes are hex.
 *
 * An entry that comes with a second page of its provider - the same object, or one that `page` gave - moves there: it is
 * found once, and goes with that page. The first page still lists it as long as it is anywhere.
 */
export interface EntryStore {
  putPage(provider: PeerKey, hash: string, entries: readonly Entry[]): void
  dropPage(provider: PeerKey, hash: string): void
  dropProvider(provider: PeerKey): void
  hasPage(provider: PeerKey, hash: string): boolean
  /** All pages of a provider without reading their entries, in no order. */
  facts(provider: PeerKey): PageFacts[]
  /** Entries of one page in the order they were put, or undefined. */
  page(provider: PeerKey, hash: string): readonly Entry[] | undefined
  /** The matches among a bounded number of candidates, those stored last first; at the end, those stored since the search began. An entry keeps its position while it is stored. */
  search(query: ParsedQuery, range: SearchRange): FoundEntries
  /** Offers of one cid. If there are thousands, some may be left out, but no provider. */
  byCid(cid: string): ProviderEntry[]
  /** Number of entries kept of `provider`, or of all. */
  count(provider?: PeerKey): number
  /** What `run` puts and drops is written together, which is quicker, and survives a crash together or not at all. */
  batch<Result>(run: () => Result): Result
}

/** A store that outlasts its node's run, and that can be read by path. A range includes `from`, and not `to`. */
export interface KeptStore extends EntryStore {
  providers(): PeerKey[]
  /** In the order of their paths. */
  filesBetween(provider: PeerKey, from: string, to: string, limit: number): Entry[]
  totalsBetween(
    provider: PeerKey,
    from: string,
    to: string
  ): Pick<Entry, 'size' | 'modified'> & { files: number }
  /** The entries that are folders. */
  foldersBetween(provider: PeerKey, from: string, to: string): Entry[]
  /** Bytes that it may still take without touching the disk's reserve; negative if that is in use. */
  freeBytes(): number
  /** Deletes everything, and returns the space to the disk. */
  clear(): void
}

/** Pages in the order of their keys. `files`: all entries; `folders`: those that are folders; `bytes`: the sum of their sizes. */
export type PageSet = ReadonlyArray<{ hash: string; files: number; bytes: number; folders: number }>

/** This node's public entries, in pages. */
export interface OwnPages {
  /** Builds the pages that have changed. @param keep - hashes of earlier pages that must stay readable */
  update(keep: string[]): Promise<PageSet>
  page(hash: string): Uint8Array | undefined
}

/** Signs and checks heads. The adapter uses libp2p's signed envelopes. */
export interface HeadSeal {
  /** Envelope of `payload` signed by this node. */
  seal(payload: Uint8Array): Promise<Uint8Array>
  /** Signer and payload of an envelope; undefined when it is malformed or the signature does not fit. */
  open(envelope: Uint8Array): Promise<{ signer: PeerKey; payload: Uint8Array } | undefined>
}

/** Streams of the catalog exchange. A peer that is not connected is not dialled for it. */
export interface CatalogLinks {
  /** Peers that heads go to. */
  neighbours(): PeerKey[]
  /** Whether a neighbour serves the library protocol, and so understands `noPages` and sends `last`. */
  hasLibrary(neighbour: PeerKey): boolean
  /** Sends one message that has no answer. Rejects when the peer did not take it. */
  push(peer: PeerKey, message: CatalogMessage, signal: AbortSignal): Promise<void>
  /** Sends a request and gives its answers as they come; each wait has a time limit. */
  request(peer: PeerKey, message: CatalogMessage, signal: AbortSignal): AsyncIterable<CatalogMessage>
  /** Who gets what others send; undefined: nobody any more. */
  serve(server: CatalogServer | undefined): void
}

/** The receiving side of the catalog exchange. */
export interface CatalogServer {
  onHeads(from: PeerKey, message: Extract<CatalogMessage, { type: 'heads' }>): Promise<void>
  /** Answers to a request, in order. Asking for the next one says that the peer took the one before. */
  answer(from: PeerKey, request: CatalogMessage, signal: AbortSignal): AsyncIterable<CatalogMessage>
}

/**
 * What becomes of a message on the topic: passed on, kept from others, or held against who sent it. `unread`: nobody looked at
 * it, and it may come from another neighbour.
 */
export type TopicVerdict = 'accept' | 'ignore' | 'unread' | 'reject'

export interface AnnounceTopic {
  /** Whom it was sent to. */
  publish(announcement: Uint8Array): Promise<PeerKey[]>
  /** Peers that get everything we publish or accept. */
  mesh(): PeerKey[]
  /** `from`: the neighbour that delivered it, not its author. Undefined: leave the topic. */
  onAnnouncement(
    handler: ((announcement: Uint8Array, from: PeerKey) => Promise<TopicVerdict>) | undefined
  ): void
}
