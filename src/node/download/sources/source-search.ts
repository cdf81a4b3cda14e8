/**
 * The search for sources of one download: those that are known again and again, and strangers only when these do not give
 * it. Whoever is asked for a cid learns who wants it.
 */
import { abortable } from '../../../base/abort.ts'
import { backoffMs } from '../../../base/backoff.ts'
import type { PeerKey } from '../../../base/ports.ts'
import { timeLimit } from '../../timing/time-limit.ts'
import { sleep } from '../../timing/timers.ts'
import type { SourcePorts } from '../download-ports.ts'

/** Pauses between two looks at who is known: the first and the longest, ms. */
const MIN_PAUSE_MS = 1_000
const MAX_PAUSE_MS = 60_000
/**
 * Strangers are asked when no known source gave anything for so long, ms, or at once when all of them say that they do not
 * have it. A node that restarts, or is dialled over a slow line, needs two or three seconds; a `get` waits for 30.
 */
const STRANGERS_AFTER_MS = 5_000
/** The longest pause until they are asked again, ms: what nobody has is looked for as long as the node runs. */
const MAX_STRANGERS_PAUSE_MS = 10 * 60_000

export interface SourceSearchPorts extends Pick<SourcePorts, 'finder' | 'clock' | 'secret'> {
  /** The source policy allows strangers. */
  isOpenToAll(): boolean
  /** Tries a peer; says whether it is a new one. */
  join(peer: PeerKey): boolean
  /** Tries some neighbours, which may be downloading the same content. */
  joinNeighbours(): void
  /** It said that it does not have it, or lied. */
  hasDenied(peer: PeerKey): boolean
  /** There are sources that can give all of it. */
  isFed(): boolean
}

export class SourceSearch {
  readonly #cid: string
  readonly #ports: SourceSearchPorts
  #hungrySince: number | undefined
  #strangersAt = 0
  #strangerRounds = 0
  #wake: (() => void) | undefined

  constructor(cid: string, ports: SourceSearchPorts) {
    this.#cid = cid
    this.#ports = ports
  }

  /** Runs until `signal` aborts. Never rejects. */
  async run(signal: AbortSignal): Promise<void> {
    let quietRounds = 0
    while (!signal.aborted) {
      let isNews = false
      try {
        const { finder, join } = this.#ports
        const known = await finder.known(this.#cid)
        for (const peer of known) isNews = join(peer) || isNews
        if (this.#mayAskStrangers(known)) {
          // A source that serves a crowd may be too busy for a handshake, and no search finds those that it serves.
          if (!known.every(this.#ports.hasDenied)) this.#ports.joinNeighbours()
          isNews = (await this.#askStrangers(signal)) || isNews
        }
      } catch {
        // A search that fails found nothing; the next one may.
      }
      if (isNews) quietRounds = 0
      const pauseMs = backoffMs(quietRounds, MIN_PAUSE_MS, MAX_PAUSE_MS)
      const woken = await this.#pause(Math.min(pauseMs, this.#untilStrangers()), signal)
      quietRounds = woken ? 0 : quietRounds + 1
    }
  }

  /** There is no source any more. */
  wake(): void {
    this.#wake?.()
  }

  #mayAskStrangers(known: readonly PeerKey[]): boolean {
    const { clock, secret, hasDenied, isFed, isOpenToAll } = this.#ports
    const now = clock.steadyNow()
    if (isFed()) {
      this.#hungrySince = undefined
      this.#strangerRounds = 0
      return false
    }
    this.#hungrySince ??= now
    if (secret.aborted || !isOpenToAll() || now < this.#strangersAt) return false
    return known.every(hasDenied) || now - this.#hungrySince >= STRANGERS_AFTER_MS
  }

  async #askStrangers(signal: AbortSignal): Promise<boolean> {
    const { finder, clock, secret, join } = this.#ports
    let isNews = false
    const asking = new AbortController()
    const end = (): void => asking.abort(new Error('strangers are not asked any more'))
    for (const each of [signal, secret]) each.addEventListener('abort', end)
    try {
      for await (const peer of finder.find(this.#cid, asking.signal)) isNews = join(peer) || isNews
    } finally {
      for (const each of [signal, secret]) each.removeEventListener('abort', end)
      this.#strangersAt =
        clock.steadyNow() + backoffMs(this.#strangerRounds++, MIN_PAUSE_MS, MAX_STRANGERS_PAUSE_MS)
    }
    return isNews
  }

  /** Until it may be their turn, ms. */
  #untilStrangers(): number {
    if (this.#ports.secret.aborted) return MAX_PAUSE_MS
    // Nobody says when a source leaves that alone had some of it.
    if (this.#hungrySince === undefined) return STRANGERS_AFTER_MS
    const at = Math.max(this.#hungrySince + STRANGERS_AFTER_MS, this.#strangersAt)
    return Math.max(MIN_PAUSE_MS, at - this.#ports.clock.steadyNow())
  }

  /** True when it was cut short. Even then it takes the shortest pause, so that a source that leaves at once costs little. */
  async #pause(ms: number, signal: AbortSignal): Promise<boolean> {
    const { promise, resolve } = Promise.withResolvers<true>()
    this.#wake = () => resolve(true)
    using limit = timeLimit(this.#ports.clock, ms, signal)
    const woken = abortable(promise, limit.signal).catch(() => false)
    await sleep(this.#ports.clock, MIN_PAUSE_MS, { signal }).catch(() => undefined)
    return await woken
  }
}
