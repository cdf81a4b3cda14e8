/**
 * Reads a photo's date, orientation and thumbnail from its EXIF data (CIPA DC-008). Pure. The input is
 * untrusted and may be truncated. Damaged or out-of-bounds data is treated as absent.
 */

/**
 * Bytes searched for EXIF data at the start of a file. A JPEG's EXIF segment has at most 64 KB, and comes
 * first or second.
 */
export const EXIF_SEARCH_BYTES = 128 * 1024
/**
 * Limit for a thumbnail's width and height, in px. A larger one could take far more memory to decode than its
 * file size suggests.
 */
const MAX_THUMBNAIL_SIDE = 1_024
const MIN_THUMBNAIL_SIDE = 64
const MAX_ENTRIES = 512
const SIGNATURE = [0x45, 0x78, 0x69, 0x66, 0, 0]
const TAG = {
  orientation: 0x0112,
  changed: 0x0132,
  thumbnailStart: 0x0201,
  thumbnailLength: 0x0202,
  exif: 0x8769,
  taken: 0x9003,
  digitized: 0x9004,
  changedZone: 0x9010,
  takenZone: 0x9011,
  digitizedZone: 0x9012,
  width: 0xa002,
  height: 0xa003
} as const

export interface ImageSize {
  width: number
  height: number
}

export interface Exif {
  /** The capture time, in ms since the epoch. A date without a time zone is interpreted as local time. */
  taken: number | undefined
  /** The EXIF orientation, from 1 to 8. It applies to the thumbnail too. */
  orientation: number
  /** The dimensions of the photo, before the orientation is applied. */
  size: ImageSize | undefined
  /** A complete JPEG. */
  thumbnail: (ImageSize & { bytes: Uint8Array }) | undefined
}

interface Options {
  /**
   * Disables the fallback to the digitisation or modification date, which are the only dates that some phones
   * write.
   */
  originalOnly?: boolean
}

/** @param start - the first bytes of a JPEG or HEIC file */
export function readExif(start: Uint8Array, options?: Options): Exif | undefined {
  const bytes = tiffIn(start.subarray(0, EXIF_SEARCH_BYTES))
  return bytes && readTiff(bytes, options)
}

/** @param bytes - EXIF data, starting at its byte order mark */
export function readTiff(bytes: Uint8Array, { originalOnly }: Options = {}): Exif {
  const tiff = new Tiff(bytes)
  const main = tiff.directory(tiff.readUint(4, 4))
  const details = tiff.directory(tiff.value(main.entries.get(TAG.exif)))
  const small = tiff.directory(main.next)
  const orientation = tiff.value(main.entries.get(TAG.orientation))
  const width = tiff.value(details.entries.get(TAG.width))
  const height = tiff.value(details.entries.get(TAG.height))
  const from = tiff.value(small.entries.get(TAG.thumbnailStart))
  const to = from + tiff.value(small.entries.get(TAG.thumbnailLength))
  const date = ({ entries }: typeof main, tag: number, zone: number): number | undefined =>
    dateOf(tiff.text(entries.get(tag), 19), tiff.text(details.entries.get(zone), 6))
  const later = date(details, TAG.digitized, TAG.digitizedZone) ?? date(main, TAG.changed, TAG.changedZone)
  return {
    taken: date(details, TAG.taken, TAG.takenZone) ?? (originalOnly ? undefined : later),
    orientation: orientation >= 1 && orientation <= 8 ? orientation : 1,
    size: width > 0 && height > 0 ? { width, height } : undefined,
    thumbnail: to <= bytes.length ? thumbnailOf(bytes.subarray(from, to)) : undefined
  }
}

/** A TIFF reader. Out-of-bounds reads return 0, which is also the offset that means "absent". */
class Tiff {
  readonly #bytes: Uint8Array
  readonly #view: DataView
  readonly #isLittleEndian: boolean

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)
    this.#isLittleEndian = bytes[0] === 0x49
  }

  readUint(at: number, length: 2 | 4): number {
    if (at + length > this.#bytes.length) return 0
    return this.#view[length === 2 ? 'getUint16' : 'getUint32'](at, this.#isLittleEndian)
  }

  /** Returns the offsets of a directory's entries by tag, and the offset of the next directory. */
  directory(at: number): { entries: Map<number, number>; next: number } {
    const count = at === 0 ? 0 : this.readUint(at, 2)
    const entries = new Map<number, number>()
    if (count === 0 || count > MAX_ENTRIES) return { entries, next: 0 }
    const end = at + 2 + 12 * count
    for (let entry = at + 2; entry < end; entry += 12) entries.set(this.readUint(entry, 2), entry)
    return { entries, next: this.readUint(end, 4) }
  }

  /** Reads an entry's value as a SHORT (type 3, 16 bits) or a LONG (32 bits). */
  value(entry: number | undefined): number {
    return entry === undefined ? 0 : this.readUint(entry + 8, this.readUint(entry + 2, 2) === 3 ? 2 : 4)
  }

  text(entry: number | undefined, length: number): string {
    const at = this.value(entry)
    return at === 0 ? '' : String.fromCharCode(...this.#bytes.subarray(at, at + length))
  }
}

function tiffIn(bytes: Uint8Array): Uint8Array | undefined {
  const isAt = (data: Uint8Array, at: number): boolean =>
    SIGNATURE.every((byte, i) => data[at + i] === byte) &&
    ['II*\0', 'MM\0*'].includes(String.fromCharCode(...data.subarray(at + 6, at + 10)))
  if (String.fromCharCode(...bytes.subarray(4, 8)) === 'ftyp') {
    // In HEIC the EXIF data has no fixed position, but cameras write it before the pixel data.
    const at = bytes.findIndex((byte, i) => byte === SIGNATURE[0] && isAt(bytes, i))
    return at < 0 ? undefined : bytes.subarray(at + SIGNATURE.length)
  }
  for (const { marker, data } of segmentsOf(bytes))
    if (marker === 0xe1 && isAt(data, 0)) return data.subarray(SIGNATURE.length)
  return undefined
}

/** Yields the segments of a JPEG that precede its pixel data. The last one may be truncated. */
function* segmentsOf(bytes: Uint8Array): Generator<{ marker: number; data: Uint8Array }> {
  if (bytes[0] !== 0xff || bytes[1] !== 0xd8) return
  for (let at = 2; bytes[at] === 0xff && bytes[at + 1] !== 0xda;) {
    const length = bigEndian(bytes, at + 2)
    if (length < 2) return
    yield { marker: bytes[at + 1] as number, data: bytes.subarray(at + 4, at + 2 + length) }
    at += 2 + length
  }
}

function thumbnailOf(bytes: Uint8Array): Exif['thumbnail'] {
  // Requires the end marker, ignoring the padding that some cameras add. Without it, a browser would render a
  // partial image.
  const last = bytes.findLastIndex(byte => byte !== 0 && byte !== 0xff)
  if (bytes[last] !== 0xd9 || bytes[last - 1] !== 0xff) return undefined
  const { width = 0, height = 0 } = jpegSize(bytes) ?? {}
  const fits = Math.min(width, height) >= MIN_THUMBNAIL_SIDE && Math.max(width, height) <= MAX_THUMBNAIL_SIDE
  return fits ? { bytes, width, height } : undefined
}

/** Returns the dimensions of a baseline or progressive JPEG, or undefined for other data. */
export function jpegSize(bytes: Uint8Array): ImageSize | undefined {
  const frame = segmentsOf(bytes).find(({ marker }) => marker >= 0xc0 && marker <= 0xc2)
  return frame && { width: bigEndian(frame.data, 3), height: bigEndian(frame.data, 1) }
}

function bigEndian(bytes: Uint8Array, at: number): number {
  return (bytes[at] ?? 0) * 256 + (bytes[at + 1] ?? 0)
}

function dateOf(text: string, zone: string): number | undefined {
  const [, year, month, day, time] = /^([12]\d{3}):(\d\d):(\d\d) (\d\d:\d\d:\d\d)$/.exec(text) ?? []
  if (year === undefined) return undefined
  const date = Date.parse(`${year}-${month}-${day}T${time}${/^[+-]\d\d:\d\d$/.test(zone) ? zone : ''}`)
  return Number.isNaN(date) ? undefined : date
}
