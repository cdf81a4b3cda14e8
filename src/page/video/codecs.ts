/**
 * Finds out why a file does not play. Browsers skip a track that they cannot decode, and report nothing.
 */
import { type PreviewedFile, readPreview } from '../files/previewed-file.ts'
import { viewerStrings } from '../files/viewer-words.ts'

export interface Undecodable {
  part: 'picture' | 'sound' | 'format'
  name?: string
}

/** The codecs and containers that some browsers lack. An MP4 sample entry has six zeros after its code. */
const CODECS: ReadonlyArray<[part: Undecodable['part'], name: string, pattern: RegExp, type: string]> = [
  ['picture', 'HEVC', /V_MPEGH|(?:hvc1|hev1)\0{6}/, 'video/mp4; codecs="hvc1.1.6.L93.B0"'],
  ['picture', 'MPEG-4 Part 2', /V_MPEG4\/ISO\/ASP|mp4v\0{6}/, 'video/mp4; codecs="mp4v.20.8"'],
  ['picture', 'MPEG-2', /V_MPEG2/, 'video/mpeg'],
  ['picture', 'ProRes', /V_PRORES|apc[hnso]\0{6}/, 'video/quicktime; codecs="apcn"'],
  ['sound', 'Dolby Digital', /A_E?AC3|[ae]c-3\0{6}/, 'audio/mp4; codecs="ac-3"'],
  ['sound', 'DTS', /A_DTS/, 'audio/mp4; codecs="dtsc"'],
  ['sound', 'Apple Lossless', /A_ALAC|alac\0{6}/, 'audio/mp4; codecs="alac"'],
  ['sound', 'AIFF', /^FORM.{4}AIF/s, 'audio/aiff'],
  ['sound', "Monkey's Audio", /^MAC /, 'audio/x-ape'],
  ['sound', 'WavPack', /^wvpk/, 'audio/x-wavpack'],
  ['sound', 'Musepack', /^MP(?:CK|\+)/, 'audio/x-musepack'],
  ['sound', 'DSD', /^(?:DSD |FRM8)/, 'audio/x-dsf'],
  ['format', 'Windows Media', /^0&\xb2u/, 'video/x-ms-asf'],
  ['format', 'AVI', /^RIFF.{4}AVI /s, 'video/x-msvideo'],
  ['format', 'MPEG-TS', /^(?:G.{187}){3}/s, 'video/mp2t']
]

export interface Tracks {
  undecodable: Undecodable[]
  /** Each is undefined unless the file's complete list of tracks was found. */
  hasPicture?: boolean
  hasSound?: boolean
}

export async function inspectTracks(
  file: Pick<PreviewedFile, 'target' | 'size'>,
  signal: AbortSignal
): Promise<Tracks> {
  const decoder = new TextDecoder('windows-1252')
  const start = await readPreview(file, signal)
  const isMp4 = decoder.decode(start.subarray(4, 8)) === 'ftyp'
  // An MP4 file may list its tracks after their data.
  const bytes =
    isMp4 && !decoder.decode(start).includes('moov') ? await readPreview(file, signal, 'end') : start
  const text = decoder.decode(bytes)

  const player = document.createElement('video')
  const undecodable = CODECS.flatMap(([part, name, pattern, type]) =>
    pattern.test(text) && player.canPlayType(type) === '' ? { part, name } : []
  )
  // Matroska's codec ids follow the byte 0x86, which is a dagger in this encoding.
  if (/^.E\xdf\xa3/s.test(text))
    return { undecodable, hasPicture: /†.V_[A-Z]{2}/s.test(text), hasSound: /†.A_[A-Z]{2}/s.test(text) }

  const listAt = text.indexOf('moov') - 4
  const hasList =
    isMp4 && listAt >= 0 && listAt + new DataView(bytes.buffer).getUint32(listAt) <= bytes.length
  return {
    undecodable,
    ...(hasList && { hasPicture: /hdlr.{8}vide/s.test(text), hasSound: /hdlr.{8}soun/s.test(text) })
  }
}

export function undecodableText({ part, name }: Undecodable): string {
  return `${viewerStrings.value.cannotDecode[part]}${name === undefined ? '' : ` (${name})`}.`
}
