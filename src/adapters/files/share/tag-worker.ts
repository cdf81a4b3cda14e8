/**
 * Worker thread: parses the tags of music files, reading a bounded part of each.
 */
import { closeSync, fstatSync } from 'node:fs'
import type { IAudioMetadata } from 'music-metadata'
import type { MusicFile } from '../../../node/files/share/tags/ports.ts'
import { MAX_TAG_BYTES } from '../../../wire/limits.ts'
import { ARTIST_SEPARATOR, audioPropertiesOf, type MusicMetadata } from '../../../wire/tags.ts'
import { serveRequests } from '../../os/request-thread.ts'
import { type RandomAccessFile, readAudioProperties } from './audio-properties.ts'
import { isUnchanged, openToRead, readFully } from './file-metadata.ts'
import type { TagResponse } from './tag-thread.ts'

// With a static import, esbuild omits the call that initialises this package in the bundle.
const { parseBlob } = await import('music-metadata')

/** The read budget per file. It is large because most formats store the cover picture among the tags. */
const MAX_READ_BYTES = 16 * 1024 * 1024
/**
 * Each read counts as at least this many bytes towards `MAX_READ_BYTES`, which bounds the number of reads per
 * file.
 */
const MIN_READ_BYTES = 512

serveRequests(async (files: MusicFile[]) => {
  const responses: TagResponse[] = []
  for (const file of files) responses.push(await readTags(file))
  return responses
})

async function readTags(music: MusicFile): Promise<TagResponse> {
  let fd: number | undefined
  try {
    fd = openToRead(music.file.absolute)
    const response = await parse(fd, music)
    return isUnchanged(music.file, fstatSync(fd, { bigint: true })) ? response : { tags: undefined }
  } catch (error) {
    return { tags: undefined, problem: String(error) }
  } finally {
    if (fd !== undefined) closeSync(fd)
  }
}

/** Parses the tags of an open file. @throws only disk errors */
async function parse(fd: number, { file, mime }: MusicFile): Promise<TagResponse> {
  let left = MAX_READ_BYTES
  const read = (start: number, length: number): Buffer<ArrayBuffer> => {
    const bytes = Math.max(0, Math.min(length, file.size - start))
    left -= Math.max(bytes, MIN_READ_BYTES)
    if (left < 0) throw new Error('the tags are too large')
    const buffer = Buffer.alloc(bytes)
    readFully(fd, buffer, start)
    return buffer
  }
  const slice = (start: number, end: number): Pick<Blob, 'arrayBuffer'> => {
    const { buffer } = read(start, end - start)
    return { arrayBuffer: async () => buffer }
  }
  let problem = ''
  // Detects the format from the content first, and from the extension's media type only if that fails.
  for (const type of ['', mime]) {
    try {
      const parsed = await parseBlob({ size: file.size, type, slice } as Blob, { skipCovers: true })
      return { tags: tagsOf(parsed, { size: file.size, read }) }
    } catch (error) {
      if ((error as NodeJS.ErrnoException).syscall !== undefined) throw error
      problem = String(error)
    }
  }
  return { tags: {}, problem }
}

function tagsOf({ common, native, format }: IAudioMetadata, file: RandomAccessFile): MusicMetadata {
  // The parser splits names in ID3v2.2 and ID3v2.3 at slashes, even AC/DC.
  const frames = native['ID3v2.3'] ?? native['ID3v2.2'] ?? []
  const namesIn = (ids: string[], parsed: readonly string[] = []): readonly string[] => {
    const parts = frames.filter(({ id }) => ids.includes(id)).map(({ value }) => value)
    return parts.length > 0 ? [parts.join('/')] : parsed
  }
  // Without an ARTIST tag, the parser sets `artist` to the joined names of the ARTISTS tag. A real ARTIST tag
  // may instead name the band whose members ARTISTS lists.
  const { artist: credited = '', artists = [] } = common
  const names = [
    ...namesIn(
      ['TPE1', 'TP1'],
      artists.some(name => credited.includes(name)) ? artists : [credited, ...artists]
    ),
    ...namesIn(['TPE2', 'TP2'], common.albumArtists ?? [common.albumArtist ?? '']),
    ...namesIn(['TCOM', 'TCM'], common.composers)
  ].map(name => oneLine(String(name)))
  const distinct = Map.groupBy(names.filter(Boolean), name => name.toLowerCase()).values()
  const artist = Array.from(distinct, ([name]) => name).join(ARTIST_SEPARATOR)
  const texts = Object.entries({ artist, album: common.album, title: common.title })
  const { duration, bitrate } = readAudioProperties(format, file)
  return {
    ...Object.fromEntries(
      texts.map(([field, text]) => [field, oneLine(String(text ?? ''))]).filter(([, text]) => text !== '')
    ),
    ...audioPropertiesOf({
      duration: asUint32(duration),
      bitrate: asUint32(bitrate),
      disc: asUint32(common.discNumber),
      track: asUint32(common.trackNumber)
    })
  }
}

/** Rounds a value, and returns 0 if it is out of range, because a damaged header may contain any number. */
function asUint32(value = 0): number {
  return value > 0 && value < 2 ** 31 ? Math.max(1, Math.round(value)) : 0
}

/** Normalises a tag to one line, and truncates it to the wire limit with an ellipsis. */
function oneLine(tag: string): string {
  const text = tag
    .slice(0, 8 * MAX_TAG_BYTES)
    .toWellFormed()
    .normalize()
    .replace(/[\p{Cc}\s]+/gu, ' ')
    .trim()
  if (Buffer.byteLength(text) <= MAX_TAG_BYTES) return text
  const { read } = new TextEncoder().encodeInto(text, new Uint8Array(MAX_TAG_BYTES - Buffer.byteLength('…')))
  return `${text.slice(0, read)}…`
}
