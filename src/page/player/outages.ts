/**
 * Keeps an audio or video element at its playback position while the node or the file's owner is unreachable.
 */
import type { Signal } from '@preact/signals'
import { ApiError, requestPreviewUrl } from '../api/client.ts'
import { isOnline } from '../api/live.ts'
import { type FileListRow, isPeerLocation } from '../files/rows.ts'

/** How long a file waits for a source, and the delay before it is reloaded, in ms. */
const SOURCE_TIMEOUT_MS = 10_000
export const RETRY_MS = 2_000

/** What playback waits for: the connection to the node, or the peer that has the file. */
export type Outage = 'node' | 'source' | undefined
type Source = Pick<FileListRow, 'place' | 'have' | 'target'>

interface Options {
  /** Whether the user has paused playback. */
  isPaused: Signal<boolean>
  outage: Signal<Outage>
  /** Unloads the element. */
  signal: AbortSignal
  /** The URL to try first. */
  url?: string
  play(): void
  /** Whether something else can be played, so that an offline source counts as a failure. */
  hasAlternative?(): boolean
  /** @param error - undefined if the element itself has failed */
  onFailure(error?: unknown): void
}

const urls = new WeakMap<Source, string>()

/** Plays a file in an element, and reloads it until an outage has ended. */
export function playThroughOutages(element: HTMLMediaElement, source: Source, options: Options): void {
  const { isPaused, outage, signal } = options
  const on = (type: string, listener: () => void): void =>
    element.addEventListener(type, listener, { signal })

  let position = 0
  /**
   * The playback position of the last failure that no outage explains. A second failure at the same
   * position means that the file is broken.
   */
  let failedAt: number | undefined
  let isRecovering = false

  const open = (url: string): void => {
    element.src = url
    element.currentTime = position
    if (!isPaused.value) options.play()
  }

  const giveUp = (error?: unknown): void => {
    outage.value = undefined
    options.onFailure(error)
  }

  const reopen = async (hasFailed: boolean): Promise<void> => {
    if (isRecovering) return
    isRecovering = true
    position = element.currentTime || position

    try {
      const url = await urlWithRetry(source, signal, () => (outage.value = 'node'))
      if (hasFailed && isSourceOffline(source)) {
        if (options.hasAlternative?.()) return giveUp()
        outage.value = 'source'
        await sleep(RETRY_MS, signal)
      } else if (hasFailed && outage.value === undefined) {
        if (failedAt === position) return giveUp()
        failedAt = position
      } else outage.value = undefined
      open(url)
    } catch (error) {
      if (!signal.aborted) giveUp(error)
    } finally {
      isRecovering = false
    }
  }

  on('error', () => (element.error?.code === MediaError.MEDIA_ERR_DECODE ? giveUp() : void reopen(true)))
  on('canplay', () => (outage.value = undefined))
  on('play', () => (isPaused.value = false))
  // The operating system can also pause playback, e.g. when headphones are unplugged.
  on('pause', () => (isPaused.value ||= element.paused && element.error === null && element.readyState > 0))

  // A browser repeats a failed request several times before it reports an error.
  let wasStalled = false
  const timer = setInterval(() => {
    const isStalled =
      !isPaused.value && element.readyState < element.HAVE_FUTURE_DATA && isSourceOffline(source)
    if (isStalled && wasStalled) void reopen(true)
    wasStalled = isStalled && !wasStalled
  }, SOURCE_TIMEOUT_MS / 2)

  signal.addEventListener('abort', () => {
    clearInterval(timer)
    outage.value = undefined
    // Aborts the element's request, which also stops the download.
    element.removeAttribute('src')
    element.load()
  })

  isPaused.value = false
  const known = options.url ?? urls.get(source)
  if (known === undefined) void reopen(false)
  else open(known)
}

export function isRemote({ place, have }: Source): boolean {
  return isPeerLocation(place) && !have
}

export function isSourceOffline(each: Source): boolean {
  return isRemote(each) && !isOnline(each.place)
}

/**
 * Returns a file's URL, retrying while the node is unreachable.
 * @throws the errors of `requestPreviewUrl`, and when `signal` aborts
 */
export async function urlWithRetry(
  each: Source,
  signal: AbortSignal,
  onOffline?: () => void
): Promise<string> {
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

export function hasCode(error: unknown, code: string): boolean {
  return error instanceof ApiError && error.code === code
}

export async function sleep(ms: number, signal: AbortSignal): Promise<void> {
  await new Promise(resume => setTimeout(resume, ms))
  signal.throwIfAborted()
}
