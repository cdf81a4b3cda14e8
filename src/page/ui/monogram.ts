/**
 * The initials and the hue of a person's avatar. Pure.
 */
const graphemes = new Intl.Segmenter()

/** Returns the first letters of the first and the last word, without the suffix of equal names. */
export function initialsOf(name: string): string {
  const words = name.replace(/~\w+$/, '').match(/[\p{L}\p{N}\p{Emoji_Presentation}][^\s._-]*/gu) ?? ['?']
  const ends = words.length > 1 ? [words[0], words.at(-1)] : words
  return ends
    .map(word =>
      graphemes
        .segment(word ?? '')
        .containing(0)
        ?.segment.toUpperCase()
    )
    .join('')
}

/** Returns a hue in degrees, from the FNV-1a hash of a PeerId. */
export function hueOf(peerId: string): number {
  let hash = 0x811c9dc5
  for (const letter of peerId) hash = Math.imul(hash ^ letter.charCodeAt(0), 0x01000193) >>> 0
  return hash % 360
}
