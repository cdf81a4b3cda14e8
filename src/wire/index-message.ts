import type { PeerKey } from '../base/ports.ts'
import { ENTRY, ENTRY_KEY, type Entry, type EntryKey, entryToWire } from './entry.ts'
import { WireError } from './errors.ts'
import * as form from './form.ts'
import { codecOf } from './frame.ts'
import * as pb from './generated/index.js'
import {
  INDEX_KEY_BYTES,
  MAX_CLOSER_PEERS,
  MAX_CONTACT_ADDRESSES,
  MAX_CONTROL_FRAME_BYTES,
  MAX_HIT_PROVIDERS,
  MAX_INDEX_HITS,
  MAX_KEY_WORDS,
  MAX_QUERY_TEXT_BYTES,
  MAX_RECORD_LIFE_S,
  MAX_STORE_ENTRIES
} from './limits.ts'

/** A peer, and where it can be reached. */
export interface AddressedPeer {
  peer: PeerKey
  /** Multiaddrs with or without PeerId. */
  addresses: string[]
}

export interface IndexProvider {
  peer: PeerKey
  nickname: string
}

export interface IndexHit {
  entry: Entry
  providers: IndexProvider[]
}

/** `enough`: others offer the same; `full`: no room under these words; `refused`: not by this server, or not from this provider. */
export type StoreVerdict = (typeof VERDICTS)[number]

export type IndexMessage =
  /** `key`: hex. `text` of a query; empty: only nearer servers are asked for. */
  | { type: 'find'; key: string; text: string }
  /** `full`: there is, or was, more under this key. `closer`: servers nearer to it. `providers`: contacts of those in `hits`. */
  | { type: 'found'; hits: IndexHit[]; full: boolean; closer: AddressedPeer[]; providers: AddressedPeer[] }
  /** Entries of the sender, under one of their words or a pair of them. */
  | { type: 'store'; words: string[]; entries: Entry[]; lifeS: number; nickname: string; addresses: string[] }
  /** A verdict for each entry, in their order. */
  | { type: 'stored'; verdicts: StoreVerdict[]; closer: AddressedPeer[] }
  /** The sender has these no more; without entries: any under these words; without words: any at all. */
  | { type: 'withdraw'; words: string[]; entries: EntryKey[] }
  /** Records of others, which nodes of version 0.1.0 offer. */
  | { type: 'hand-over' }
  /** Answer to `withdraw`: how many records went; to `hand-over`: 0. */
  | { type: 'taken'; records: number }
  | { type: 'declined'; reason: 'over-rate' }

/** Numbers on the wire: place in the list, from 1. */
const VERDICTS = ['stored', 'enough', 'full', 'refused'] as const
const REASONS = ['over-rate'] as const

/** Contacts in one message: no more providers than hits that have eight each. A frame holds fewer. */
const MAX_CONTACTS = 1_024
const MAX_TAKEN = 1_000_000

/** Bytes that parts take in a message, with their tags and lengths. */
export const partBytes = {
  hit: (hit: IndexHit): number => sizeIn(pb.IndexHit.encode(HIT.toWire(hit, 'hits'))),
  contact: (contact: AddressedPeer): number =>
    sizeIn(pb.Contact.encode(CONTACT.toWire(contact, 'providers'))),
  entry: (entry: Entry): number => sizeIn(pb.Entry.encode(entryToWire(entry)))
}

const CONTACT = form.contact(MAX_CONTACT_ADDRESSES)
const HIT = form.record<IndexHit, pb.IndexHit>({
  entry: ENTRY,
  providers: form.list(form.record({ peer: form.peer, nickname: form.nickname }), MAX_HIT_PROVIDERS, 1)
})
/** A word is part of a query, so it has no more bytes than one. */
const WORD = form.text(MAX_QUERY_TEXT_BYTES)
const closer = form.list(CONTACT, MAX_CLOSER_PEERS)

const MESSAGE = form.oneOf<IndexMessage, pb.IndexMessage>({
  find: form.record({ key: form.hex(INDEX_KEY_BYTES), text: form.text(MAX_QUERY_TEXT_BYTES) }),
  found: form.record({
    hits: form.list(HIT, MAX_INDEX_HITS),
    full: form.bool,
    closer,
    providers: form.list(CONTACT, MAX_CONTACTS)
  }),
  store: form.record({
    words: form.checked(form.list(WORD, MAX_KEY_WORDS, 1), checkWords),
    entries: form.list(ENTRY, MAX_STORE_ENTRIES),
    lifeS: form.integer(1, MAX_RECORD_LIFE_S),
    nickname: form.nickname,
    addresses: form.list(form.address, MAX_CONTACT_ADDRESSES)
  }),
  stored: form.record({ verdicts: form.byteList(form.word(VERDICTS), MAX_STORE_ENTRIES), closer }),
  withdraw: form.record({
    words: form.checked(form.list(WORD, MAX_KEY_WORDS), checkWords),
    entries: form.list(ENTRY_KEY, MAX_STORE_ENTRIES)
  }),
  'hand-over': form.record({}),
  taken: form.record({ records: form.integer(0, MAX_TAKEN) }),
  declined: form.record({ reason: form.word(REASONS) })
})

/** @throws WireError `too-long` with the field `frame` for more than fits: index-packing.ts knows how much does */
export const [encodeIndexMessage, decodeIndexMessage] = codecOf(
  pb.IndexMessage,
  MESSAGE,
  MAX_CONTROL_FRAME_BYTES
)

function sizeIn(part: Uint8Array): number {
  return part.length + 4
}

/** Not empty, and a pair in one order only, so that a key has one way to be written. */
function checkWords(words: readonly string[]): void {
  const [first, second] = words
  const isBad = words.includes('') || (first !== undefined && second !== undefined && first >= second)
  if (isBad) throw new WireError({ code: 'malformed', field: 'words' })
}
