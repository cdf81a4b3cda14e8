/**
 * A graph of the download and upload rates over the last five minutes.
 */
import { uiStrings } from '../words/ui-strings.ts'
import { graphPaths } from './graph-paths.ts'
import { GRAPH_SPAN_S, rateSamples, sumRates } from './rates.ts'

const WIDTH = 1080
const HEIGHT = 200

export function TransferRateGraph() {
  const w = uiStrings.value
  const { down, up } = sumRates()
  const now = Date.now()
  const paths = graphPaths(rateSamples.value, {
    width: WIDTH,
    height: HEIGHT,
    now,
    spanMs: GRAPH_SPAN_S * 1_000
  })
  const rate = (bytes: number): string => `${w.f.bytes(bytes)}/s`
  return (
    <figure class="graph">
      <svg
        viewBox={`0 0 ${WIDTH} ${HEIGHT}`}
        preserveAspectRatio="none"
        role="img"
        aria-label={w.graph(w.f.bytes(down), w.f.bytes(up))}
      >
        <path class="in" d={paths.down} />
        <path class="out" d={paths.up} />
        <path class="line" d={`M0 ${paths.middle}H${WIDTH}`} />
      </svg>
      <p class="minutes" aria-hidden="true">
        {[5, 0].map(minute => (
          <span key={minute}>{w.minutesAgo(minute)}</span>
        ))}
      </p>
      <figcaption>
        <p>
          <b>{rate(down)}</b> {w.comingInRate}
        </p>
        <p>
          <b>{rate(up)}</b> {w.goingOutRate}
        </p>
      </figcaption>
    </figure>
  )
}
