/**
 * Formats the tags of a hit as one line: `Nina Simone - Sinnerman (Pastel Blues)`. The tags are untrusted
 * input from a peer.
 */
export function formatTags({
  artist,
  album,
  title
}: Partial<Record<'artist' | 'album' | 'title', string | undefined>>): string {
  const track = [artist, title].filter(Boolean).join(' - ')
  return album === undefined ? track : `${track} (${album})`.trimStart()
}

/** Formats duration and bitrate, e.g. `4:07 320 kbit/s`. Empty if neither is known. */
export function formatDurationAndBitrate({
  duration,
  bitrate
}: Partial<Record<'duration' | 'bitrate', number | undefined>>): string {
  const twoDigits = (n: number): string => String(Math.floor(n)).padStart(2, '0')
  const time = (s: number): string =>
    `${s < 3_600 ? Math.floor(s / 60) : `${Math.floor(s / 3_600)}:${twoDigits((s % 3_600) / 60)}`}:${twoDigits(s % 60)}`
  return [duration && time(duration), bitrate && `${Math.round(bitrate / 1_000)} kbit/s`]
    .filter(Boolean)
    .join('  ')
}
