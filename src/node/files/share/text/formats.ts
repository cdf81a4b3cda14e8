/**
 * The files that count as documents, by their extension. Pure.
 */
import { OFFICE_EXTENSIONS } from '../../../../base/office-extensions.ts'

const EXTENSIONS = {
  pdf: 'pdf',
  ...OFFICE_EXTENSIONS,
  /** A Word template or a Graphviz source. */
  dot: 'dot',
  html: 'html htm xhtml',
  notebook: 'ipynb',
  subtitles: 'srt vtt',
  tex: 'tex bib',
  /** Configuration formats such as JSON, YAML and INI are left out, because they often hold passwords. */
  plain: `txt text md markdown rst adoc org csv tsv rmd qmd
    c h cc cpp hpp cs go hs java jl js jsx kt lua m php pl py r rb rs scala sh sql swift ts tsx`,
  unsupported: 'ppt pps xls xlsb pages numbers',
  /** A Keynote presentation or a cryptographic key. */
  key: 'key'
}
const PAGED_AND_ZIPPED: readonly DocumentFormat[] = [
  'pdf',
  'docx',
  'pptx',
  'xlsx',
  'odt',
  'odp',
  'ods',
  'epub'
]
/** Keys are smaller, and a presentation, which contains its theme and previews, is larger. */
const MAX_KEY_BYTES = 32 * 1_024

export type DocumentFormat = keyof typeof EXTENSIONS

const FORMATS = new Map(
  Object.entries(EXTENSIONS).flatMap(([format, extensions]) =>
    extensions.split(/\s+/).map(extension => [extension, format as DocumentFormat] as const)
  )
)

export function documentFormatOf(path: string): DocumentFormat | undefined {
  const dot = path.lastIndexOf('.')
  return dot < 0 ? undefined : FORMATS.get(path.slice(dot + 1).toLowerCase())
}

/** Whether a format is PDF or a zip archive. A file of any other format may be plain text. */
export function isOfficeFormat(format: DocumentFormat | undefined): boolean {
  return PAGED_AND_ZIPPED.some(each => each === format)
}

/** Whether a format suggests a folder of documents. Music and films also come with notes and subtitles. */
export function suggestsDocuments(format: DocumentFormat): boolean {
  return isOfficeFormat(format) || format === 'doc'
}

/** Returns the reason why a file is not indexed, if that is known without reading it. */
export function problemOfFormat(
  format: DocumentFormat,
  sizeBytes: number
): 'unsupported' | 'secret' | undefined {
  if (format === 'key') return sizeBytes > MAX_KEY_BYTES ? 'unsupported' : 'secret'
  return format === 'unsupported' ? format : undefined
}
