/**
 * Chooses the extractor for a document other than a PDF. Office documents are recognised by their content,
 * because they are often saved under each other's extensions.
 */
import { type DocumentFormat, isOfficeFormat } from '../../../../node/files/share/text/formats.ts'
import { type Section, UnreadError } from '../extraction.ts'
import { Archive } from './archive.ts'
import { COMPOUND_SIGNATURE } from './compound-file.ts'
import { docSections } from './doc.ts'
import { docxSections } from './docx.ts'
import { EPUB_CONTAINER, epubSections } from './epub.ts'
import { Part } from './office-xml.ts'
import { openDocumentSections } from './open-document.ts'
import { plainSections } from './plain.ts'
import { pptxSections } from './pptx.ts'
import { rtfSections } from './rtf.ts'
import { WORKSHEET, xlsxSections } from './xlsx.ts'

/** The kinds of Office document, by the root element of their main part. */
const OFFICE = new Map([
  ['document', docxSections],
  ['presentation', pptxSections],
  ['workbook', xlsxSections]
])
const ROOT_ELEMENT = /<(?:[\w.-]+:)?(\w+)/
/** The file that identifies each kind of archive without relationships. */
const ZIPPED: ReadonlyArray<[RegExp, (archive: Archive, isPreview: boolean) => Iterable<Section>]> = [
  [/^word\/document\.xml$/, (zip, isPreview) => docxSections(new Part(zip, 'word/document.xml'), isPreview)],
  [
    /^ppt\/presentation\.xml$/,
    (zip, isPreview) => pptxSections(new Part(zip, 'ppt/presentation.xml'), isPreview)
  ],
  [WORKSHEET, (zip, isPreview) => xlsxSections(new Part(zip, 'xl/workbook.xml'), isPreview)],
  [EPUB_CONTAINER, epubSections],
  [/^content\.xml$|^meta-inf\/manifest\.xml$/, openDocumentSections]
]
/** Web archives, Word's XML files, and the binary formats of Word 2, Write and WordPerfect. */
const UNSUPPORTED_START = /^MIME-Version:|<\?mso-application|^(?:\xdb\xa5|[12]\xbe|\xffWPC)/im
const START_BYTES = 1_024

/** @param isPreview - whether to keep the columns of tables, and to omit the spellings that only a search needs */
export async function* documentSections(
  format: DocumentFormat,
  bytes: Uint8Array,
  isPreview = false
): AsyncGenerator<Section> {
  const mayBeText = format === 'doc' || format === 'dot' || format === 'rtf'
  if (!mayBeText && !isOfficeFormat(format)) return yield* plainSections(format, bytes)

  const file = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
  const start = file.toString('latin1', 0, START_BYTES).replace(/^\xef\xbb\xbf/, '')

  if (start.startsWith('PK')) yield* zippedSections(file, isPreview)
  else if (/^\s*\{\\rtf/.test(start)) yield* rtfSections(file.subarray(file.indexOf('{')), isPreview)
  else if (COMPOUND_SIGNATURE.equals(file.subarray(0, COMPOUND_SIGNATURE.length)))
    yield* docSections(file, isPreview)
  else if (!mayBeText) throw new UnreadError('damaged')
  else if (UNSUPPORTED_START.test(start)) throw new UnreadError('unsupported')
  // Word also opens web pages and plain text, and Graphviz sources have the extension of its templates.
  else yield* plainSections(/^\s*</.test(start) ? 'html' : format, bytes)
}

function* zippedSections(bytes: Buffer, isPreview: boolean): Generator<Section> {
  const archive = new Archive(bytes)
  const main = new Part(archive, '').related('officeDocument')
  const officeSections = main?.exists && OFFICE.get(ROOT_ELEMENT.exec(main.read())?.[1] ?? '')
  const [, sectionsOf] = ZIPPED.find(([name]) => archive.names(name).length > 0) ?? []

  if (main && officeSections) yield* officeSections(main, isPreview)
  else if (sectionsOf) yield* sectionsOf(archive, isPreview)
  else throw archive.failure ?? new UnreadError('damaged')
  if (archive.failure !== undefined) throw archive.failure
}
