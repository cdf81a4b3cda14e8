/**
 * Generates the Map's islands as SVG paths, deterministically. Pure.
 */

/**
 * The number of points in an avatar's outline. An avatar with a radius below `SMALL_RADIUS` px gets fewer.
 */
const AVATAR_POINTS = 72
const SMALL_POINTS = 24
const SMALL_RADIUS = 15
/** The frequency and relative amplitude of each sine wave that distorts an avatar's circle. */
const AVATAR_WAVES = [
  [2, 0.15],
  [3, 0.12],
  [5, 0.07],
  [8, 0.04],
  [13, 0.03],
  [21, 0.018]
] as const

export function svgPathOf(points: readonly (readonly [x: number, y: number])[]): string {
  return `M${points.map(([x, y]) => `${x.toFixed(1)} ${y.toFixed(1)}`).join('L')}`
}

/** Returns the outline of a peer's avatar. The same seed always gives the same shape. */
export function avatarPath(seed: string, radius: number): string {
  const phases = seededPhases(seed)
  const count = radius < SMALL_RADIUS ? SMALL_POINTS : AVATAR_POINTS
  const points = Array.from({ length: count }, (_, i): [number, number] => {
    const angle = (i / count) * 2 * Math.PI
    const bent = AVATAR_WAVES.reduce(
      (sum, [frequency, weight], k) => sum + weight * Math.sin(frequency * angle + (phases[k] as number)),
      1
    )
    return [radius * bent * Math.cos(angle), radius * bent * Math.sin(angle)]
  })
  return `${svgPathOf(points)}Z`
}

/** Returns a phase for each sine wave, derived from the FNV-1a hash of the seed. */
function seededPhases(seed: string): number[] {
  let hash = 0x811c9dc5
  const next = (code: number): number => {
    hash = Math.imul(hash ^ code, 0x01000193) >>> 0
    return hash
  }
  for (const letter of seed) next(letter.charCodeAt(0))
  return AVATAR_WAVES.map((_, i) => (next(i) / 2 ** 32) * 2 * Math.PI)
}
