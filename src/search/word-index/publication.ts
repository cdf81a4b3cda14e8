/**
 * The publication state of one word, or pair of words, of this node's files: the files, the index servers,
 * and the next refresh time.
 *
 *   due ──locate──▶ locating ──servers──▶ storing ──all have responded──▶ due, one interval later
 *    └──previous servers───────────────────▶┘
 */
import type { StoreVerdict } from '../../wire/index-message.ts'
import type { KeyWords } from './keys.ts'

export interface Publication<Peer, Key, Item> {
  readonly key: Key
  readonly words: KeyWords
  /** The items to publish, by id. */
  readonly items: Map<string, Item>
  /** The items to withdraw. */
  readonly removed: Map<string, Item>
  /** The word's lowest rank in any item, where each item's words are ranked by rarity and 0 is the rarest. */
  rank: number
  state: 'due' | 'locating' | 'storing'
  dueAt: number
  /** Whether the key has been published at least once. */
  isPublished: boolean
  /** Whether items were added or removed since the last publication. */
  hasChanged: boolean
  /** The index servers from the last lookup, nearest first. */
  servers: Peer[]
  /**
   * The servers that accepted records, including those that are no longer the nearest, each with the records'
   * expiry time in ms. The most recent is last.
   */
  readonly acceptedBy: Map<Peer, number>
  /** Whether the index servers must be looked up again, e.g. because closer servers may exist. */
  mustLocate: boolean
  /** The number of consecutive index server lookups that were scheduled before the regular refresh. */
  relocations: number
  /** The number of pending requests to each index server. */
  readonly waiting: Map<Peer, number>
  readonly verdicts: Record<StoreVerdict, number>
  /** Whether some index server has no capacity left for this key. */
  isFull: boolean
}

export function newPublication<Peer, Key, Item>(
  key: Key,
  words: KeyWords,
  dueAt: number
): Publication<Peer, Key, Item> {
  return {
    key,
    words,
    items: new Map(),
    removed: new Map(),
    rank: Number.POSITIVE_INFINITY,
    state: 'due',
    dueAt,
    isPublished: false,
    hasChanged: false,
    servers: [],
    acceptedBy: new Map(),
    mustLocate: false,
    relocations: 0,
    waiting: new Map(),
    verdicts: { stored: 0, enough: 0, full: 0, refused: 0 },
    isFull: false
  }
}
