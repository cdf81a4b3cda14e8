/**
 * Reads the markup files of a zip archive. A file that cannot be read counts as empty, so that it does not hide
 * the others.
 */

import { posix } from 'node:path'
import { legacyHookDecode } from '@exodus/bytes/encoding-browser.js'
import { inflateSync } from 'fflate'
import { tryOrUndefined } from '../../../../base/try-or-undefined.ts'
import { MAX_UNZIPPED_BYTES, UnreadError } from '../extraction.ts'

const [STORED, DEFLATED] = [0, 8]
const ZIP64_FIELD = 1
/** The value of a size or an offset that is in the Zip64 field instead. */
const IN_ZIP64 = 0xffff_ffff

interface ZippedFile {
  name: string
  method: number
  originalSize: number
  size: number
  headerOffset: number
}

export class Archive {
  readonly #bytes: Buffer
  readonly #files = new Map<string, ZippedFile>()
  #unzippedBytes = 0
  /** The first reason why some text is missing. */
  failure: unknown

  constructor(bytes: Buffer) {
    this.#bytes = bytes
    for (const file of directoryOf(bytes)) this.#files.set(keyOf(file.name), file)
  }

  /** Returns the matching names in lower case and in numeric order. */
  names(pattern: RegExp): string[] {
    const names = [...this.#files.keys()].filter(name => pattern.test(name))
    return names.sort((a, b) => a.length - b.length || (a < b ? -1 : 1))
  }

  has(name: string): boolean {
    return this.#files.has(keyOf(name))
  }

  optional(name: string): string {
    const file = this.#files.get(keyOf(name))
    try {
      return file === undefined ? '' : this.#read(file)
    } catch (error) {
      this.failure ??= error
      return ''
    }
  }

  required(name: string): string {
    const markup = this.optional(name)
    if (markup === '') this.failure ??= new UnreadError('damaged')
    return markup
  }

  #read({ method, size, originalSize, headerOffset }: ZippedFile): string {
    // The library allocates the declared size and never more, so a false size costs only time.
    const total = this.#unzippedBytes + Math.max(size, originalSize)
    const isUnderstated = size > 1.2 * originalSize + 1_024
    if (isUnderstated || total > MAX_UNZIPPED_BYTES) throw new UnreadError('too-large')
    this.#unzippedBytes = total

    const header = this.#bytes.subarray(headerOffset)
    const data = header.subarray(30 + header.readUInt16LE(26) + header.readUInt16LE(28)).subarray(0, size)
    if (data.length < size || (method !== STORED && method !== DEFLATED)) throw new UnreadError('damaged')

    const bytes = method === STORED ? data : inflateSync(data, { out: new Uint8Array(originalSize) })
    const markup = legacyHookDecode(bytes).trimEnd()

    // The library silently cuts a file that is longer than its declared size.
    if (markup !== '' && !markup.endsWith('>')) this.failure ??= new UnreadError('damaged')
    return markup
  }
}

/** Lists the central directory. The library does not expose offsets, and would walk it again for each file. */
function* directoryOf(zip: Buffer): Generator<ZippedFile> {
  const hasSignature = (at: number, signature: string): boolean =>
    zip.toString('latin1', at, at + 4) === signature
  const end = zip.lastIndexOf('PK\x05\x06')
  if (end < 0) throw new UnreadError('damaged')

  const isZip64 = hasSignature(end - 20, 'PK\x06\x07')
  let at = zip.readUInt32LE(isZip64 ? zip.readUInt32LE(end - 12) + 48 : end + 16)

  while (hasSignature(at, 'PK\x01\x02')) {
    const nameEnd = at + 46 + zip.readUInt16LE(at + 28)
    const extra = zip.subarray(nameEnd, nameEnd + zip.readUInt16LE(at + 30))
    const wide = zip64Values(extra)
    const [originalSize = 0, size = 0, headerOffset = 0] = [24, 20, 42]
      .map(field => zip.readUInt32LE(at + field))
      .map(value => (value === IN_ZIP64 ? (wide.next().value ?? value) : value))

    yield {
      name: zip.toString('utf8', at + 46, nameEnd),
      method: zip.readUInt16LE(at + 10),
      originalSize,
      size,
      headerOffset
    }
    at = nameEnd + extra.length + zip.readUInt16LE(at + 32)
  }
}

function* zip64Values(extra: Buffer): Generator<number, undefined> {
  let at = 0
  while (at + 4 <= extra.length && extra.readUInt16LE(at) !== ZIP64_FIELD)
    at += 4 + extra.readUInt16LE(at + 2)
  for (at += 4; at + 8 <= extra.length; at += 8) yield Number(extra.readBigUInt64LE(at))
}

/** Resolves a URL in the file `from` to the name of another file. */
export function resolveName(from: string, url: string): string {
  const path = url.replace(/#.*/, '').replaceAll('\\', '/')
  return posix.join('/', path.startsWith('/') ? '' : posix.dirname(from), path).slice(1)
}

/** Normalises a name, because writers differ in case, in separators and in what they escape. */
export function keyOf(name: string): string {
  const unescaped = tryOrUndefined(URIError, () => decodeURIComponent(name)) ?? name
  return unescaped.replaceAll('\\', '/').toLowerCase()
}
