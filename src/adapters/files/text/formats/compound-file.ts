/**
 * Reads the top-level streams of a compound file, the container of Office's binary formats ([MS-CFB]).
 */
import { UnreadError } from '../extraction.ts'

export const COMPOUND_SIGNATURE = Buffer.from('d0cf11e0a1b11ae1', 'hex')
const ENTRY_BYTES = 128
const MINI_SECTOR_BYTES = 64
/** Smaller streams are stored in mini sectors. */
const MINI_STREAM_CUTOFF = 4_096

/**
 * Returns a function that reads a stream, or returns undefined if there is none of that name.
 *
 * @throws UnreadError or RangeError if the file is damaged, and so does the function
 */
export function openCompoundFile(file: Buffer): (name: string) => Buffer | undefined {
  const sectorBytes = file.readUInt16LE(30) === 12 ? 4_096 : 512
  const sectors = file.subarray(sectorBytes)
  const table = allocationTable(file, sectorBytes)
  const readChain = (first: number): Buffer => chain(sectors, sectorBytes, table, first)
  const directory = readChain(file.readInt32LE(48))

  return name => {
    const entry = findEntry(directory, name)
    if (entry === undefined) return undefined

    const first = entry.readInt32LE(116)
    const size = entry.readUInt32LE(120)
    const stream =
      size >= MINI_STREAM_CUTOFF
        ? readChain(first)
        : chain(
            readChain(directory.readInt32LE(116)),
            MINI_SECTOR_BYTES,
            readChain(file.readInt32LE(60)),
            first
          )
    if (stream.length < size) throw new UnreadError('damaged')
    return stream.subarray(0, size)
  }
}

/** The header lists the table's first sectors. Each further list ends with the number of the next. */
function allocationTable(file: Buffer, sectorBytes: number): Buffer {
  const sectorAt = (id: number): Buffer => file.subarray((id + 1) * sectorBytes, (id + 2) * sectorBytes)
  const count = file.readUInt32LE(44)
  if (count * sectorBytes > file.length) throw new UnreadError('damaged')

  const pieces: Buffer[] = []
  let list = file.subarray(76, 512)
  let next = file.readInt32LE(68)

  for (let at = 0; pieces.length < count; at += 4) {
    if (at === list.length) {
      list = sectorAt(next).subarray(0, -4)
      next = sectorAt(next).readInt32LE(sectorBytes - 4)
      at = 0
    }
    pieces.push(sectorAt(list.readInt32LE(at)))
  }
  return Buffer.concat(pieces)
}

function chain(sectors: Buffer, sectorBytes: number, table: Buffer, first: number): Buffer {
  const pieces: Buffer[] = []

  for (let id = first; id >= 0; id = table.readInt32LE(4 * id)) {
    // A chain that is longer than the file is circular.
    if (Math.max(id, pieces.length) * sectorBytes >= sectors.length) throw new UnreadError('damaged')
    pieces.push(sectors.subarray(id * sectorBytes, (id + 1) * sectorBytes))
  }
  return Buffer.concat(pieces)
}

/** Searches only the root's children, because an embedded document has streams of the same names. */
function findEntry(directory: Buffer, name: string): Buffer | undefined {
  const ids = new Set([directory.readInt32LE(76)])

  for (const id of ids) {
    if (id < 0) continue

    const entry = directory.subarray(id * ENTRY_BYTES, (id + 1) * ENTRY_BYTES)
    if (entry.toString('utf16le', 0, 64).toLowerCase().startsWith(`${name.toLowerCase()}\0`)) return entry
    ids.add(entry.readInt32LE(68)).add(entry.readInt32LE(72))
  }
  return undefined
}
