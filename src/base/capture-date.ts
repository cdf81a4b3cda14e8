/**
 * Reads the recording date from a photo or video: JPEG, PNG, and the box-based formats (ISO/IEC 14496-12)
 * HEIF, AVIF, MP4, 3GP and QuickTime. The input is untrusted; damaged data is treated as absent.
 */
import { EXIF_SEARCH_BYTES, readExif, readTiff } from './exif.ts'

/** Reads a byte range of the file. Returns fewer than `length` bytes at the end of the file. */
export type ReadRange = (position: number, length: number) => Promise<Uint8Array>

/** Nearly every camera writes the capture date within this many bytes of the start of the file. */
const START_BYTES = 8 * 1024
/** Maximum boxes visited in one file. A HEIF photo has one for each tile. */
const MAX_BOXES = 2_048
/** Maximum top-level boxes or PNG chunks visited, since each may require a disk read. */
const MAX_TOP_BOXES = 64
const SECONDS_FROM_1904_TO_1970 = 2_082_844_800
const APPLE_DATE_KEY = 'com.apple.quicktime.creationdate'

/** An ISO media box. `start` and `end` are the offsets of its content. */
interface Box {
  type: string
  start: number
  end: number
}

export function mayHaveCaptureDate(mime: string): boolean {
  return /^(image\/(jpeg|png|hei[cf]|avif)|video\/(mp4|quicktime|x-m4v|3gpp2?))$/.test(mime)
}

/** Returns the recording date, in ms since the epoch. @throws any error from `read` */
export async function readCaptureDate(read: ReadRange, size: number): Promise<number | undefined> {
  const file = new MediaFile(read, size)
  const start = await file.bytes(0, START_BYTES)
  if (readText(start, 1, 4) === 'PNG') return await pngDate(file)
  if (start[0] === 0xff) {
    // If the start of the JPEG lacks the original capture date, reads more before falling back to the
    // modification date.
    const taken = readExif(start, { originalOnly: true })?.taken
    return taken ?? readExif(await file.bytes(0, EXIF_SEARCH_BYTES))?.taken
  }
  for await (const box of file.boxes({ start: 0, end: size }, MAX_TOP_BOXES)) {
    if (box.type === 'moov') return await movieDate(file, box)
    const date = box.type === 'meta' ? await heifDate(file, box) : undefined
    if (date !== undefined) return date
  }
  return undefined
}

class MediaFile {
  readonly #read: ReadRange
  readonly #size: number
  #cached: { at: number; bytes: Uint8Array } = { at: 0, bytes: new Uint8Array() }
  #visited = 0

  constructor(read: ReadRange, size: number) {
    this.#read = read
    this.#size = size
  }

  /** Reads a byte range, limited to `EXIF_SEARCH_BYTES`. */
  async bytes(at: number, wanted: number): Promise<Uint8Array> {
    const length = Math.min(wanted, EXIF_SEARCH_BYTES, this.#size - at)
    if (length <= 0) return new Uint8Array()
    if (at < this.#cached.at || at + length > this.#cached.at + this.#cached.bytes.length)
      this.#cached = { at, bytes: await this.#read(at, Math.max(length, START_BYTES)) }
    return this.#cached.bytes.subarray(at - this.#cached.at).subarray(0, length)
  }

  async content(box: Box | undefined, limit = EXIF_SEARCH_BYTES): Promise<Uint8Array> {
    return box ? await this.bytes(box.start, Math.min(limit, box.end - box.start)) : new Uint8Array()
  }

  async *boxes({ start, end }: Omit<Box, 'type'>, limit = MAX_BOXES): AsyncGenerator<Box> {
    for (let at = start, count = 0; at + 8 <= end && count++ < limit && this.#visited++ < MAX_BOXES;) {
      const head = await this.bytes(at, 16)
      const stated = readUint(head, 0, 4)
      const [headLength, length] = stated === 1 ? [16, readUint(head, 8, 8)] : [8, stated || end - at]
      if (length < headLength) return
      yield { type: readText(head, 4, 8), start: at + headLength, end: Math.min(end, at + length) }
      at += length
    }
  }

  /** @param skipped - bytes before the first child */
  async children(parent: Box | undefined, skipped = 0): Promise<Box[]> {
    const boxes: Box[] = []
    if (parent)
      for await (const box of this.boxes({ ...parent, start: parent.start + skipped })) boxes.push(box)
    return boxes
  }
}

async function pngDate(file: MediaFile): Promise<number | undefined> {
  for (let at = 8, count = 0; count < MAX_TOP_BOXES; count++) {
    const head = await file.bytes(at, 8)
    const [length, type] = [readUint(head, 0, 4), readText(head, 4, 8)]
    if (type === 'eXIf') return readTiff(await file.bytes(at + 8, length)).taken
    if (type === 'IDAT') break
    at += length + 12
  }
  return undefined
}

/** Reads the date from a HEIF file's EXIF item, which may be stored anywhere in the file. */
async function heifDate(file: MediaFile, meta: Box): Promise<number | undefined> {
  const boxes = await file.children(meta, 4)
  const list = find(boxes, 'iinf')
  const [version] = await file.content(list, 1)
  for (const entry of await file.children(list, version === 0 ? 6 : 8)) {
    const item = await file.content(entry, 14)
    const idLength = item[0] === 2 ? 2 : 4
    if (readText(item, 6 + idLength, 10 + idLength) !== 'Exif') continue
    const extent = firstExtentOf(await file.content(find(boxes, 'iloc')), readUint(item, 4, idLength))
    if (extent === undefined) break
    const origin = extent.isInMeta ? (find(boxes, 'idat')?.start ?? 0) : 0
    const exif = await file.bytes(origin + extent.offset, extent.length || EXIF_SEARCH_BYTES)
    return readTiff(exif.subarray(4 + readUint(exif, 0, 4))).taken
  }
  return undefined
}

/** The first extent of an item, from the content of an `iloc` box. */
function firstExtentOf(
  table: Uint8Array,
  id: number
): { offset: number; length: number; isInMeta: boolean } | undefined {
  const version = readUint(table, 0, 1)
  const widths = readUint(table, 4, 2)
  const [offsetWidth, lengthWidth, baseWidth] = [widths >> 12, (widths >> 8) & 15, (widths >> 4) & 15]
  const indexWidth = version === 0 ? 0 : widths & 15
  const idWidth = version < 2 ? 2 : 4
  let at = 6 + idWidth
  const next = (width: number): number => {
    at += width
    return readUint(table, at - width, width)
  }
  while (at < table.length) {
    const [item, method, _reference] = [next(idWidth), next(version === 0 ? 0 : 2), next(2)]
    const [base, extents] = [next(baseWidth), next(2)]
    if (item === id) {
      at += indexWidth
      return { offset: base + next(offsetWidth), length: next(lengthWidth), isInMeta: method === 1 }
    }
    at += extents * (indexWidth + offsetWidth + lengthWidth)
  }
  return undefined
}

/**
 * Reads a video's date. Prefers Apple's creation date, because transcoding resets the date in the movie
 * header.
 */
async function movieDate(file: MediaFile, movie: Box): Promise<number | undefined> {
  const boxes = await file.children(movie)
  const meta = find(boxes, 'meta') ?? find(await file.children(find(boxes, 'udta')), 'meta')
  return (await appleDate(file, meta)) ?? headerDate(await file.content(find(boxes, 'mvhd'), 12))
}

async function appleDate(file: MediaFile, meta: Box | undefined): Promise<number | undefined> {
  // The `meta` box starts with a version field in MP4, but not in QuickTime.
  const boxes = await file.children(meta, readUint(await file.content(meta, 4), 0, 4) === 0 ? 4 : 0)
  const keys = await file.children(find(boxes, 'keys'), 8)
  for (const value of await file.children(find(boxes, 'ilst'))) {
    // In Apple's metadata list, the box type of each value is the 1-based index of its name in the `keys`
    // box.
    const key = keys[readUint(await file.bytes(value.start - 4, 4), 0, 4) - 1]
    if (readText(await file.content(key, 64), 0, 64) !== APPLE_DATE_KEY) continue
    const date = readText(await file.content(value, 64), 16, 64)
    return (/^[12]\d{3}-/.test(date) && Date.parse(date)) || undefined
  }
  return undefined
}

function headerDate(header: Uint8Array): number | undefined {
  const stated = readUint(header, 4, header[0] === 1 ? 8 : 4)
  // The format counts seconds from 1904, but some encoders count from 1970.
  const date = 1_000 * (stated < SECONDS_FROM_1904_TO_1970 ? stated : stated - SECONDS_FROM_1904_TO_1970)
  return date > 0 && date < Date.UTC(3000, 0) ? date : undefined
}

function find(boxes: readonly Box[], type: string): Box | undefined {
  return boxes.find(box => box.type === type)
}

/** Reads a big-endian integer. Returns 0 if it extends past the end. */
function readUint(bytes: Uint8Array, at: number, width: number): number {
  if (at + width > bytes.length) return 0
  return bytes.subarray(at, at + width).reduce((sum, byte) => sum * 256 + byte, 0)
}

function readText(bytes: Uint8Array, start: number, end: number): string {
  return String.fromCharCode(...bytes.subarray(start, end))
}
