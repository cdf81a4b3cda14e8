/**
 * The order in which the tracks of one folder are played. Pure.
 */
type Numbered = Partial<Record<'disc' | 'track', number | undefined>>

/**
 * Sorts the tracks by disc and track number if every track has a unique position; otherwise keeps the given
 * order.
 */
export function inAlbumOrder<Track extends Numbered>(tracks: Track[]): Track[] {
  const hasDiscs = tracks.some(({ disc }) => disc)
  const positions = new Set(
    tracks.flatMap(({ disc, track }) => (track && (disc || !hasDiscs) ? `${disc} ${track}` : []))
  )
  if (positions.size < tracks.length) return tracks
  return tracks.toSorted((a, b) => (a.disc ?? 0) - (b.disc ?? 0) || (a.track ?? 0) - (b.track ?? 0))
}
