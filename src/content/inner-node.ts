/**
 * Encodes and decodes a file's inner nodes: dag-pb with a UnixFS message that holds only sizes, no file data.
 *
 * The UnixFS message has few protobuf fields and is encoded manually, so that there is one canonical encoding
 * and all others are rejected. https://specs.ipfs.tech/unixfs/#dag-pb-node
 */

import * as dagPb from '@ipld/dag-pb'
import { varint } from 'multiformats'
import { writer } from 'protons-runtime'
import { tryOrUndefined } from '../base/try-or-undefined.ts'
import { MAX_NODE_LINKS } from '../wire/limits.ts'
import { type Codec, cidPartsOf, toCid } from './cid.ts'
import { ContentError, type InvalidNodeReason } from './errors.ts'

/** Values of the UnixFS `Type` field; 1 and 5 are folders. */
const TYPE_FILE = 2
export const TYPE_DIRECTORY = 1
export const TYPE_HAMT_SHARD = 5

/** Protobuf keys (field number and wire type) of the UnixFS message. All of these fields are varints. */
const KEY_TYPE = 0x08
const KEY_FILE_SIZE = 0x18
const KEY_BLOCK_SIZE = 0x20

/** A DAG link from an inner node to a child. */
export interface NodeLink {
  codec: Codec
  digest: Uint8Array
  /** The number of file bytes that the link covers. */
  size: number
  /** The total size of the linked node and its descendants, in bytes (dag-pb's Tsize). */
  dagSize: number
}

/**
 * The final bytes of an unsharded folder node: a `Data` field with only type 1. A file's DAG node ends with
 * sizes, which never encode to these bytes.
 */
const FOLDER_END = [0x0a, 0x02, 0x08, 0x01]

/** Thrown for an inner node that does not conform to IPFS profile unixfs-v1-2025. */
export class InvalidDagNodeError extends Error {
  override readonly name = 'InvalidDagNodeError'
  readonly flaw: InvalidNodeReason

  constructor(flaw: InvalidNodeReason, detail: string, options?: ErrorOptions) {
    super(detail, options)
    this.flaw = flaw
  }
}

export function fail(flaw: InvalidNodeReason, detail: string): never {
  throw new InvalidDagNodeError(flaw, detail)
}

/** Runs `verify`, and reports an invalid node of `root` as the ContentError `bad-node`. */
export function verifyNodeOf(root: string, verify: () => void): void {
  try {
    verify()
  } catch (cause) {
    if (!(cause instanceof InvalidDagNodeError)) throw cause
    throw new ContentError({ code: 'bad-node', root, flaw: cause.flaw, detail: cause.message }, { cause })
  }
}

export function encodeInnerNode(links: readonly NodeLink[]): Uint8Array {
  return dagPb.encode({
    Data: encodeSizes(links.map(link => link.size)),
    Links: links.map(link => ({ Hash: toCid(link.codec, link.digest), Name: '', Tsize: link.dagSize }))
  })
}

/**
 * Decodes a node whose hash has already been verified.
 *
 * @throws InvalidDagNodeError if it is a folder or otherwise not a file node of IPFS profile unixfs-v1-2025
 */
export function decodeInnerNode(bytes: Uint8Array): NodeLink[] {
  // Detects a folder before decoding its links, of which there may be thousands.
  if (FOLDER_END.every((byte, i) => bytes[bytes.length - FOLDER_END.length + i] === byte))
    fail('a-folder', 'it is a folder')
  const { Data: data, Links: links } = decodeDagPb(bytes)
  if (data == null) fail('not-unixfs', 'it has no UnixFS message')
  const sizes = decodeSizes(data)
  if (links.length !== sizes.length || links.length < 1 || links.length > MAX_NODE_LINKS) {
    fail('not-this-profile', `it has ${links.length} links and ${sizes.length} block sizes`)
  }
  return links.map((link, i) => {
    const cid = cidPartsOf(link.Hash)
    if (cid == null) fail('not-this-profile', `link ${i} has the unsupported cid ${link.Hash.toString()}`)
    return { codec: cid.codec, digest: cid.digest, size: sizes[i] as number, dagSize: link.Tsize ?? 0 }
  })
}

/** @throws InvalidDagNodeError */
export function decodeDagPb(bytes: Uint8Array): dagPb.PBNode {
  try {
    return dagPb.decode(bytes)
  } catch (cause) {
    throw new InvalidDagNodeError('not-dag-pb', 'it is not a dag-pb node', { cause })
  }
}

function encodeSizes(sizes: readonly number[]): Uint8Array {
  const total = sizes.reduce((sum, size) => sum + size, 0)
  const out = writer().uint32(KEY_TYPE).uint32(TYPE_FILE).uint32(KEY_FILE_SIZE).uint64Number(total)
  for (const size of sizes) out.uint32(KEY_BLOCK_SIZE).uint64Number(size)
  return out.finish()
}

function decodeSizes(data: Uint8Array): number[] {
  const input = { data, at: 0 }
  if (data[input.at++] !== KEY_TYPE) fail('not-unixfs', 'its UnixFS message has no type')
  const type = readVarint(input)
  if (type === TYPE_DIRECTORY || type === TYPE_HAMT_SHARD) fail('a-folder', 'it is a folder')
  if (type !== TYPE_FILE) fail('not-a-file', `it is of UnixFS type ${type}`)
  if (data[input.at++] !== KEY_FILE_SIZE)
    fail('not-this-profile', 'its UnixFS message has no file size after the type')
  const fileSize = readVarint(input)
  const sizes: number[] = []
  let sum = 0
  while (input.at < data.length) {
    if (data[input.at++] !== KEY_BLOCK_SIZE)
      fail('not-this-profile', 'its UnixFS message has an unexpected field after the file size')
    const size = readVarint(input)
    sizes.push(size)
    sum += size
  }
  if (sum !== fileSize) fail('not-this-profile', `block sizes total ${sum} in a file of ${fileSize} bytes`)
  return sizes
}

/** Reads one varint, which must be minimally encoded and a safe integer, and advances `input` past it. */
export function readVarint(input: { data: Uint8Array; at: number }): number {
  const [value = Number.NaN, length = 0] =
    tryOrUndefined(RangeError, () => varint.decode(input.data, input.at)) ?? []
  if (!Number.isSafeInteger(value)) fail('not-unixfs', 'its UnixFS message has an invalid varint')

  input.at += length
  return value
}

/**
 * Returns the size in bytes of the file whose root is this node, as committed to by its hash.
 * @throws InvalidDagNodeError
 */
export function fileSizeOf(bytes: Uint8Array): number {
  return decodeInnerNode(bytes).reduce((sum, link) => sum + link.size, 0)
}
