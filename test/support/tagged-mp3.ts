const FRAME_IDS = {
  artist: 'TPE1',
  album: 'TALB',
  title: 'TIT2',
  albumArtist: 'TPE2',
  composer: 'TCOM',
  disc: 'TPOS',
  track: 'TRCK'
}
const SILENCE = Buffer.concat([Buffer.from('fffb9000', 'hex')], 417)

/** A silent MP3 with an ID3v2.4 tag in UTF-8. */
export function taggedMp3(
  tags: { [Field in keyof typeof FRAME_IDS]?: string | undefined } & { cover?: Buffer },
  audioFrames = 5
): Buffer {
  const frames = (Object.keys(FRAME_IDS) as Array<keyof typeof FRAME_IDS>).flatMap(field => {
    const text = Buffer.from(`\x03${tags[field]}`)
    return field in tags ? [Buffer.from(FRAME_IDS[field]), sizeOf(text), Buffer.alloc(2), text] : []
  })
  if (tags.cover) {
    const frame = Buffer.concat([Buffer.from('\0image/png\0\x03\0'), tags.cover])
    frames.push(Buffer.from('APIC'), sizeOf(frame), Buffer.alloc(2), frame)
  }
  const body = Buffer.concat(frames)
  return Buffer.concat([Buffer.from('ID3\x04\0\0'), sizeOf(body), body, ...Array(audioFrames).fill(SILENCE)])
}

function sizeOf({ length }: Buffer): Buffer {
  return Buffer.from([21, 14, 7, 0].map(shift => (length >> shift) & 0x7f))
}
