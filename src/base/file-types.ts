/**
 * Decides what a file is: by its name in lists and filters, and by its first bytes before it is shown or
 * decoded. Pure.
 */

/**
 * The extensions or whole names of source files, by language. The languages have the names that highlight.js
 * uses.
 */
const LANGUAGES = byWord({
  bash: 'bash zsh',
  c: 'c h',
  cmake: 'cmake',
  cpp: 'hpp hxx ino cu',
  csharp: 'cs',
  dart: 'dart',
  dockerfile: 'dockerfile',
  dos: 'bat cmd',
  go: 'go',
  haskell: 'hs',
  ini: 'cfg properties',
  javascript: 'cjs',
  julia: 'jl',
  kotlin: 'kt kts',
  latex: 'tex sty cls bib',
  lisp: 'lisp el clj scm rkt',
  makefile: 'makefile mk',
  markdown: 'rmd qmd',
  matlab: 'm',
  ocaml: 'ml mli',
  perl: 'pl pm',
  php: 'php',
  powershell: 'ps1',
  python: 'py pyi pyw',
  r: 'r',
  ruby: 'rb',
  rust: 'rs',
  scala: 'scala sbt',
  swift: 'swift',
  typescript: 'ts tsx cts',
  verilog: 'v sv',
  vhdl: 'vhdl',
  xml: 'vue svelte'
})

/** The types that the usual table of extensions lacks, or gives to a rarer format. */
const TYPES = byWord({
  'audio/x-ape': 'ape',
  'audio/x-dff': 'dff',
  'audio/x-dsf': 'dsf',
  'audio/x-musepack': 'mpc',
  'audio/x-wavpack': 'wv',
  'image/heif': 'hif',
  'image/jpeg': 'jfif',
  'image/x-dcraw': 'cr2 cr3 nef arw orf raf rw2',
  'text/plain': 'readme license licence copying changelog authors rst adoc diff patch'
})

/** Matched against the first bytes, read as Latin-1. The first match applies. */
const SIGNATURES: ReadonlyArray<[pattern: RegExp, type: string]> = [
  [/^\xff\xd8\xff/, 'image/jpeg'],
  [/^\x89PNG/, 'image/png'],
  [/^GIF8[79]a/, 'image/gif'],
  [/^RIFF.{4}WEBP/s, 'image/webp'],
  [/^.{4}ftypavi[fs]/s, 'image/avif'],
  [/^.{4}ftyphe[iv][cx]/s, 'image/heic'],
  [/^(?:\xef\xbb\xbf)?\s*%PDF-\d/, 'application/pdf'],
  [/^.{4}ftypM4[AB]/s, 'audio/mp4'],
  [/^.{4}ftyp(?:iso|mp4|avc|qt|M4V|3g)/s, 'video/mp4'],
  [/^.E\xdf\xa3/s, 'video/x-matroska'],
  [/^(?:G.{187}){3}/s, 'video/mp2t'],
  [/^RIFF.{4}WAVE/s, 'audio/wav'],
  [/^fLaC/, 'audio/flac'],
  [/^OggS/, 'audio/ogg'],
  [/^ID3/, 'audio/mpeg']
]
export const SIGNATURE_BYTES = 1_024
/** A larger file named `.ts` is a television recording, which has this size after a few seconds. */
const MAX_TYPESCRIPT_BYTES = 4 * 1024 * 1024

/** Returns the lower-case extension of a name or path, or the whole name if it has none. */
export function extensionOf(name: string): string {
  return name.slice(Math.max(name.lastIndexOf('.'), name.lastIndexOf('/')) + 1).toLowerCase()
}

export function sourceLanguageOf(name: string): string | undefined {
  return LANGUAGES.get(keyOf(name))
}

/** Corrects the type that the usual table, or a peer, gives to a name. */
export function typeByName({
  name,
  mime,
  size = 0
}: {
  name: string
  mime: string
  size?: number | undefined
}): string {
  if (mime === 'inode/directory') return mime
  if (size > MAX_TYPESCRIPT_BYTES && keyOf(name) === 'ts') return 'video/mp2t'

  const language = sourceLanguageOf(name)
  return language === undefined ? (TYPES.get(keyOf(name)) ?? mime) : `text/x-${language}`
}

/** Recognises the common pictures, sounds and videos, and PDFs. A text may start with the same letters. */
export function typeBySignature(bytes: Uint8Array): string | undefined {
  const start = String.fromCharCode(...bytes.subarray(0, SIGNATURE_BYTES))
  return SIGNATURES.find(([pattern]) => pattern.test(start))?.[1]
}

/**
 * A whole name counts only if it is too long for an extension, so that a program named `go` is not source
 * code.
 */
function keyOf(name: string): string {
  const key = extensionOf(name)
  return name.at(-key.length - 1) === '.' || key.length > 5 ? key : ''
}

function byWord(table: Record<string, string>): Map<string, string> {
  return new Map(
    Object.entries(table).flatMap(([value, words]) => words.split(' ').map(word => [word, value]))
  )
}
