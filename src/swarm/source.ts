/**
 * One source of a download: what it has, what it was asked for, and what can be expected of it.
 */
import type { PeerKey } from '../base/ports.ts'
import { BLOCK_BYTES } from '../wire/limits.ts'
import type { BlockAvailability } from './block-table.ts'
import {
  DEFAULT_ROUND_TRIP_MS,
  END_GAME_TIMEOUT_MS,
  MAX_SILENCE_MS,
  MAX_SMALL_WINDOW,
  MAX_SOURCE_WINDOW,
  MIN_SILENCE_MS,
  QUEUE_MS,
  SILENCE_BYTES,
  START_WINDOW
} from './constants.ts'
import { RateMeter } from './rate-meter.ts'

export interface SwarmSource {
  peer: PeerKey
  have: BlockAvailability
  /** Typical size of what it is asked for. */
  blockBytes: number
  addedAt: number
  /** Blocks asked and not received, in the order asked. */
  asked: Set<number>
  meter: RateMeter
  roundTripMs: number
  /** When it was heard last, or asked after a pause. */
  heardAt: number
  busyUntil: number
  /** Our place in its queue, when it was busy last and said so. */
  position: number | undefined
  /** Until then it is asked only for blocks that nobody else has. */
  takenUntil: number
  refusals: number
  /** Where its next search for a block begins. */
  cursor: number
}

export function newSwarmSource(
  peer: PeerKey,
  have: BlockAvailability,
  { cursor, blockBytes }: Pick<SwarmSource, 'cursor' | 'blockBytes'>,
  now: number
): SwarmSource {
  return {
    peer,
    have,
    blockBytes,
    addedAt: now,
    asked: new Set(),
    meter: new RateMeter(now),
    roundTripMs: DEFAULT_ROUND_TRIP_MS,
    heardAt: now,
    busyUntil: 0,
    position: undefined,
    takenUntil: 0,
    refusals: 0,
    cursor
  }
}

export function hasBlock({ have }: SwarmSource, block: number): boolean {
  return have === 'all' || have.has(block)
}

/** Silence after which it is given up, ms. It doubles with each earlier timeout. */
export function silenceTimeoutMs({ meter, roundTripMs }: SwarmSource, timeouts: number, now: number): number {
  const rate = meter.rate(now)
  const expectedMs = rate === 0 ? 0 : (SILENCE_BYTES / rate) * 1000
  return Math.min(MAX_SILENCE_MS, Math.max(MIN_SILENCE_MS * 2 ** timeouts + roundTripMs, expectedMs))
}

/** Blocks that it should be asked for at once: for one round trip and QUEUE_MS at its rate, and one more to arrive meanwhile. */
export function windowOf({ meter, roundTripMs, blockBytes }: SwarmSource, now: number): number {
  const rate = meter.rate(now)
  if (rate === 0) return START_WINDOW
  const blocks = (rate * (roundTripMs + QUEUE_MS)) / 1000 / blockBytes
  const most = Math.min(MAX_SMALL_WINDOW, Math.floor((MAX_SOURCE_WINDOW * BLOCK_BYTES) / blockBytes))
  return Math.min(most, blocks < 0.1 ? 1 : 1 + Math.ceil(blocks))
}

/** Time until it has sent `blocks` more, ms; for an unknown one, what a middling line takes. */
export function etaMs({ meter, roundTripMs, blockBytes }: SwarmSource, blocks: number, now: number): number {
  const rate = meter.rate(now)
  return rate === 0 ? END_GAME_TIMEOUT_MS / 4 : roundTripMs + ((blocks * blockBytes) / rate) * 1000
}

/** Time until a block comes that it was asked for at `askedAt`, ms. */
export function requestedBlockEtaMs(
  source: SwarmSource,
  block: number,
  askedAt: number,
  now: number
): number {
  if (source.meter.rate(now) === 0) {
    return now - askedAt > END_GAME_TIMEOUT_MS ? Number.POSITIVE_INFINITY : 0
  }
  // The rate of a fast source that fell silent still looks good for many seconds.
  if (now - source.heardAt > END_GAME_TIMEOUT_MS + etaMs(source, 1, now)) return Number.POSITIVE_INFINITY
  const place = [...source.asked].indexOf(block) + 1
  return Math.max(0, etaMs(source, place, now) - (place === 1 ? now - askedAt : 0))
}
