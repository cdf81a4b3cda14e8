/**
 * The replay state: which flood the map shows, and the position within its replay. The animation loop runs
 * only during a replay.
 */
import { batch, computed, signal } from '@preact/signals'
import { useEffect } from 'preact/hooks'
import { type Flood, floods, wasMapOpened } from '../../search/floods.ts'
import { replayLength } from './replay.ts'

/** Replay speeds, in hops per second. */
export const REPLAY_SPEEDS = [0.5, 1, 2, 4] as const
/** The most time that one frame can advance, in ms, so that a suspended replay resumes where it stopped. */
const MAX_FRAME_MS = 100
/**
 * How far into a hop a single step of the replay stops, as a fraction, so that the query arrows are visible
 * between the nodes.
 */
const STEP_OFFSET = 0.6

export const shownFlood = signal<Flood | undefined>(undefined)
/** The replay position, in hops since the query was sent. */
export const replayPosition = signal(0)
export const isPlaying = signal(false)
export const replaySpeed = signal<number>(1)
export const replayEnd = computed(() => replayLength(shownFlood.value?.visits ?? []))
/** The number of completed hops. Static parts of the map are redrawn only when it changes. */
export const completedHops = computed(() => Math.floor(replayPosition.value))

export const prefersReducedMotion = matchMedia('(prefers-reduced-motion: reduce)')

/** Replays a flood from the start, or shows its final state if the user prefers reduced motion. */
export function replay(flood: Flood): void {
  batch(() => {
    shownFlood.value = flood
    replayPosition.value = prefersReducedMotion.matches ? replayEnd.value : 0
    isPlaying.value = !prefersReducedMotion.matches
  })
}

export function playOrPause(): void {
  batch(() => {
    if (!isPlaying.value && replayPosition.value >= replayEnd.value) replayPosition.value = 0
    isPlaying.value = !isPlaying.value
  })
}

export function seekReplay(flood: Flood | undefined, at: number): void {
  batch(() => {
    isPlaying.value = false
    shownFlood.value = flood
    replayPosition.value = Math.max(0, Math.min(replayEnd.value, at))
  })
}

/** Moves the replay one hop forward or back, and stops it with the query arrows between the nodes. */
export function stepReplay(by: 1 | -1): void {
  const now = replayPosition.value - STEP_OFFSET
  seekReplay(
    shownFlood.value,
    (by > 0 ? Math.floor(now + 0.001) + 1 : Math.ceil(now - 0.001) - 1) + STEP_OFFSET
  )
}

/** Replays each new flood, and animates it while the map is open. */
export function useReplayPlayer(): void {
  const latest = floods.value.at(-1)
  useEffect(() => {
    wasMapOpened.value = true
  }, [])
  useEffect(() => {
    if (latest !== undefined && latest !== shownFlood.peek()) replay(latest)
  }, [latest])
  const isOn = isPlaying.value
  useEffect(() => {
    if (!isOn) return undefined
    let before = performance.now()
    const draw = (now: number): void => {
      const hops = (Math.min(MAX_FRAME_MS, Math.max(0, now - before)) / 1_000) * replaySpeed.value
      before = now
      replayPosition.value = Math.min(replayEnd.value, replayPosition.value + hops)
      if (replayPosition.value >= replayEnd.value) isPlaying.value = false
      else frame = requestAnimationFrame(draw)
    }
    let frame = requestAnimationFrame(draw)
    return () => cancelAnimationFrame(frame)
  }, [isOn])
}
