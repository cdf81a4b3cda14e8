/**
 * The program's icon, a PNG of 256 by 256 pixels, in the containers that Windows and macOS need.
 */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { PROGRAM_PATH } from '../invocation.ts'

export const ICON_PATH = join(PROGRAM_PATH, '..', 'icon.png')

/** Builds an ICO file: an ICONDIR with one entry. A width and height of 0 mean 256. */
export function windowsIcon(png: Buffer = readFileSync(ICON_PATH)): Buffer {
  const header = Buffer.from([0, 0, 1, 0, 1, 0, 0, 0, 0, 0, 1, 0, 32, 0, ...Array(8).fill(0)])
  header.writeUInt32LE(png.length, 14)
  header.writeUInt32LE(header.length, 18)
  return Buffer.concat([header, png])
}

/** Builds an ICNS file. Each element consists of a type, a length that includes the header, and data. */
export function macIcon(png: Buffer = readFileSync(ICON_PATH)): Buffer {
  const element = (type: string, data: Buffer): Buffer => {
    const header = Buffer.alloc(8, type)
    header.writeUInt32BE(header.length + data.length, 4)
    return Buffer.concat([header, data])
  }
  return element('icns', element('ic08', png))
}
