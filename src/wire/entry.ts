import { WireError } from './errors.ts'
import { type Bytes, checkText, count, textFromBytes, textToBytes } from './fields.ts'
import * as form from './form.ts'
import type * as pb from './generated/catalog.js'
import { cidFromBytes, cidToBytes } from './ids.ts'
import { MAX_MIME_BYTES, MAX_NAME_BYTES, MAX_PATH_BYTES, MAX_PATH_DEPTH } from './limits.ts'

/** One file or folder of a share, as peers know it. */
export interface Entry {
  /** CIDv1 as text, base32. */
  cid: string
  /** Last part of `path`. Not on the wire. */
  name: string
  /** Share name and path inside it, parts joined with `/`, in NFC. Never a path of the provider's machine. */
  path: string
  /** Bytes. */
  size: number
  /** Media type, such as `video/mp4`; `inode/directory` for the root of a share. */
  mime: string
  /** ms since the epoch. */
  modified: number
}

/** An entry that its provider has listed to this node. */
export interface ListedEntry extends Entry {
  /** It belongs to a share for some peers only. Not a field on the wire. */
  restricted?: true | undefined
  /** If another share has the same name: a path that means only this one. Not a field on the wire. */
  uniquePath?: string | undefined
  /** Of music in a share with tags: seconds, and bits per second. */
  duration?: number | undefined
  bitrate?: number | undefined
  /** Its place in an album. */
  disc?: number | undefined
  track?: number | undefined
}

/** What tells two entries of one provider apart. */
export type EntryKey = Pick<Entry, 'cid' | 'path'>

/** A path of one part. */
export const NAME = form.checked(form.text(MAX_PATH_BYTES), name => {
  checkPath(name)
  return !name.includes('/')
})
export const MIME = { toWire: mimeToBytes, fromWire: mimeFromBytes }
export const ENTRY = { toWire: entryToWire, fromWire: entryFromWire }
export const ENTRY_KEY = { toWire: entryKeyToWire, fromWire: entryKeyFromWire }

/**
 * Tells whether peers would take this entry. Not every file has a name that they do.
 *
 * @throws WireError with the field that is wrong
 */
export function checkEntry({ cid, path, size, mime, modified }: Entry): void {
  cidToBytes(cid)
  checkOwnPath(path)
  count(size, 'size')
  checkText(mime, 'mime', MAX_MIME_BYTES)
  checkMime(mime)
  count(modified, 'modified')
}

export function entryToWire(entry: Entry): pb.Entry {
  return {
    ...entryKeyToWire(entry),
    size: count(entry.size, 'size'),
    mime: mimeToBytes(entry.mime),
    modified: count(entry.modified, 'modified')
  }
}

export function entryFromWire(wire: pb.Entry | undefined): Entry {
  if (wire === undefined) throw new WireError({ code: 'malformed', field: 'entry' })
  const { cid, path } = entryKeyFromWire(wire)
  return {
    cid,
    name: nameOf(path),
    path,
    size: count(wire.size, 'size'),
    mime: mimeFromBytes(wire.mime),
    modified: count(wire.modified, 'modified')
  }
}

export function entryKeyToWire({ cid, path }: EntryKey): pb.EntryKey {
  return { cid: cidToBytes(cid), path: pathToBytes(path) }
}

export function entryKeyFromWire(wire: pb.EntryKey): EntryKey {
  const path = textFromBytes(wire.path, 'path', MAX_PATH_BYTES)
  checkPath(path)
  return { cid: cidFromBytes(wire.cid), path }
}

/** UTF-8 of a path; throws for one that breaks the rules. */
function pathToBytes(path: string): Bytes {
  const bytes = textToBytes(path, 'path', MAX_PATH_BYTES)
  checkPath(path)
  return bytes
}

/** Throws as `pathToBytes`, without encoding the path. */
export function checkOwnPath(path: string): void {
  checkText(path, 'path', MAX_PATH_BYTES)
  checkPath(path)
}

/** An empty part, `.`, `..`, or a NUL. */
const BAD_PART = /(?:^|\/)\.{0,2}(?:\/|$)|\0/

/**
 * A path of parts that are names: relative, and with no way out of the folder it is put into. A backslash is a character
 * like others; who writes files on a system where it is not must replace it.
 */
function checkPath(path: string): void {
  let depth = 1
  for (let slash = path.indexOf('/'); slash >= 0; slash = path.indexOf('/', slash + 1)) depth++
  if (depth > MAX_PATH_DEPTH) throw new WireError({ code: 'too-many', field: 'path', limit: MAX_PATH_DEPTH })
  if (BAD_PART.test(path)) throw new WireError({ code: 'malformed', field: 'path' })
  checkText(nameOf(path), 'name', MAX_NAME_BYTES)
}

function nameOf(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1)
}

function mimeToBytes(mime: string): Bytes {
  const bytes = textToBytes(mime, 'mime', MAX_MIME_BYTES)
  checkMime(mime)
  return bytes
}

function mimeFromBytes(bytes: Uint8Array): string {
  const mime = textFromBytes(bytes, 'mime', MAX_MIME_BYTES)
  checkMime(mime)
  return mime
}

/** Printable ASCII, because media types end up in HTTP headers. Empty: unknown. */
function checkMime(mime: string): void {
  if (!/^[ -~]*$/.test(mime)) throw new WireError({ code: 'malformed', field: 'mime' })
}
