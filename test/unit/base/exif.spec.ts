import assert from 'node:assert/strict'
import { readExif } from '../../../src/base/exif.ts'
import { cameraJpeg, jpeg, landscape } from '../../support/camera-jpeg.ts'

describe('readExif', () => {
  const paint = landscape(1)
  const thumbnail = jpeg(160, 120, paint)
  const dated = { taken: '2024:07:31 18:05:00', zone: '+02:00' }

  it('reads the date, the orientation and the thumbnail in both byte orders', () => {
    for (const isLittleEndian of [true, false])
      assert.deepEqual(readExif(cameraJpeg(paint, { ...dated, orientation: 6, isLittleEndian })), {
        taken: Date.UTC(2024, 6, 31, 16, 5),
        orientation: 6,
        size: { width: 640, height: 480 },
        thumbnail: { bytes: thumbnail, width: 160, height: 120 }
      })
  })

  it('treats a date without a time zone as local time, and ignores invalid values', () => {
    const { taken } = dated
    assert.equal(readExif(cameraJpeg(paint, { taken }))?.taken, new Date(2024, 6, 31, 18, 5).getTime())
    for (const taken of ['0000:00:00 00:00:00', '2024:13:01 00:00:00']) {
      const exif = readExif(cameraJpeg(paint, { taken, orientation: 9 }))
      assert.deepEqual([exif?.taken, exif?.orientation], [undefined, 1])
    }
  })

  it('reads the date from a HEIC file, and returns undefined for an unrecognised file or a file without EXIF data', () => {
    const heic = Buffer.concat([Buffer.from('\0\0\0\x18ftypheicExif\0\0..'), cameraJpeg(paint, dated)])
    assert.equal(readExif(heic)?.taken, Date.UTC(2024, 6, 31, 16, 5))
    for (const other of [Buffer.alloc(0), heic.subarray(8), thumbnail])
      assert.equal(readExif(other), undefined)
  })

  it('refuses a thumbnail that is truncated, is not a JPEG, or claims a huge or tiny size', () => {
    const huge = Buffer.from(thumbnail)
    huge.writeUInt32BE(0xffff_ffff, huge.indexOf('ffc0', 0, 'hex') + 5)
    for (const bad of [
      thumbnail.subarray(0, -40),
      Buffer.from('no picture'),
      huge,
      jpeg(8, 8, paint),
      null
    ]) {
      const exif = readExif(cameraJpeg(paint, { ...dated, thumbnail: bad }))
      assert.deepEqual([exif?.thumbnail, typeof exif?.taken], [undefined, 'number'])
    }
  })

  it('does not throw on a file that is truncated or corrupted at any offset', () => {
    const photo = cameraJpeg(paint, dated)
    for (let at = 0; at < 400; at++) {
      assert.equal(readExif(photo.subarray(0, at))?.thumbnail, undefined)
      for (const byte of [0, 8, 0xff]) readExif(Buffer.from(photo.subarray(0, 2_000)).fill(byte, at, at + 1))
    }
  })
})
