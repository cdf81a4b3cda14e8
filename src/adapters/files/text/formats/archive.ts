/**
 * Reads the markup files of a zip archive. A file that cannot be read counts as empty, so that it does not hide
 * the others.
 */
import { posix } from 'node:path'
import { type UnzipFileInfo, unzipSync } from 'fflate'
import { tryOrUndefined } from '../../../../base/try-or-undefined.ts'
import { MAX_UNZIPPED_BYTES, UnreadError } from '../extraction.ts'

export class Archive {
  readonly #bytes: Uint8Array
  readonly #files = new Map<string, UnzipFileInfo>()
  #unzippedBytes = 0
  /** The first reason why some text is missing. */
  failure: unknown

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes

    const filter = (file: UnzipFileInfo): boolean => {
      this.#files.set(keyOf(file.name), file)
      return false
    }
    unzipSync(bytes, { filter })
  }

  /** Returns the matching names in lower case and in numeric order. */
  names(pattern: RegExp): string[] {
    const names = [...this.#files.keys()].filter(name => pattern.test(name))
    return names.sort((a, b) => a.length - b.length || (a < b ? -1 : 1))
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

  #read({ name, size, originalSize }: UnzipFileInfo): string {
    // The library allocates the declared size and never more, so a false size costs only time.
    const total = this.#unzippedBytes + Math.max(size, originalSize)
    const isUnderstated = size > 1.2 * originalSize + 1_024
    if (isUnderstated || total > MAX_UNZIPPED_BYTES) throw new UnreadError('too-large')
    this.#unzippedBytes = total

    let isFound = false
    const filter = (file: UnzipFileInfo): boolean => {
      const isWanted = !isFound && file.name === name && file.originalSize === originalSize
      isFound ||= isWanted
      return isWanted
    }
    const bytes = unzipSync(this.#bytes, { filter })[name]
    const encoding = { 255: 'utf-16le', 254: 'utf-16be' }[bytes?.[0] ?? 0] ?? 'utf-8'
    const markup = new TextDecoder(encoding).decode(bytes).trimEnd()

    // The library silently cuts a file that is longer than its declared size.
    if (markup !== '' && !markup.endsWith('>')) this.failure ??= new UnreadError('damaged')
    return markup
  }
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
