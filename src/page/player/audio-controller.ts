/**
 * Loads the current track into the audio element, prefetches the next one, and keeps the playback position
 * through an outage.
 */
import { computed, effect, signal, untracked } from '@preact/signals'
import { ApiError, callApi, requestPreviewUrl } from '../api/client.ts'
import { isOnline } from '../api/live.ts'
import { isPeerLocation } from '../files/rows.ts'
import { changeTrack, currentTrack, reportSkippedTrack, trackIndex, tracks } from './playback.ts'
import type { Track } from './tracks.ts'

/** How long a track waits for a source, and the delay before it is reloaded, in ms. */
const SOURCE_TIMEOUT_MS = 10_000
const RETRY_MS = 2_000

/** Whether the user has paused playback. The audio element is also paused while it has no track. */
export const isPaused = signal(false)
/** What the current track waits for: the connection to the node, or the peer that has the track. */
export const playbackOutage = signal<'node' | 'source' | undefined>(undefined)

const nextTrack = computed(() => tracks.value[trackIndex.value + 1])
const urls = new WeakMap<Track, string>()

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

    let position = 0
    /**
     * The playback position of the last failure that no outage explains. A second failure at the same
     * position means that the track is broken.
     */
    let failedAt: number | undefined
    let isRecovering = false

    const open = (url: string): void => {
      element.src = url
      element.currentTime = position
      if (!isPaused.value) this.play()
    }

    const giveUp = (error?: unknown): void => {
      playbackOutage.value = undefined
      this.pause()
      reportSkippedTrack(current.name, error)
      if (error === undefined && !isSourceOffline(current)) this.#onUnplayable(current, element.src)
      this.stepTrack(trackIndex.value === 0 ? 1 : this.#direction)
    }

    const reopen = async (hasFailed: boolean): Promise<void> => {
      if (isRecovering) return
      isRecovering = true
      position = element.currentTime || position

      try {
        const url = await urlWithRetry(current, signal, () => (playbackOutage.value = 'node'))
        if (hasFailed && isSourceOffline(current)) {
          if (tracks.value.slice(trackIndex.value).some(each => !isSourceOffline(each))) return giveUp()
          playbackOutage.value = 'source'
          await sleep(RETRY_MS, signal)
        } else if (hasFailed && playbackOutage.value === undefined) {
          if (failedAt === position) return giveUp()
          failedAt = position
        } else playbackOutage.value = undefined
        open(url)
      } catch (error) {
        if (!signal.aborted) giveUp(error)
      } finally {
        isRecovering = false
      }
    }

    on('error', () => (element.error?.code === MediaError.MEDIA_ERR_DECODE ? giveUp() : void reopen(true)))
    on('canplay', () => (playbackOutage.value = undefined))
    on('playing', () => (this.#direction = 1))
    on('play', () => (isPaused.value = false))
    // The operating system can also pause playback, e.g. when headphones are unplugged.
    on('pause', () => (isPaused.value ||= element.paused && element.error === null && element.readyState > 0))
    // After a network error, Firefox plays its buffer and then reports the end of the track.
    on('ended', () => element.error === null && this.stepTrack(1))

    // A browser repeats a failed request several times before it reports an error.
    let wasStalled = false
    const timer = setInterval(() => {
      const isStalled =
        !isPaused.value && element.readyState < element.HAVE_FUTURE_DATA && isSourceOffline(current)
      if (isStalled && wasStalled) void reopen(true)
      wasStalled = isStalled && !wasStalled
    }, SOURCE_TIMEOUT_MS / 2)

    signal.addEventListener('abort', () => {
      clearInterval(timer)
      playbackOutage.value = undefined
      // Aborts the element's request, which also stops the download.
      element.removeAttribute('src')
      element.load()
    })

    isPaused.value = false
    const known = urls.get(current)
    if (known === undefined) void reopen(false)
    else open(known)
  }
}

function isRemote({ place, have }: Track): boolean {
  return isPeerLocation(place) && !have
}

function isSourceOffline(each: Track): boolean {
  return isRemote(each) && !isOnline(each.place)
}

/**
 * Returns a track's URL, retrying while the node is unreachable.
 * @throws the errors of `requestPreviewUrl`, and when `signal` aborts
 */
async function urlWithRetry(each: Track, signal: AbortSignal, onOffline?: () => void): Promise<string> {
  for (;;) {
    // A request on a connection that has died may never end.
    const timeout = AbortSignal.timeout(SOURCE_TIMEOUT_MS)
    try {
      const url = `${await requestPreviewUrl(each.target ?? '', AbortSignal.any([signal, timeout]))}&timeoutMs=${SOURCE_TIMEOUT_MS}`
      signal.throwIfAborted()
      urls.set(each, url)
      return url
    } catch (error) {
      signal.throwIfAborted()
      if (!timeout.aborted && !hasCode(error, 'offline')) throw error
      onOffline?.()
      await sleep(RETRY_MS, signal)
    }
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

function hasCode(error: unknown, code: string): boolean {
  return error instanceof ApiError && error.code === code
}

async function sleep(ms: number, signal: AbortSignal): Promise<void> {
  await new Promise(resume => setTimeout(resume, ms))
  signal.throwIfAborted()
}
