/**
 * Several files as one ZIP archive, since a browser saves one file at a time. Nothing is compressed, so the
 * position of every byte is known in advance and any range can be served.
 */
import { createHash } from 'node:crypto'
import { constants } from 'node:fs'
import { crc32 } from 'node:zlib'
import type { WebSendContent, WebSendItem } from '../../../node/features/send/send-ports.ts'
import { runInSlices } from '../../../node/timing/run-in-slices.ts'
import type { ByteRange } from '../byte-range.ts'
import { withPortablePaths } from './portable-paths.ts'
import {
  centralHeader,
  dataDescriptor,
  endRecords,
  localHeader,
  type ZipEntry,
  type ZipRecord
} from './zip-records.ts'

/**
 * Files up to this size are read twice, to put the checksum before the data: streaming extractors such as
 * Java's ZipInputStream need it there. For larger files the first pass would stall the response.
 */
const MAX_PREREAD_BYTES = 64 * 1024 * 1024

/** Smaller pieces are joined up to this size, because each socket write has a fixed cost. */
const CHUNK_BYTES = 64 * 1024

/** The earliest date that the format can store, in local time. */
const EARLIEST_DATE = new Date(1980, 0, 1).getTime()

/** Consecutive bytes of the archive. */
interface Segment {
  size: number
  read(range: ByteRange): AsyncIterable<Uint8Array>
}

/**
 * Builds a ZIP archive of `items`. The `cid` of the result identifies its exact bytes.
 *
 * @param now - the current time, in ms since the epoch; later modification times are clamped to it
 * @param maxPrereadBytes - the largest file that is read twice; lower it for content that is slow to read
 */
export function zipOf(
  items: readonly WebSendItem[],
  name: string,
  now: number,
  maxPrereadBytes = MAX_PREREAD_BYTES
): Promise<WebSendContent> {
  return runInSlices(layOut(items, name, now, maxPrereadBytes))
}

function* layOut(
  items: readonly WebSendItem[],
  name: string,
  now: number,
  maxPrereadBytes: number
): Generator<void, WebSendContent> {
  const segments: Segment[] = []
  const directory: Segment[] = []
  const identity = createHash('sha256')
  let size = 0
  const append = (segment: Segment): void => {
    segments.push(segment)
    size += segment.size
  }
  for (const item of yield* withPortablePaths(items)) {
    const entry = entryOf(item, size, now, maxPrereadBytes)
    const data = new EntryData(item.content)
    append(recordSegment(localHeader(entry), entry.hasDescriptor ? undefined : data))
    append(data)
    if (entry.hasDescriptor) append(recordSegment(dataDescriptor(entry), data))

    const central = centralHeader(entry)
    directory.push(recordSegment(central, data))
    identity.update(central.bytes).update(item.content?.cid ?? '')
    yield
  }
  const directoryOffset = size
  directory.forEach(append)
  const trailer = endRecords(items.length, directoryOffset, size - directoryOffset)
  append(recordSegment({ bytes: trailer, crcAt: 0 }))
  return {
    cid: identity.digest('hex'),
    name: `${name}.zip`,
    size,
    read: ({ start = 0, end = size } = {}) => readSegments(segments, { start, end })
  }
}

async function* readSegments(segments: readonly Segment[], range: ByteRange): AsyncGenerator<Uint8Array> {
  const pending: Uint8Array[] = []
  let pendingBytes = 0
  const takePending = (): Uint8Array => {
    pendingBytes = 0
    return Buffer.concat(pending.splice(0))
  }

  let at = 0
  for (const segment of segments) {
    const start = Math.max(0, range.start - at)
    const end = Math.min(segment.size, range.end - at)
    at += segment.size
    if (start >= end) continue

    if (pendingBytes > 0 && pendingBytes + end - start > CHUNK_BYTES) yield takePending()
    if (end - start > CHUNK_BYTES) {
      yield* segment.read({ start, end })
      continue
    }

    for await (const bytes of segment.read({ start, end })) pending.push(bytes)
    pendingBytes += end - start
  }

  if (pendingBytes > 0) yield takePending()
}

function entryOf(
  { path, mode, modified, content }: WebSendItem,
  offset: number,
  now: number,
  maxPrereadBytes: number
): ZipEntry {
  const size = content?.size ?? 0
  return {
    name: Buffer.from(content === undefined ? `${path}/` : path),
    size,
    mode: mode | (content === undefined ? constants.S_IFDIR : constants.S_IFREG),
    modified: new Date(Math.max(EARLIEST_DATE, Math.min(modified, now))),
    offset,
    hasDescriptor: size > maxPrereadBytes
  }
}

/** Returns the segment for a ZIP record, which contains the checksum of `data` if that is given. */
function recordSegment({ bytes, crcAt }: ZipRecord, data?: EntryData): Segment {
  return {
    size: bytes.length,
    async *read({ start, end }) {
      if (data !== undefined) bytes.writeUInt32LE(await data.crc(), crcAt)
      yield bytes.subarray(start, end)
    }
  }
}

/**
 * The bytes of one entry. Keeps the checksum of what has been read, so a resumed download does not read it
 * again.
 */
class EntryData implements Segment {
  readonly size: number
  readonly #content: WebSendContent | undefined
  #crc = 0
  #summedBytes = 0

  constructor(content: WebSendContent | undefined) {
    this.size = content?.size ?? 0
    this.#content = content
  }

  async *read(range: ByteRange): AsyncGenerator<Uint8Array> {
    let at = range.start
    for await (const bytes of this.#content?.read(range) ?? []) {
      const end = at + bytes.length
      if (at <= this.#summedBytes && this.#summedBytes < end) {
        this.#crc = crc32(bytes.subarray(this.#summedBytes - at), this.#crc)
        this.#summedBytes = end
      }
      at = end
      yield bytes
    }
  }

  async crc(): Promise<number> {
    if (this.#summedBytes < this.size)
      for await (const _ of this.read({ start: this.#summedBytes, end: this.size }));
    return this.#crc
  }
}
