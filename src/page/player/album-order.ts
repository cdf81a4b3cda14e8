/**
 * The order in which the tracks of one folder are played. Pure.
 */
type Numbered = Partial<Record<'disc' | 'track', number | undefined>>

/** By disc and track number if those give each track a place of its own; otherwise as given. */
export function inAlbumOrder<Track extends Numbered>(tracks: Track[]): Track[] {
  const hasDiscs = tracks.some(({ disc }) => disc)
  const places = new Set(
    tracks.flatMap(({ disc, track }) => (track && (disc || !hasDiscs) ? `${disc} ${track}` : []))
  )
  if (places.size < tracks.length) return tracks
  return tracks.toSorted((a, b) => (a.disc ?? 0) - (b.disc ?? 0) || (a.track ?? 0) - (b.track ?? 0))
}
