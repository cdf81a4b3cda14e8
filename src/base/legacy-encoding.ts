/**
 * Detects the encoding of a text that is not in Unicode. Pure.
 */
import { analyse } from 'chardet'
import { tryOrUndefined } from './try-or-undefined.ts'

const WESTERN = 'windows-1252'
const SAMPLE_BYTES = 32_768
/** The library gives this confidence to any bytes that are merely valid in a multi-byte encoding. */
const GUESS_CONFIDENCE = 10
/**
 * Characters that are outside Spanish, or that never follow each other in it. A few words are too short for
 * the library.
 */
const NOT_SPANISH = /[^\p{ASCII}áéíóúüñÁÉÍÓÚÜÑ¿¡€ºª°«»“”‘’–—…·\xa0]|[áéíóúüñÁÉÍÓÚÜÑ]{3}|\p{L}[¿¡]\p{L}/u
/** A byte that an encoding leaves unused decodes as a control character. */
const UNASSIGNED = /[\x80-\x9f]/

export function legacyEncodingOf(bytes: Uint8Array): string {
  const sample = linesOutsideAscii(bytes)
  const western = new TextDecoder(WESTERN).decode(sample)
  if (!NOT_SPANISH.test(western)) return WESTERN

  const mayBeWestern = !UNASSIGNED.test(western)
  for (const { name, confidence, lang } of analyse(sample)) {
    if (confidence <= GUESS_CONFIDENCE && mayBeWestern) break
    // The library recognises Windows-1250 only by certain bytes. In Polish, 0xb9 is its `ą` rather than the
    // `š` of ISO 8859-2.
    if (lang === 'pl' && sample.includes(0xb9)) return 'windows-1250'

    // Browsers lack some of the library's encodings.
    const decoder = name.startsWith('UTF')
      ? undefined
      : tryOrUndefined(RangeError, () => new TextDecoder(name))
    if (decoder === undefined || UNASSIGNED.test(decoder.decode(sample))) continue

    // Of the weak guesses, only Central European is likely: it assigns letters to bytes that Western leaves
    // unused.
    if (confidence > GUESS_CONFIDENCE || decoder.encoding === 'windows-1250') return decoder.encoding
  }
  return WESTERN
}

/** Leaves out code, numbers and the times of subtitles, which would outweigh the words. */
function linesOutsideAscii(bytes: Uint8Array): Uint8Array {
  const sample: number[] = []
  for (let start = 0; start < bytes.length && sample.length < SAMPLE_BYTES; ) {
    const end = bytes.indexOf(0x0a, start) + 1 || bytes.length
    const line = bytes.subarray(start, end)
    if (line.some(byte => byte > 0x7f)) sample.push(...line.subarray(0, SAMPLE_BYTES))
    start = end
  }
  return Uint8Array.from(sample)
}
