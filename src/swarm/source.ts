/**
 * The state of one download source: its blocks, its outstanding requests and its expected performance.
 */
import type { PeerKey } from '../base/ports.ts'
import { BLOCK_BYTES } from '../wire/limits.ts'
import type { BlockAvailability } from './block-table.ts'
import {
  DEFAULT_ROUND_TRIP_MS,
  END_GAME_TIMEOUT_MS,
  INITIAL_REQUEST_WINDOW,
  MAX_REQUEST_WINDOW,
  MAX_SILENCE_TIMEOUT_MS,
  MAX_SMALL_PIECE_WINDOW,
  MIN_SILENCE_TIMEOUT_MS,
  SILENCE_TIMEOUT_BYTES,
  SOURCE_QUEUE_TARGET_MS
} from './constants.ts'
import { RateMeter } from './rate-meter.ts'

export interface SwarmSource {
  peer: PeerKey
  have: BlockAvailability
  /** The typical size of a requested block, in bytes. */
  blockBytes: number
  addedAt: number
  /** The blocks requested and not yet received, in request order. */
  requested: Set<number>
  meter: RateMeter
  roundTripMs: number
  /** The time of the source's last response or data, or of the first request after an idle period. */
  lastActiveAt: number
  busyUntil: number
  /** This node's position in the source's upload queue, if the last `busy` response reported one. */
  position: number | undefined
  /** Until this time, only blocks that no other downloader has are requested from the source. */
  takenUntil: number
  refusals: number
  /** The block at which the next search for a block to request starts. */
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
    requested: new Set(),
    meter: new RateMeter(now),
    roundTripMs: DEFAULT_ROUND_TRIP_MS,
    lastActiveAt: now,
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

/**
 * Returns the inactivity timeout after which the source is dropped, in ms. It doubles with each earlier
 * timeout.
 */
export function silenceTimeoutMs({ meter, roundTripMs }: SwarmSource, timeouts: number, now: number): number {
  const rate = meter.rate(now)
  const expectedMs = rate === 0 ? 0 : (SILENCE_TIMEOUT_BYTES / rate) * 1000
  return Math.min(
    MAX_SILENCE_TIMEOUT_MS,
    Math.max(MIN_SILENCE_TIMEOUT_MS * 2 ** timeouts + roundTripMs, expectedMs)
  )
}

/**
 * Returns the source's request window, in blocks: enough for one round trip plus SOURCE_QUEUE_TARGET_MS at
 * its rate, and one more to arrive meanwhile.
 */
export function requestWindowOf({ meter, roundTripMs, blockBytes }: SwarmSource, now: number): number {
  const rate = meter.rate(now)
  if (rate === 0) return INITIAL_REQUEST_WINDOW
  const blocks = (rate * (roundTripMs + SOURCE_QUEUE_TARGET_MS)) / 1000 / blockBytes
  const maxWindow = Math.min(
    MAX_SMALL_PIECE_WINDOW,
    Math.floor((MAX_REQUEST_WINDOW * BLOCK_BYTES) / blockBytes)
  )
  return Math.min(maxWindow, blocks < 0.1 ? 1 : 1 + Math.ceil(blocks))
}

/**
 * Estimates the time for the source to send `blocks` more blocks, in ms. Assumes an average connection if its
 * rate is unknown.
 */
export function etaMs({ meter, roundTripMs, blockBytes }: SwarmSource, blocks: number, now: number): number {
  const rate = meter.rate(now)
  return rate === 0 ? END_GAME_TIMEOUT_MS / 4 : roundTripMs + ((blocks * blockBytes) / rate) * 1000
}

/** Estimates the time until a block that was requested from the source at `requestedAt` arrives, in ms. */
export function requestedBlockEtaMs(
  source: SwarmSource,
  block: number,
  requestedAt: number,
  now: number
): number {
  if (source.meter.rate(now) === 0) {
    return now - requestedAt > END_GAME_TIMEOUT_MS ? Number.POSITIVE_INFINITY : 0
  }
  // Treat a silent source as never delivering, because its average rate stays high for many seconds after its
  // last data.
  if (now - source.lastActiveAt > END_GAME_TIMEOUT_MS + etaMs(source, 1, now)) return Number.POSITIVE_INFINITY
  const position = [...source.requested].indexOf(block) + 1
  return Math.max(0, etaMs(source, position, now) - (position === 1 ? now - requestedAt : 0))
}
