/**
 * The files whose text can be searched, by their extension. Pure.
 */

const PAGED_AND_ZIPPED = ['pdf', 'docx', 'pptx', 'xlsx', 'odt', 'odp', 'ods', 'epub'] as const
/** Configuration formats such as JSON, YAML and INI are left out, because they often hold passwords. */
const PLAIN = `txt text md markdown rst adoc org tex bib csv tsv rmd qmd
  c h cc cpp hpp cs go hs java jl js jsx kt lua m php pl py r rb rs scala sh sql swift ts tsx`

export type DocumentFormat = (typeof PAGED_AND_ZIPPED)[number] | 'html' | 'notebook' | 'subtitles' | 'plain'

const FORMATS = new Map<string, DocumentFormat>([
  ...PAGED_AND_ZIPPED.map(format => [format, format] as const),
  ...['html', 'htm', 'xhtml'].map(extension => [extension, 'html'] as const),
  ...['srt', 'vtt'].map(extension => [extension, 'subtitles'] as const),
  ...PLAIN.split(/\s+/).map(extension => [extension, 'plain'] as const),
  ['ipynb', 'notebook']
])

export function documentFormatOf(path: string): DocumentFormat | undefined {
  const dot = path.lastIndexOf('.')
  return dot < 0 ? undefined : FORMATS.get(path.slice(dot + 1).toLowerCase())
}

/** Whether a format suggests a folder of documents. Music and films also come with notes and subtitles. */
export function isOfficeFormat(format: DocumentFormat | undefined): boolean {
  return PAGED_AND_ZIPPED.some(each => each === format)
}
