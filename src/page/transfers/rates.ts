/**
 * What came in and went out in the last minutes, kept by the page while it is open.
 */
import { effect, signal } from '@preact/signals'
import { downloads, link, moving, uploads } from '../api/live.ts'
import type { Sample } from './graph-paths.ts'

/** Seconds that the graph shows. */
export const SPAN_S = 300
const EVERY_MS = 2_000

export const samples = signal<readonly Sample[]>([])

export const sumRates = (): { down: number; up: number } => ({
  down: downloads.value.reduce((sum, { rate }) => sum + rate, 0),
  // The list is not read again after the last upload, whose rate would stay.
  up: uploads.value.reduce((sum, { rate, state }) => sum + (state === 'sending' ? rate : 0), 0)
})

let timer: ReturnType<typeof setInterval> | undefined

/** Without anything that moves no timer runs; a last sample tells that it ended. */
effect(() => {
  const isOn = moving.value > 0 && link.value === 'there'
  if (isOn && timer === undefined) {
    take()
    timer = setInterval(take, EVERY_MS)
  } else if (!isOn && timer !== undefined) {
    clearInterval(timer)
    timer = undefined
    add({ at: Date.now(), down: 0, up: 0 })
  }
})

function take(): void {
  add({ at: Date.now(), ...sumRates() })
}

function add(sample: Sample): void {
  const since = Date.now() - SPAN_S * 1_000
  samples.value = [...samples.peek().filter(({ at }) => at >= since), sample]
}
