/**
 * Which flood the map shows, and which moment of it. A clock runs only while one is replayed.
 */
import { batch, computed, signal } from '@preact/signals'
import { useEffect } from 'preact/hooks'
import { type Flood, floods, isWatched } from '../../search/floods.ts'
import { lastMoment } from './replay.ts'

/** Hops a second. */
export const SPEEDS = [0.5, 1, 2, 4] as const
/** After a sleep the replay goes on where it was, ms. */
const LONGEST_FRAME_MS = 100
/** Between two hops, where the arrows are well on their way. */
const ON_THE_WAY = 0.6

export const shown = signal<Flood | undefined>(undefined)
/** Hops since the question left. */
export const moment = signal(0)
export const isPlaying = signal(false)
export const speed = signal<number>(1)
export const end = computed(() => lastMoment(shown.value?.visits ?? []))
/** What stands still changes only with it. */
export const hop = computed(() => Math.floor(moment.value))

/** Somebody asked for a page that does not move by itself. */
export const prefersReducedMotion = matchMedia('(prefers-reduced-motion: reduce)')

/** From its beginning, or at its end where nothing may move by itself. */
export function replay(flood: Flood): void {
  batch(() => {
    shown.value = flood
    moment.value = prefersReducedMotion.matches ? end.value : 0
    isPlaying.value = !prefersReducedMotion.matches
  })
}

export function playOrPause(): void {
  batch(() => {
    if (!isPlaying.value && moment.value >= end.value) moment.value = 0
    isPlaying.value = !isPlaying.value
  })
}

export function goTo(flood: Flood | undefined, at: number): void {
  batch(() => {
    isPlaying.value = false
    shown.value = flood
    moment.value = Math.max(0, Math.min(end.value, at))
  })
}

/** One hop forward or back, to where its arrows are seen. */
export function step(by: 1 | -1): void {
  const now = moment.value - ON_THE_WAY
  goTo(shown.value, (by > 0 ? Math.floor(now + 0.001) + 1 : Math.ceil(now - 0.001) - 1) + ON_THE_WAY)
}

/** Shows each new flood, and moves it for as long as the map is open. */
export function usePlayer(): void {
  const latest = floods.value.at(-1)
  useEffect(() => {
    isWatched.value = true
  }, [])
  useEffect(() => {
    if (latest !== undefined && latest !== shown.peek()) replay(latest)
  }, [latest])
  const isOn = isPlaying.value
  useEffect(() => {
    if (!isOn) return undefined
    let before = performance.now()
    const draw = (now: number): void => {
      const hops = (Math.min(LONGEST_FRAME_MS, Math.max(0, now - before)) / 1_000) * speed.value
      before = now
      moment.value = Math.min(end.value, moment.value + hops)
      if (moment.value >= end.value) isPlaying.value = false
      else frame = requestAnimationFrame(draw)
    }
    let frame = requestAnimationFrame(draw)
    return () => cancelAnimationFrame(frame)
  }, [isOn])
}
