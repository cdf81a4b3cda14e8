/**
 * What came in and went out in the last minutes, kept by the page while it is open.
 */
import { effect, signal } from '@preact/signals'
import { activeTransferCount, connectionState, downloads, uploads } from '../api/live.ts'
import type { RateSample } from './graph-paths.ts'

/** Seconds that the graph shows. */
export const SPAN_S = 300
const EVERY_MS = 2_000

export const samples = signal<readonly RateSample[]>([])

export const sumRates = (): { down: number; up: number } => ({
  down: downloads.value.reduce((sum, { rate }) => sum + rate, 0),
  // The list is not read again after the last upload, whose rate would stay.
  up: uploads.value.reduce((sum, { rate, state }) => sum + (state === 'sending' ? rate : 0), 0)
})

/** Bytes that each download has got from its sources. Undefined until the list has been read. */
let fetched: Map<string, number> | undefined
/** Bytes that no sample covers yet, and when they began to arrive. A download can end before it reports a rate. */
let unsampled = 0
let since = 0
/** A hidden page gets no events. */
let hiddenAt: number | undefined

document.addEventListener('visibilitychange', () => {
  if (document.hidden) hiddenAt ??= Date.now()
})

let timer: ReturnType<typeof setInterval> | undefined

/** Without anything that moves no timer runs; a last sample tells that it ended. */
effect(() => {
  const isThere = connectionState.value === 'there'
  const now = new Map(
    downloads.value.map(({ id, sources }) => [id, sources.reduce((sum, { bytes }) => sum + bytes, 0)])
  )
  for (const [id, bytes] of fetched ? now : []) unsampled += Math.max(0, bytes - (fetched?.get(id) ?? 0))
  if (isThere) fetched = now
  else fetched = undefined
  if (timer === undefined) since = hiddenAt ?? Date.now()
  if (!document.hidden) hiddenAt = undefined
  const isOn = activeTransferCount.value > 0 && isThere
  if (isOn && timer === undefined) {
    take()
    timer = setInterval(take, EVERY_MS)
  } else if (!isOn && (timer !== undefined || unsampled > 0)) {
    clearInterval(timer)
    timer = undefined
    if (unsampled > 0) take()
    add({ at: Date.now(), down: 0, up: 0 })
  }
})

function take(): void {
  const at = Date.now()
  const spanMs = Math.max(EVERY_MS, at - since)
  const rates = sumRates()
  const down = Math.max(rates.down, (unsampled * 1_000) / spanMs)
  const last = samples.peek().at(-1)
  // Without a sample at its start, a short burst would have no width.
  if (unsampled > 0 && !last?.down) {
    const startAt = at - spanMs
    samples.value = samples.peek().filter(sample => sample.at <= startAt)
    add({ at: startAt, down: 0, up: rates.up })
    add({ at: startAt, down, up: rates.up })
  }
  add({ at, down, up: rates.up })
  unsampled = 0
  since = at
}

function add(sample: RateSample): void {
  const oldest = Date.now() - SPAN_S * 1_000
  samples.value = [...samples.peek().filter(({ at }) => at >= oldest), sample]
}
