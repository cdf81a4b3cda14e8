/**
 * Samples the download and upload rates of the last five minutes, while the web interface is open.
 */
import { effect, signal } from '@preact/signals'
import { activeTransferCount, connectionState, downloads, uploads } from '../api/live.ts'
import type { RateSample } from './graph-paths.ts'

/** The time span of the graph, in seconds. */
export const GRAPH_SPAN_S = 300
const SAMPLE_INTERVAL_MS = 2_000

export const rateSamples = signal<readonly RateSample[]>([])

export const sumRates = (): { down: number; up: number } => ({
  down: downloads.value.reduce((sum, { rate }) => sum + rate, 0),
  // The upload list is not reloaded after the last upload ends, so finished uploads have a stale rate.
  up: uploads.value.reduce((sum, { rate, state }) => sum + (state === 'sending' ? rate : 0), 0)
})

/**
 * The bytes that each download has received from its sources. Undefined until the download list has been
 * read.
 */
let fetched: Map<string, number> | undefined
/**
 * Downloaded bytes that no rate sample includes yet, and when they began to arrive. A download can end before
 * it reports a rate.
 */
let unsampled = 0
let since = 0
/** The time at which the browser tab was hidden. A hidden tab receives no events. */
let hiddenAt: number | undefined

document.addEventListener('visibilitychange', () => {
  if (document.hidden) hiddenAt ??= Date.now()
})

let timer: ReturnType<typeof setInterval> | undefined

/** Runs the sampling timer only while transfers are active. A final zero sample marks their end. */
effect(() => {
  const isConnected = connectionState.value === 'there'
  const now = new Map(
    downloads.value.map(({ id, sources }) => [id, sources.reduce((sum, { bytes }) => sum + bytes, 0)])
  )
  for (const [id, bytes] of fetched ? now : []) unsampled += Math.max(0, bytes - (fetched?.get(id) ?? 0))
  if (isConnected) fetched = now
  else fetched = undefined
  if (timer === undefined) since = hiddenAt ?? Date.now()
  if (!document.hidden) hiddenAt = undefined
  const isOn = activeTransferCount.value > 0 && isConnected
  if (isOn && timer === undefined) {
    takeSample()
    timer = setInterval(takeSample, SAMPLE_INTERVAL_MS)
  } else if (!isOn && (timer !== undefined || unsampled > 0)) {
    clearInterval(timer)
    timer = undefined
    if (unsampled > 0) takeSample()
    addSample({ at: Date.now(), down: 0, up: 0 })
  }
})

function takeSample(): void {
  const at = Date.now()
  const spanMs = Math.max(SAMPLE_INTERVAL_MS, at - since)
  const rates = sumRates()
  const down = Math.max(rates.down, (unsampled * 1_000) / spanMs)
  const last = rateSamples.peek().at(-1)
  // Without a sample at its start, a short burst would have no width in the graph.
  if (unsampled > 0 && !last?.down) {
    const startAt = at - spanMs
    rateSamples.value = rateSamples.peek().filter(sample => sample.at <= startAt)
    addSample({ at: startAt, down: 0, up: rates.up })
    addSample({ at: startAt, down, up: rates.up })
  }
  addSample({ at, down, up: rates.up })
  unsampled = 0
  since = at
}

function addSample(sample: RateSample): void {
  const oldest = Date.now() - GRAPH_SPAN_S * 1_000
  rateSamples.value = [...rateSamples.peek().filter(({ at }) => at >= oldest), sample]
}
