/**
 * The coast and the islands: paths from sines, the same for the same seed. Pure.
 */

/** Wavelength and height of what bends a coast, px. The last ones are its rocks. */
const COAST = [
  [940, 34],
  [430, 24],
  [185, 13],
  [83, 6],
  [37, 3.2],
  [16, 1.8]
] as const
/** Px between two points of a coast. */
const STEP = 5
/** A coast goes on behind both ends, so that no end of its water is seen, px. */
const BEYOND = 130
/** Of an island, and of one that is too small to show them all, px. */
const ISLAND_POINTS = 72
const SMALL_POINTS = 24
const SMALL_RADIUS = 15
/** How often and how far a sine bends a circle. */
const ISLAND = [
  [2, 0.15],
  [3, 0.12],
  [5, 0.07],
  [8, 0.04],
  [13, 0.03],
  [21, 0.018]
] as const

/** How far the coast is from its middle line, px, `at` px along it. */
export function borderOffsetAt(at: number): number {
  return COAST.reduce(
    (sum, [length, height], i) => sum + height * Math.sin((at / length) * 2 * Math.PI + i * 1.7),
    0
  )
}

/**
 * Points along a coast that lies between two ends.
 *
 * @param from, to - where its middle line is at both ends, px
 * @param wild - how far it leaves that line, of the usual
 */
export function borderPoints(
  length: number,
  from: number,
  to: number,
  wild = 1
): [along: number, across: number][] {
  const count = Math.ceil((length + 2 * BEYOND) / STEP)
  return Array.from({ length: count + 1 }, (_, i) => {
    const along = i * STEP - BEYOND
    const part = Math.max(0, Math.min(1, along / length))
    return [along, from + (to - from) * part ** 3 + wild * borderOffsetAt(along)]
  })
}

export function pathOf(points: readonly (readonly [x: number, y: number])[]): string {
  return `M${points.map(([x, y]) => `${x.toFixed(1)} ${y.toFixed(1)}`).join('L')}`
}

/** The mark of a peer: everywhere the same shape. */
export function avatarPath(seed: string, radius: number): string {
  const turns = seededTurns(seed)
  const count = radius < SMALL_RADIUS ? SMALL_POINTS : ISLAND_POINTS
  const points = Array.from({ length: count }, (_, i): [number, number] => {
    const angle = (i / count) * 2 * Math.PI
    const bent = ISLAND.reduce(
      (sum, [times, far], k) => sum + far * Math.sin(times * angle + (turns[k] as number)),
      1
    )
    return [radius * bent * Math.cos(angle), radius * bent * Math.sin(angle)]
  })
  return `${pathOf(points)}Z`
}

/** One angle for each sine, from FNV-1a over the text. */
function seededTurns(seed: string): number[] {
  let hash = 0x811c9dc5
  const next = (code: number): number => {
    hash = Math.imul(hash ^ code, 0x01000193) >>> 0
    return hash
  }
  for (const letter of seed) next(letter.charCodeAt(0))
  return ISLAND.map((_, i) => (next(i) / 2 ** 32) * 2 * Math.PI)
}

/**
 * Cells of a strip as one path for each state.
 *
 * @param pieces - a letter for each cell: `0` missing, `1` arriving, `2` checked
 */
export function stripPaths(pieces: string): { missing: string; arriving: string; checked: string } {
  const cells = (state: string): string =>
    [...pieces].map((piece, i) => (piece === state ? `M${i * 10} 0h9v10h-9z` : '')).join('')
  return { missing: cells('0'), arriving: cells('1'), checked: cells('2') }
}

/** Where nobody says which pieces are there: as if they came in order. */
export function sequentialPieces(part: number, isMoving: boolean, cells = 60): string {
  const done = Math.min(cells, Math.floor(part * cells))
  const arriving = isMoving && done < cells ? 1 : 0
  return '2'.repeat(done) + '1'.repeat(arriving) + '0'.repeat(cells - done - arriving)
}
