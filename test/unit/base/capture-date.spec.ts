import assert from 'node:assert/strict'
import { readCaptureDate } from '../../../src/base/capture-date.ts'

const hex = (digits: string): Buffer => Buffer.from(digits.replaceAll(' ', ''), 'hex')
const u32 = (n: number): Buffer => hex(n.toString(16).padStart(8, '0'))
const joined = (...parts: Array<Buffer | string>): Buffer =>
  Buffer.concat(parts.map(part => Buffer.from(part)))
const box = (...parts: Array<Buffer | string>): Buffer => joined(u32(joined(...parts).length + 4), ...parts)

function dateOf(file: Buffer): Promise<number | undefined> {
  return readCaptureDate(async (at, length) => {
    assert.ok(at >= 0 && at < file.length && length <= 128 * 1024)
    return file.subarray(at, at + length)
  }, file.length)
}

describe('readCaptureDate', () => {
  const date = new Date(2022, 5, 15, 12).getTime()
  const onlyDateTime = joined(
    hex('4d4d002a 00000008 0001 0132 0002 00000014 0000001a 00000000'),
    '2022:06:15 12:00:00\0'
  )
  const heif = (pixels: number): Buffer => {
    const start = joined(box('ftyp', 'heic'), box('mdat', Buffer.alloc(pixels), u32(0), onlyDateTime))
    const locations = box(
      'iloc',
      hex('01000000 4400 0002 0001 0000 0000 0001'),
      u32(20),
      u32(pixels),
      hex('0002 0000 0000 0001'),
      u32(20 + pixels),
      u32(50)
    )
    const items = box('iinf', hex('00000000 0001'), box('infe', hex('02000000 0002 0000'), 'Exif\0'))
    return joined(start, box('meta', u32(0), items, locations))
  }
  const movie = (seconds: number, ...more: Buffer[]): Buffer =>
    joined(
      box('ftyp', 'qt  '),
      u32(1),
      'mdat',
      u32(0),
      u32(16),
      box('moov', box('mvhd', u32(0), u32(seconds)), ...more)
    )
  const apple = box(
    'meta',
    box('keys', u32(0), u32(2), box('mdta', 'make'), box('mdta', 'com.apple.quicktime.creationdate')),
    box(
      'ilst',
      ...['Apple', '2021-03-04T10:00:00+0200'].map((value, i) =>
        box(u32(i + 1), box('data', u32(1), u32(0), value))
      )
    )
  )

  it('reads the date of a HEIF, JPEG or PNG picture whose only EXIF date tag is DateTime', async () => {
    const jpeg = joined(hex('ffd8 ffe1 0036'), 'Exif\0\0', onlyDateTime, Buffer.alloc(20_000))
    const png = joined(
      hex('89504e47 0d0a1a0a'),
      u32(13),
      'IHDR',
      Buffer.alloc(17),
      u32(46),
      'eXIf',
      onlyDateTime
    )
    for (const file of [heif(0), heif(800_000), jpeg, png]) assert.equal(await dateOf(file), date)
  })

  it("reads a video's date from its Apple creation date tag, and falls back to the movie header", async () => {
    const seconds = (date - Date.UTC(1904, 0)) / 1_000
    assert.equal(await dateOf(movie(seconds)), date)
    assert.equal(await dateOf(movie(seconds, apple)), Date.UTC(2021, 2, 4, 8))
    assert.equal(await dateOf(movie(0)), undefined)
  })

  it('never reads out of bounds in a file that is truncated or corrupted at any offset', async () => {
    for (const file of [heif(0), movie(1, apple)])
      for (let at = 0; at < file.length; at++)
        for (const bad of [
          file.subarray(0, at),
          ...[0, 1, 0xff].map(byte => Buffer.from(file).fill(byte, at, at + 1))
        ])
          assert.ok(Number.isFinite(new Date((await dateOf(bad)) ?? 0).getTime()))
  })
})
