/**
 * Computes the rate graph as two areas: downloads above the baseline, uploads below it. Pure.
 */
export interface RateSample {
  at: number
  /** The download rate, in bytes/s. */
  down: number
  up: number
}

export interface GraphPaths {
  down: string
  up: string
  /** The y coordinate of the baseline between the two areas. */
  middle: number
}

/** The fraction of the height used for downloads. */
const DOWNLOAD_FRACTION = 0.68
/** The minimum full-scale rate, in bytes/s, so that low rates do not fill the graph. */
const MIN_SCALE = 50_000
/** How far the areas extend past the right edge, so that their outline is not drawn there. */
const OVERHANG = 9

export function graphPaths(
  samples: readonly RateSample[],
  { width, height, now, spanMs }: { width: number; height: number; now: number; spanMs: number }
): GraphPaths {
  const middle = height * DOWNLOAD_FRACTION
  const highest = Math.max(MIN_SCALE, ...samples.flatMap(({ down, up }) => [down, up]))
  const xOf = (at: number): number => Math.max(0, width * (1 - (now - at) / spanMs))
  const area = (of: 'down' | 'up', extent: number): string => {
    const points = samples.map(sample => {
      const y = middle + Math.min(1, sample[of] / highest) * extent
      return `${xOf(sample.at).toFixed(1)} ${y.toFixed(1)}`
    })
    const [first, last] = [samples[0], samples.at(-1)]
    if (first === undefined || last === undefined) return ''
    return `M${xOf(first.at).toFixed(1)} ${middle}L${points.join('L')}H${width + OVERHANG}V${middle}Z`
  }
  return { down: area('down', -middle * 0.94), up: area('up', (height - middle) * 0.94), middle }
}
