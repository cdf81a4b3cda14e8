/**
 * Catalog pages: the canonical encoding of up to 256 entries of one provider. Equal entries give equal bytes,
 * so two nodes can compare a page by its hash. See SPEC.md, "Pages".
 */

import { hash } from 'node:crypto'
import { varint } from 'multiformats'
import { checkEncodablePath, checkEntry, type Entry, type EntryKey, entryFromWire } from './entry.ts'
import { WireError } from './errors.ts'
import { checkCount, checkLength, hashesToBytes } from './fields.ts'
import { type FrameRules, parseFrame } from './frame.ts'
import * as pb from './generated/catalog.js'
import { cidSortKey, cidToBytes, equalBytes } from './ids.ts'
import { HASH_BYTES, MAX_PAGE_BYTES, MAX_PAGE_ENTRIES } from './limits.ts'

const RULES: FrameRules<pb.Page> = {
  field: 'page',
  maxBytes: MAX_PAGE_BYTES,
  lists: { entries: MAX_PAGE_ENTRIES }
}

/**
 * Field numbers of catalog.proto and entry.proto, with their wire type: 0 is a varint, 2 is length-delimited.
 */
const ENTRIES_TAG = (1 << 3) | 2
const CID_TAG = (1 << 3) | 2
const PATH_TAG = (2 << 3) | 2
const SIZE_TAG = 3 << 3
const MIME_TAG = (4 << 3) | 2
const MODIFIED_TAG = 5 << 3

/**
 * Returns the key that assigns an entry to a page: 32 bytes for its cid (the digest), then 32 bytes for its
 * path (sha2-256 of the UTF-8). The key's bits, most significant first, are the path through the trie of
 * pages.
 */
export function pageKey(entry: EntryKey): Uint8Array {
  const cid = cidToBytes(entry.cid)
  checkEncodablePath(entry.path)
  return keyOf(cid, entry.path)
}

/** Returns a negative number, 0 or a positive number if `a` sorts before, equal to or after `b`. */
export function comparePageKeys(a: Uint8Array, b: Uint8Array): number {
  // Not Buffer.compare: a native call makes V8 move each key off its heap.
  for (let i = 0; i < a.length && i < b.length; i++)
    if (a[i] !== b[i]) return (a[i] as number) - (b[i] as number)
  return a.length - b.length
}

/**
 * Encodes entries as a page. The order of `entries` does not matter.
 *
 * @throws WireError for no entries or more than MAX_PAGE_ENTRIES, for duplicate keys, for an entry that peers
 *   would reject, and `too-long` for more than MAX_PAGE_BYTES: 256 paths of 4 KiB do not fit into a frame
 *
 * @param keys - the entries' page keys, if already known; computing them takes half of the encoding time
 */
export function encodePage(entries: readonly Entry[], keys?: readonly Uint8Array[]): Uint8Array {
  checkCount(entries, 'entries', MAX_PAGE_ENTRIES)
  const keyed = entries.map((entry, i) => {
    checkEntry(entry)
    const { cid, path, size, mime, modified } = entry
    // Buffer.from uses Node's pool. Allocating a separate array for each string would take longer than all
    // the other work.
    const wire = { cid: cidToBytes(cid), path: Buffer.from(path), size, mime: Buffer.from(mime), modified }
    return { wire, key: keys?.[i] ?? keyOf(wire.cid, wire.path) }
  })
  keyed.sort((a, b) => comparePageKeys(a.key, b.key))
  checkOrder(keyed.map(({ key }) => key))
  return writePage(keyed.map(({ wire }) => wire))
}

/**
 * Decodes a page into its entries, in page order. Rejects any encoding that `encodePage` would not have
 * produced.
 */
export function decodePage(bytes: Uint8Array): Entry[] {
  const { entries: wires } = parseFrame(pb.Page, bytes, RULES)
  const entries = wires.map(entryFromWire)
  checkOrder(wires.map(wire => keyOf(wire.cid, wire.path)))
  if (!equalBytes(writePage(wires), bytes)) {
    throw new WireError({ code: 'malformed', field: 'page' })
  }
  return entries
}

/**
 * Produces the same bytes as `pb.Page.encode`, in a quarter of the time. Changing one entry re-encodes its
 * entire page, and a large share does so hundreds of times in a row.
 */
function writePage(entries: readonly pb.Entry[]): Uint8Array {
  const lengths = entries.map(entryLength)
  const total = lengths.reduce((sum, length) => sum + 1 + varint.encodingLength(length) + length, 0)
  const page = new Uint8Array(total)
  checkLength(page, RULES.field, RULES.maxBytes)
  let at = 0
  entries.forEach((entry, i) => {
    at = writeVarint(page, at, ENTRIES_TAG, lengths[i] as number)
    at = writeBytes(page, at, CID_TAG, entry.cid)
    at = writeBytes(page, at, PATH_TAG, entry.path)
    if (entry.size > 0) at = writeVarint(page, at, SIZE_TAG, entry.size)
    at = writeBytes(page, at, MIME_TAG, entry.mime)
    if (entry.modified > 0) at = writeVarint(page, at, MODIFIED_TAG, entry.modified)
  })
  return page
}

function entryLength({ cid, path, size, mime, modified }: pb.Entry): number {
  const ofBytes = ({ length }: Uint8Array): number =>
    length > 0 ? 1 + varint.encodingLength(length) + length : 0
  const ofNumber = (value: number): number => (value > 0 ? 1 + varint.encodingLength(value) : 0)
  return ofBytes(cid) + ofBytes(path) + ofNumber(size) + ofBytes(mime) + ofNumber(modified)
}

/** Writes a length-delimited field. An empty one is omitted, as in proto3. */
function writeBytes(page: Uint8Array, at: number, tag: number, bytes: Uint8Array): number {
  if (bytes.length === 0) return at
  const start = writeVarint(page, at, tag, bytes.length)
  page.set(bytes, start)
  return start + bytes.length
}

function writeVarint(page: Uint8Array, at: number, tag: number, value: number): number {
  page[at] = tag
  varint.encodeTo(value, page, at + 1)
  return at + 1 + varint.encodingLength(value)
}

/** Returns the sha2-256 of an encoded page, in hex. */
export function pageHash(bytes: Uint8Array): string {
  return hash('sha256', bytes, 'hex')
}

/**
 * Returns a catalog head's `pagesRoot`: sha2-256 over the page hashes in page order. The hashes are passed as
 * hex, and hashed as raw bytes.
 */
export function pagesRoot(hashes: readonly string[]): Uint8Array {
  return new Uint8Array(hash('sha256', hashesToBytes(hashes), 'buffer'))
}

function keyOf(cid: Uint8Array, path: Uint8Array | string): Uint8Array {
  const key = new Uint8Array(2 * HASH_BYTES)
  key.set(cidSortKey(cid))
  // Getting the digest as a string takes a third of the time of getting it as a Buffer.
  const digest = hash('sha256', path, 'binary')
  for (let i = 0; i < HASH_BYTES; i++) key[HASH_BYTES + i] = digest.charCodeAt(i)
  return key
}

function checkOrder(keys: readonly Uint8Array[]): void {
  if (keys.length === 0) throw new WireError({ code: 'out-of-range', field: 'entries', limit: 1 })
  const isAscending = keys.every((key, i) => i === 0 || comparePageKeys(keys[i - 1] as Uint8Array, key) < 0)
  if (!isAscending) throw new WireError({ code: 'malformed', field: 'entries' })
}
