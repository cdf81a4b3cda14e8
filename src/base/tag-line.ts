/** The tags of a hit in one line: `Nina Simone - Sinnerman (Pastel Blues)`. A peer has written them. */
export function tagLine({
  artist,
  album,
  title
}: Partial<Record<'artist' | 'album' | 'title', string | undefined>>): string {
  const track = [artist, title].filter(Boolean).join(' - ')
  return album === undefined ? track : `${track} (${album})`.trimStart()
}
