/**
 * The records of an uncompressed ZIP archive, with ZIP64 where a size, offset or count needs it (PKWARE
 * APPNOTE, 4.3).
 */

const MAX_16 = 0xffff
const MAX_32 = 0xffff_ffff
const FLAG_DESCRIPTOR = 0x0008
const FLAG_UTF8 = 0x0800
const VERSION_PLAIN = 20
const VERSION_ZIP64 = 45
/** Extractors apply modes only to archives that were made on Unix. */
const MADE_ON_UNIX = 0x0300 | VERSION_ZIP64

export interface ZipEntry {
  /** The path in UTF-8. A folder's path ends with a slash. */
  name: Buffer
  size: number
  /** Unix file type and permission bits. */
  mode: number
  /** The modification time. Must be in 1980 or later. */
  modified: Date
  /** The offset of the entry's local header in the archive. */
  offset: number
  /** Whether the checksum follows the data instead of preceding it. */
  hasDescriptor: boolean
}

/** A record whose checksum field is still zero. */
export interface ZipRecord {
  bytes: Buffer
  /** The offset of the checksum field. */
  crcAt: number
}

export function localHeader(entry: ZipEntry): ZipRecord {
  const extra = extraFields(entry, entry.size >= MAX_32 ? [entry.size, entry.size] : [])
  return { bytes: Buffer.concat([u32(0x04034b50), commonFields(entry, extra), entry.name, extra]), crcAt: 14 }
}

export function dataDescriptor({ size }: ZipEntry): ZipRecord {
  const sizes = size >= MAX_32 ? u64(size, size) : u32(size, size)
  return { bytes: Buffer.concat([u32(0x08074b50, 0), sizes]), crcAt: 4 }
}

export function centralHeader(entry: ZipEntry): ZipRecord {
  const { size, offset, mode, name } = entry
  const extra = extraFields(
    entry,
    [size, size, offset].filter(value => value >= MAX_32)
  )
  const bytes = Buffer.concat([
    u32(0x02014b50),
    u16(MADE_ON_UNIX),
    commonFields(entry, extra),
    // Comment length, disk number, internal attributes.
    u16(0, 0, 0),
    u32(mode * 0x10000, offset),
    name,
    extra
  ])
  return { bytes, crcAt: 16 }
}

/** Encodes the end-of-central-directory records. `offset` and `size` are those of the central directory. */
export function endRecords(count: number, offset: number, size: number): Buffer {
  const end = [u32(0x06054b50), u16(0, 0, count, count), u32(size, offset), u16(0)]
  if (count < MAX_16 && offset + size < MAX_32) return Buffer.concat(end)
  const body = Buffer.concat([u16(MADE_ON_UNIX, VERSION_ZIP64), u32(0, 0), u64(count, count, size, offset)])
  const locator = [u32(0x07064b50, 0), u64(offset + size), u32(1)]
  return Buffer.concat([u32(0x06064b50), u64(body.length), body, ...locator, ...end])
}

function commonFields({ name, size, offset, modified, hasDescriptor }: ZipEntry, extra: Buffer): Buffer {
  const version = Math.max(size, offset) >= MAX_32 ? VERSION_ZIP64 : VERSION_PLAIN
  const flags = FLAG_UTF8 | (hasDescriptor ? FLAG_DESCRIPTOR : 0)
  const time = (modified.getHours() << 11) | (modified.getMinutes() << 5) | (modified.getSeconds() >> 1)
  const date = ((modified.getFullYear() - 1980) << 9) | ((modified.getMonth() + 1) << 5) | modified.getDate()
  return Buffer.concat([
    u16(version, flags, 0, time, date),
    u32(0, size, size),
    u16(name.length, extra.length)
  ])
}

/** Encodes the extra fields: ZIP64 for the values that exceed 32 bits, and the modification time in UTC. */
function extraFields({ modified }: ZipEntry, large: number[]): Buffer {
  const zip64 = large.length === 0 ? [] : [u16(0x0001, 8 * large.length), u64(...large)]
  return Buffer.concat([...zip64, u16(0x5455, 5), Buffer.of(1), u32(Math.floor(modified.getTime() / 1_000))])
}

/**
 * Encodes 16-bit fields. A value that does not fit is written as 0xffff, which refers the reader to the ZIP64
 * field.
 */
function u16(...values: number[]): Buffer {
  const bytes = Buffer.allocUnsafe(2 * values.length)
  for (const [i, value] of values.entries()) bytes.writeUInt16LE(Math.min(value, MAX_16), 2 * i)
  return bytes
}

/** Encodes 32-bit fields, saturating like `u16`. */
function u32(...values: number[]): Buffer {
  const bytes = Buffer.allocUnsafe(4 * values.length)
  for (const [i, value] of values.entries()) bytes.writeUInt32LE(Math.min(value, MAX_32), 4 * i)
  return bytes
}

function u64(...values: number[]): Buffer {
  const bytes = Buffer.allocUnsafe(8 * values.length)
  for (const [i, value] of values.entries()) bytes.writeBigUInt64LE(BigInt(value), 8 * i)
  return bytes
}
