/**
 * Generates album covers and landscape pictures as SVG. The same seed always gives the same picture.
 */
import { seededRandom } from '../../src/base/random.ts'

/** A background colour, an accent and two darker colours. */
type Palette = readonly [string, string, string, string]

const PALETTES: readonly Palette[] = [
  ['#f6d9a8', '#e8603c', '#2f7f8f', '#14323f'],
  ['#cfe6e4', '#f7f3e3', '#5b9279', '#1f4037'],
  ['#27305c', '#f4c95d', '#6a6fb0', '#11152e'],
  ['#f3c1b0', '#fff4dd', '#b5536a', '#4a2545'],
  ['#a9d3ee', '#fffbe8', '#3f7cac', '#1b3552'],
  ['#f0b24a', '#fdf0d0', '#b8532b', '#43221a'],
  ['#e9e4d8', '#d1495b', '#66798a', '#22282f']
]
const SIZE = 600

export function landscape(seed: number): string {
  return svg(hills(seed))
}

/** The text lies within the middle of the square, which Home crops to 4:3, and above the button that covers its corner. */
export function cover(seed: number, artist: string, title: string): string {
  const motif = [hills, rings, stripes][seed % 3]!
  return svg(`${motif(seed)}
    <rect width="${SIZE}" height="205" fill="${paletteOf(seed)[3]}"/>
    <g fill="#fff" font-family="serif">
      <text x="32" y="137" font-size="48">${title}</text>
      <text x="32" y="179" font-size="24" letter-spacing="3">${artist.toUpperCase()}</text>
    </g>`)
}

function hills(seed: number): string {
  const random = seededRandom(seed)
  const [sky, sun, far, near] = paletteOf(Math.floor(seed * 1.3))
  const ridges = repeat(4, depth => {
    let y = 270 + 75 * depth
    const points = repeat(25, step => {
      y += (random.next() - 0.5) * (70 - 14 * depth)
      return `${step * 25},${y} `
    })
    return `<polygon points="0,${SIZE} ${points} ${SIZE},${SIZE}" fill="${depth < 2 ? far : near}" opacity="${0.45 + 0.18 * depth}"/>`
  })
  return `${background(sky)}<circle cx="${120 + 360 * random.next()}" cy="${120 + 90 * random.next()}" r="${35 + 45 * random.next()}" fill="${sun}"/>${ridges}`
}

function rings(seed: number): string {
  const palette = paletteOf(seed)
  const ring = (i: number): string =>
    `<circle cx="${300 + 12 * i}" cy="${300 - 14 * i}" r="${330 - 50 * i}" fill="${palette[(i + 2) % 4]}"/>`
  return background(palette[0]) + repeat(6, ring)
}

function stripes(seed: number): string {
  const random = seededRandom(seed)
  const palette = paletteOf(seed)
  const stripe = (i: number): string =>
    `<rect x="${36 + 76 * i}" y="${50 + 260 * random.next()}" width="66" height="${SIZE}" rx="33" fill="${palette[1 + (i % 2)]}"/>`
  return background(palette[0]) + repeat(7, stripe)
}

function paletteOf(seed: number): Palette {
  return PALETTES[seed % PALETTES.length]!
}

function background(colour: string): string {
  return `<rect width="${SIZE}" height="${SIZE}" fill="${colour}"/>`
}

function repeat(count: number, shape: (index: number) => string): string {
  return Array.from({ length: count }, (_, index) => shape(index)).join('')
}

function svg(shapes: string): string {
  return `<svg width="${SIZE}" height="${SIZE}">${shapes}</svg>`
}
