/**
 * Converts untrusted names into file names that are valid on all common systems.
 */
import { MAX_NAME_BYTES } from '../wire/limits.ts'

/** The fallback for a name that is empty after sanitising. */
const FALLBACK_NAME = 'unnamed'
/** The longest extension that is preserved when a name is truncated, in characters including the dot. */
const MAX_EXTENSION_CHARS = 16

/**
 * Characters that Windows forbids (`/` is forbidden everywhere), control characters, line separators, and
 * invisible characters: bidirectional marks, zero-width spaces and blank letters.
 */
const FORBIDDEN =
  /[<>:"\/\\\|?*\p{Cc}\p{Cs}\p{Zl}\p{Zp}\ufff9-\ufffb[\p{Default_Ignorable_Code_Point}--[\u200c\u200d\ufe0e\ufe0f]]]/gv
/**
 * Joiners and variation selectors in positions where they have no visible effect. Persian, Indic scripts and
 * emoji need them after their own characters, and keycaps such as 1\ufe0f\u20e3 after a digit.
 */
const REDUNDANT_JOINERS =
  /(?<![\p{Extended_Pictographic}\p{Emoji_Modifier}\p{M}[\p{L}--[\p{Script=Latin}\p{Script=Greek}\p{Script=Cyrillic}]]])(?!\ufe0f\u20e3)[\u200c\u200d\ufe0e\ufe0f]+/gv
/**
 * Windows device names, with any extension, and a leading dash, which a command such as `rm *` would treat as
 * an option.
 */
const RESERVED = /^(?:-|(?:con|prn|aux|nul|com[0-9¹²³]|lpt[0-9¹²³]|conin\$|conout\$|clock\$)(?= *(?:\.|$)))/i

/**
 * Returns a file name, without folders, that is valid on Windows, macOS and Linux, has at most 255 bytes of
 * UTF-8 with its extension preserved, and cannot disguise its type. Valid names are only normalised to NFC.
 * https://learn.microsoft.com/windows/win32/fileio/naming-a-file
 *
 * @param maxBytes - a smaller maximum length, for callers that append a suffix
 */
export function safeName(name: string, maxBytes = MAX_NAME_BYTES): string {
  const clean = name.normalize('NFC').replace(FORBIDDEN, '_').replace(REDUNDANT_JOINERS, '_')
  const unreserved = trimEnds(clean).replace(RESERVED, '_$&')
  const truncated = trimEnds(shorten(unreserved, maxBytes))
  return truncated === '' ? FALLBACK_NAME : truncated
}

/** Converts `name.ext` to `name (2).ext`, truncating the stem to fit MAX_NAME_BYTES. */
export function numberedName(name: string, number: number): string {
  const [stem, extension] = splitName(name)
  const suffix = ` (${number})`
  return `${truncateBytes(stem, MAX_NAME_BYTES - Buffer.byteLength(suffix + extension)).trimEnd()}${suffix}${extension}`
}

/**
 * Splits a name into its stem and its extension, including the dot. A leading dot does not start an
 * extension; `.tar.gz` and the like count as one.
 */
export function splitName(name: string): [stem: string, extension: string] {
  const match = /^(.+?)((?:\.tar)?\.[^. ]+)$/.exec(name)
  if (match == null || (match[2] as string).length > MAX_EXTENSION_CHARS) return [name, '']
  return [match[1] as string, match[2] as string]
}

/**
 * Trims whitespace and trailing dots. Windows silently drops trailing dots and spaces, so two names could
 * refer to one file.
 */
function trimEnds(name: string): string {
  return name.replace(/^\s+/u, '').replace(/[\s.]+$/u, '')
}

function shorten(name: string, maxBytes: number): string {
  if (Buffer.byteLength(name) <= maxBytes) return name
  const [stem, extension] = splitName(name)
  return truncateBytes(stem, maxBytes - Buffer.byteLength(extension)) + extension
}

/** Truncates text to `maxBytes` of UTF-8 at a code point boundary. */
function truncateBytes(text: string, maxBytes: number): string {
  let bytes = 0
  let out = ''
  for (const character of text) {
    bytes += Buffer.byteLength(character)
    if (bytes > maxBytes) break
    out += character
  }
  return out
}
