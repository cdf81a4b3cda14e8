/**
 * Loads the current track into the audio element, prefetches the next one, and keeps the playback position
 * through an outage.
 */
import { computed, effect, signal, untracked } from '@preact/signals'
import { callApi } from '../api/client.ts'
import {
  hasCode,
  isRemote,
  isSourceOffline,
  type Outage,
  playThroughOutages,
  RETRY_MS,
  sleep,
  urlWithRetry
} from './outages.ts'
import { changeTrack, currentTrack, reportSkippedTrack, trackIndex, tracks } from './playback.ts'
import type { Track } from './tracks.ts'

/** Whether the user has paused playback. The audio element is also paused while it has no track. */
export const isPaused = signal(false)
export const playbackOutage = signal<Outage>(undefined)

const nextTrack = computed(() => tracks.value[trackIndex.value + 1])

/** Called for a skipped track that no outage explains. */
export type UnplayableListener = (track: Track, url: string) => void

export class AudioController {
  readonly #onUnplayable: UnplayableListener
  readonly #element: HTMLAudioElement
  /** The direction in which broken tracks are skipped, so that Previous can get past one. */
  #direction: 1 | -1 = 1

  constructor(element: HTMLAudioElement, onUnplayable: UnplayableListener) {
    this.#onUnplayable = onUnplayable
    this.#element = element
  }

  /**
   * Keeps the playlist's current track loaded in the audio element until the returned function is called.
   * Effects run synchronously, so the next track starts within the previous track's `ended` event.
   */
  start(): () => void {
    const whileCurrent = (work: (signal: AbortSignal) => void) => {
      const controller = new AbortController()
      untracked(() => work(controller.signal))
      return () => controller.abort()
    }
    const stops = [
      effect(() => {
        const current = currentTrack.value
        return current && whileCurrent(signal => this.#loadTrack(current, signal))
      }),
      effect(() => {
        const ahead = [currentTrack.value, nextTrack.value]
        return whileCurrent(signal => void fetchAhead(ahead, signal))
      })
    ]
    return () => {
      for (const stop of stops) stop()
    }
  }

  stepTrack(by: 1 | -1): void {
    this.#direction = by
    changeTrack(by)
  }

  play(): void {
    isPaused.value = false
    if (this.#element.error && playbackOutage.value === undefined) this.#element.load()
    this.#element.play().catch(error => {
      if (error.name === 'NotAllowedError') isPaused.value = true
      console.debug('playback did not start', error)
    })
  }

  pause(): void {
    isPaused.value = true
    this.#element.pause()
  }

  seek(seconds: number): void {
    this.#element.currentTime = seconds
  }

  #loadTrack(current: Track, signal: AbortSignal): void {
    const element = this.#element
    const on = (type: string, listener: () => void): void =>
      element.addEventListener(type, listener, { signal })

    on('playing', () => (this.#direction = 1))
    // After a network error, Firefox plays its buffer and then reports the end of the track.
    on('ended', () => element.error === null && this.stepTrack(1))

    playThroughOutages(element, current, {
      isPaused,
      outage: playbackOutage,
      signal,
      play: () => this.play(),
      hasAlternative: () => tracks.value.slice(trackIndex.value).some(each => !isSourceOffline(each)),
      onFailure: error => {
        this.pause()
        reportSkippedTrack(current.name, error)
        if (error === undefined && !isSourceOffline(current)) this.#onUnplayable(current, element.src)
        this.stepTrack(trackIndex.value === 0 ? 1 : this.#direction)
      }
    })
  }
}

/** Makes the node fetch the rest of the current track, and then the next one. Never rejects. */
async function fetchAhead([current, next]: Array<Track | undefined>, signal: AbortSignal): Promise<void> {
  try {
    if (next !== undefined) await urlWithRetry(next, signal)
    for (const each of [current, next])
      if (each?.target && isRemote(each)) await prefetch(each.target, signal)
  } catch (error) {
    if (!signal.aborted) console.debug('the next track could not be fetched ahead', error)
  }
}

/**
 * Prefetches a track, with retries, because a proxy may end the request long before the track has arrived.
 */
async function prefetch(cid: string, signal: AbortSignal): Promise<void> {
  for (;;) {
    try {
      return void (await callApi('POST /content/:cid/prefetch', { params: { cid }, query: {}, signal }))
    } catch (error) {
      if (!hasCode(error, 'offline') && !hasCode(error, 'no-source')) throw error
      await sleep(RETRY_MS, signal)
    }
  }
}
