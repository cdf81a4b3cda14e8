/**
 * JPEG files as a camera writes them: with a date, an orientation and an embedded thumbnail.
 */
import { randomBytes } from 'node:crypto'

/** Returns Y, Cb and Cr at a position. `x` and `y` range from 0 to 1. */
export type Paint = (x: number, y: number) => readonly [number, number, number]

export interface CameraOptions {
  /** The capture time, e.g. `2024:07:31 18:05:00`. */
  taken?: string
  zone?: string
  orientation?: number
  /** The embedded thumbnail, or null to omit it. */
  thumbnail?: Buffer | null
  /** The approximate file size, reached by padding with incompressible comment segments. */
  bytes?: number
  isLittleEndian?: boolean
}

/** Paints sky above ground, in colours that differ for each seed. */
export function landscape(seed: number): Paint {
  return (x, y) =>
    y < 0.55 + 0.1 * Math.sin(6 * x + seed)
      ? [170 + 60 * y, 150 + 20 * Math.sin(seed), 110]
      : [80, 105, 118 + 25 * Math.sin(2 * seed)]
}

/** A baseline JPEG in which each block of 8 × 8 pixels has one colour. */
export function jpeg(width: number, height: number, paint: Paint): Buffer {
  const [columns, rows] = [Math.ceil(width / 8), Math.ceil(height / 8)]
  const previous = [0, 0, 0]
  let bits = ''
  for (let block = 0; block < columns * rows; block++)
    paint((block % columns) / columns, Math.floor(block / columns) / rows).forEach((value, component) => {
      const level = Math.round(value) - 128
      const difference = level - (previous[component] as number)
      previous[component] = level
      const length = 32 - Math.clz32(Math.abs(difference))
      const coded = (difference < 0 ? difference + 2 ** length - 1 : difference).toString(2)
      // The length of the difference, the difference, and the end of the block.
      bits += `${length.toString(2).padStart(4, '0')}${length === 0 ? '' : coded.padStart(length, '0')}0`
    })
  const scan = (bits.match(/.{1,8}/g) ?? [])
    .map(byte => Number.parseInt(byte.padEnd(8, '1'), 2))
    .flatMap(byte => (byte === 0xff ? [byte, 0] : byte))
  const zeros = (count: number): number[] => Array(count).fill(0)
  return Buffer.concat([
    Buffer.from([0xff, 0xd8]),
    segment(0xdb, [0, ...Array(64).fill(8)]),
    segment(0xc0, [8, height >> 8, height, width >> 8, width, 3, 1, 0x11, 0, 2, 0x11, 0, 3, 0x11, 0]),
    segment(0xc4, [0, 0, 0, 0, 12, ...zeros(12), ...zeros(12).keys(), 0x10, 1, ...zeros(15), 0]),
    segment(0xda, [3, 1, 0, 2, 0, 3, 0, 0, 63, 0]),
    Buffer.from([...scan, 0xff, 0xd9])
  ])
}

export function cameraJpeg(paint: Paint, options: CameraOptions = {}): Buffer<ArrayBuffer> {
  const image = jpeg(640, 480, paint)
  const filler = Array.from({ length: Math.floor((options.bytes ?? 0) / 50_000) }, () =>
    segment(0xfe, randomBytes(49_996))
  )
  const exif = Buffer.concat([
    Buffer.from('Exif\0\0'),
    tiff({ thumbnail: jpeg(160, 120, paint), ...options })
  ])
  return Buffer.concat([image.subarray(0, 2), segment(0xe1, exif), ...filler, image.subarray(2)])
}

function segment(marker: number, data: ArrayLike<number>): Buffer {
  const length = data.length + 2
  return Buffer.concat([Buffer.from([0xff, marker, length >> 8, length]), Uint8Array.from(data)])
}

function tiff({ taken = '', zone = '', orientation = 1, thumbnail, isLittleEndian }: CameraOptions): Buffer {
  const at = { main: 8, details: 50, small: 110, taken: 150, zone: 170, thumbnail: 180 }
  const bytes = Buffer.alloc(at.thumbnail)
  const write = (value: number, offset: number, length: number): number =>
    bytes[isLittleEndian ? 'writeUIntLE' : 'writeUIntBE'](value, offset, length)
  type Entry = [tag: number, type: number, count: number, value: number]
  const directory = (start: number, next: number, ...entries: Entry[]): void => {
    let offset = write(entries.length, start, 2)
    for (const [tag, type, count, value] of entries) {
      write(value, write(count, write(type, write(tag, offset, 2), 2), 4), type === 3 ? 2 : 4)
      offset += 12
    }
    write(next, offset, 4)
  }
  write(at.main, write(42, bytes.write(isLittleEndian ? 'II' : 'MM'), 2), 4)
  directory(at.main, thumbnail ? at.small : 0, [0x0112, 3, 1, orientation], [0x8769, 4, 1, at.details])
  directory(
    at.details,
    0,
    [0x9003, 2, 20, at.taken],
    [0x9011, 2, 7, at.zone],
    [0xa002, 4, 1, 640],
    [0xa003, 3, 1, 480]
  )
  directory(at.small, 0, [0x0201, 4, 1, at.thumbnail], [0x0202, 4, 1, thumbnail?.length ?? 0])
  bytes.write(taken, at.taken)
  bytes.write(zone, at.zone)
  return Buffer.concat([bytes, thumbnail ?? Buffer.alloc(0)])
}
