/**
 * Determines the duration and bitrate of an audio file. The tag parser reads only the start of a file, so it
 * lacks both values for Ogg, and extrapolates them from the first frames of MP3 and raw AAC.
 */
import type { IFormat } from 'music-metadata'
import type { AudioProperties } from '../../../wire/tags.ts'

/** The largest page of an Ogg stream, and the fixed part of its header (RFC 3533). */
const OGG_PAGE_BYTES = 65_307
const OGG_HEADER_BYTES = 27
const OPUS_RATE = 48_000
/**
 * Probe positions, as fractions of the audio's length. An MP3 counts as constant bitrate if each position has
 * a run of frames with the bitrate that the parser reported.
 */
const PROBES = [0.2, 0.4, 0.6, 0.8]
const PROBE_BYTES = 12_000
const PROBE_FRAMES = 5

export interface RandomAccessFile {
  size: number
  /** Reads `length` bytes from `start`, or fewer at the end of the file. */
  read(start: number, length: number): Buffer
}

/** Returns the duration and bitrate, unrounded. Either is undefined if it is not known. */
export function readAudioProperties(format: IFormat, file: RandomAccessFile): AudioProperties {
  const { container = '', duration, bitrate } = format
  if (container === 'Ogg') return oggProperties(format, file) ?? { duration, bitrate }
  if (container.startsWith('ADTS')) return {}
  return container === 'MPEG' ? mpegProperties(format, file) : { duration, bitrate }
}

/**
 * Derives the duration and bitrate from the sample count in the last Ogg page. Undefined for chained streams
 * and damaged files.
 */
function oggProperties(
  { codec, sampleRate }: IFormat,
  { size, read }: RandomAccessFile
): AudioProperties | undefined {
  const first = read(0, OGG_HEADER_BYTES + 20)
  const tail = read(Math.max(0, size - 2 * OGG_PAGE_BYTES), 2 * OGG_PAGE_BYTES)
  const last = tail.subarray(Math.max(0, tail.lastIndexOf('OggS\0')))
  if (!isOggPage(first) || !isOggPage(last) || first.readUInt32LE(14) !== last.readUInt32LE(14))
    return undefined
  const isOpus = codec === 'Opus'
  const samples = Number(last.readBigInt64LE(6)) - (isOpus ? first.readUInt16LE(OGG_HEADER_BYTES + 11) : 0)
  const duration = samples / (isOpus ? OPUS_RATE : (sampleRate ?? Number.NaN))
  // The pages before the first sample hold the tags, which may include a large picture.
  let start = 0
  for (
    let page = first;
    isOggPage(page) && page.readBigInt64LE(6) <= 0;
    page = read(start, OGG_HEADER_BYTES)
  ) {
    const segments = read(start + OGG_HEADER_BYTES, page.readUInt8(26))
    start += segments.reduce((sum, bytes) => sum + bytes, OGG_HEADER_BYTES + segments.length)
  }
  return duration > 0 ? { duration, bitrate: (8 * (size - start)) / duration } : undefined
}

function isOggPage(bytes: Buffer): boolean {
  return bytes.length >= OGG_HEADER_BYTES && bytes.toString('latin1', 0, 4) === 'OggS'
}

function mpegProperties(format: IFormat, file: RandomAccessFile): AudioProperties {
  const { codecProfile = '', duration, bitrate, numberOfSamples = 0, sampleRate = 1 } = format
  // Only a header states a quality such as `V4`. The parser infers the profile `VBR` from the first frames.
  if (/^V\d/.test(codecProfile)) return { duration, bitrate }
  const header = file.read(0, 10)
  const tagBytes =
    header.toString('latin1', 0, 3) === 'ID3'
      ? header.subarray(6).reduce((sum, byte) => sum * 128 + byte, 0) + 10
      : 0
  const audioBytes = file.size - tagBytes
  const span = Math.max(0, audioBytes - PROBE_BYTES)
  const windows = PROBES.map(part => file.read(tagBytes + Math.floor(part * span), PROBE_BYTES))
  if (windows.every(bytes => hasConstantFrames(bytes, format))) return { duration, bitrate }
  const isStated = duration !== undefined && duration !== numberOfSamples / sampleRate
  return isStated ? { duration, bitrate: (8 * audioBytes) / duration } : {}
}

/**
 * Whether frame headers follow each other at the distance that the bitrate implies. A frame may have one byte
 * of padding.
 */
function hasConstantFrames(bytes: Buffer, { codec = '', bitrate = 0, sampleRate = 1 }: IFormat): boolean {
  const samples = /^MPEG 2.* Layer 3$/.test(codec) ? 576 : 1_152
  const frameBytes = Math.floor((samples * bitrate) / 8 / sampleRate)
  const isRun = (at: number, frames: number): boolean =>
    frames === 0 ||
    (bytes[at] === 0xff &&
      (bytes[at + 1] ?? 0) >= 0xe0 &&
      isRun(at + frameBytes + (((bytes[at + 2] ?? 0) >> 1) & 1), frames - 1))
  return frameBytes > 0 && bytes.some((_, at) => isRun(at, PROBE_FRAMES))
}
