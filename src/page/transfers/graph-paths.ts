/**
 * The graph as two areas: above the line what came in, below it what went out. Pure.
 */
export interface RateSample {
  at: number
  /** Bytes/s. */
  down: number
  up: number
}

export interface GraphPaths {
  down: string
  up: string
  /** Where the line between them lies. */
  middle: number
}

/** Of the height for what comes in. */
const ABOVE = 0.68
/** Less than this fills no graph, bytes/s. */
const LEAST = 50_000
/** Behind the right end, so that no line is drawn there. */
const EDGE = 9

export function graphPaths(
  samples: readonly RateSample[],
  { width, height, now, spanMs }: { width: number; height: number; now: number; spanMs: number }
): GraphPaths {
  const middle = height * ABOVE
  const highest = Math.max(LEAST, ...samples.flatMap(({ down, up }) => [down, up]))
  const xOf = (at: number): number => Math.max(0, width * (1 - (now - at) / spanMs))
  const area = (of: 'down' | 'up', room: number): string => {
    const points = samples.map(sample => {
      const y = middle + Math.min(1, sample[of] / highest) * room
      return `${xOf(sample.at).toFixed(1)} ${y.toFixed(1)}`
    })
    const [first, last] = [samples[0], samples.at(-1)]
    if (first === undefined || last === undefined) return ''
    return `M${xOf(first.at).toFixed(1)} ${middle}L${points.join('L')}H${width + EDGE}V${middle}Z`
  }
  return { down: area('down', -middle * 0.94), up: area('up', (height - middle) * 0.94), middle }
}
