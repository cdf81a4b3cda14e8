/**
 * Extracts the text of the formats that are zip archives: Office Open XML, OpenDocument and EPUB.
 */
import { posix } from 'node:path'
import { type UnzipFileInfo, unzipSync } from 'fflate'
import type { DocumentFormat } from '../../../node/files/share/text/formats.ts'
import { MAX_TEXT_LENGTH, MAX_UNZIPPED_BYTES, type Section, UnreadError } from './extraction.ts'
import {
  attributesOf,
  cellsOf,
  HTML,
  markupText,
  markupTexts,
  OFFICE_OPEN_XML,
  OPEN_DOCUMENT
} from './markup-text.ts'

/** Office stores an encrypted document in a compound file, as a stream of this name. */
const ENCRYPTED_PACKAGE = Buffer.from('EncryptedPackage', 'utf16le')
const COMPOUND_FILE_START = 0xd0
const byNumber = new Intl.Collator('en', { numeric: true }).compare

class Archive {
  readonly #bytes: Uint8Array
  #unzippedBytes = 0

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes
  }

  /** Returns the markup of the wanted files, in the order of their names. */
  read(isWanted: (name: string) => boolean): Map<string, string> {
    // The library allocates the declared size and never more, so a false size costs only time.
    const filter = ({ name, size, originalSize }: UnzipFileInfo): boolean => {
      if (!isWanted(name)) return false
      this.#unzippedBytes += Math.max(size, originalSize)
      const isUnderstated = size > 1.2 * originalSize + 1_024
      if (isUnderstated || this.#unzippedBytes > MAX_UNZIPPED_BYTES) throw new UnreadError('too-large')
      return true
    }

    const files = Object.entries(unzipSync(this.#bytes, { filter })).sort(([a], [b]) => byNumber(a, b))
    return new Map(files.map(([name, bytes]) => [name, decodeMarkup(bytes)]))
  }

  optional(name: string): string {
    return this.read(each => each === name).get(name) ?? ''
  }

  required(name: string): string {
    return orDamaged(this.optional(name))
  }
}

export function* zippedSections(format: DocumentFormat, bytes: Uint8Array): Generator<Section> {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
  if (bytes[0] === COMPOUND_FILE_START && buffer.includes(ENCRYPTED_PACKAGE))
    throw new UnreadError('encrypted')

  const archive = new Archive(bytes)
  if (format === 'docx') yield* wordSections(archive)
  else if (format === 'pptx') yield* slides(archive)
  else if (format === 'xlsx') yield* worksheets(archive)
  else if (format === 'epub') yield* chapters(archive)
  else yield* openDocumentSections(archive, format === 'odp')
}

function* wordSections(archive: Archive): Generator<Section> {
  const body = archive.read(name => /^word\/document\d*\.xml$/.test(name))
  if (body.size === 0) throw new UnreadError('damaged')

  const margins = archive.read(name => /^word\/(?:footnotes|endnotes|header\d*|footer\d*)\.xml$/.test(name))
  yield {
    text: [...body.values(), ...margins.values()].map(xml => markupText(xml, OFFICE_OPEN_XML)).join(' ')
  }
}

function* slides(archive: Archive): Generator<Section> {
  const relations = attributesOf(archive.required('ppt/_rels/presentation.xml.rels'), 'Relationship')
  const targets = new Map(relations.map(({ Id, Target = '' }) => [Id, pathFrom('ppt', Target)]))
  const ids = attributesOf(archive.required('ppt/presentation.xml'), 'sldId').flatMap(
    slide => slide['r:id'] ?? []
  )

  const names = new Set(ids.map(id => targets.get(id)))
  const files = archive.read(name => names.has(name))
  for (const [i, name = ''] of [...names].entries())
    yield { page: i + 1, text: markupText(orDamaged(files.get(name)), OFFICE_OPEN_XML) }
}

function* worksheets(archive: Archive): Generator<Section> {
  const sharedStrings = markupTexts(
    archive.optional('xl/sharedStrings.xml'),
    OFFICE_OPEN_XML,
    /^(?:\w+:)?si$/
  )
  const sheets = archive.read(name => /^xl\/worksheets\/[^/]+\.xml$/.test(name))
  if (sheets.size === 0) throw new UnreadError('damaged')

  for (const sheet of sheets.values()) {
    // Many cells can refer to one long string.
    let text = ''
    for (const cell of cellsOf(sheet, sharedStrings)) if (text.length <= MAX_TEXT_LENGTH) text += `${cell} `
    yield { text }
  }
}

function* openDocumentSections(archive: Archive, hasSlides: boolean): Generator<Section> {
  const isEncrypted = /encryption-data|encrypted-package/.test(archive.optional('META-INF/manifest.xml'))
  if (isEncrypted) throw new UnreadError('encrypted')

  const texts = markupTexts(
    archive.required('content.xml'),
    OPEN_DOCUMENT,
    hasSlides ? /^draw:page$/ : undefined
  )
  yield* texts.map((text, i) => (hasSlides ? { page: i + 1, text } : { text }))
}

function* chapters(archive: Archive): Generator<Section> {
  const root = attributesOf(archive.required('META-INF/container.xml'), 'rootfile')[0]?.['full-path'] ?? ''
  const content = archive.required(root)
  const items = new Map(attributesOf(content, 'item').map(({ id, href = '' }) => [id, href]))
  const spine = attributesOf(content, 'itemref').flatMap(({ idref }) => items.get(idref) ?? [])
  const names = new Set(spine.map(href => pathFrom(posix.dirname(root), href)))

  // Many readable books encrypt their fonts.
  const encrypted = attributesOf(archive.optional('META-INF/encryption.xml'), 'CipherReference')
  if (encrypted.some(({ URI = '' }) => names.has(pathFrom('', URI)))) throw new UnreadError('encrypted')

  const files = archive.read(name => names.has(name))
  for (const name of names) yield { text: markupText(files.get(name) ?? '', HTML) }
  if (files.size < names.size) throw new UnreadError('damaged')
}

/** Resolves a URL inside an archive to the name of a file. */
function pathFrom(folder: string, url: string): string {
  const path = url.replace(/#.*/, '').replace(/(?:%[\da-f]{2})+/gi, decodeURIComponent)
  return posix.resolve('/', folder, path).slice(1)
}

function decodeMarkup(bytes: Uint8Array): string {
  const encoding = { 255: 'utf-16le', 254: 'utf-16be' }[bytes[0] ?? 0] ?? 'utf-8'
  const markup = new TextDecoder(encoding).decode(bytes).trimEnd()

  // The library silently cuts a file that is longer than its declared size.
  if (markup !== '' && !markup.endsWith('>')) throw new UnreadError('damaged')
  return markup
}

function orDamaged(markup: string | undefined): string {
  if (!markup) throw new UnreadError('damaged')
  return markup
}
