/**
 * Keeps a port mapped at the router: requests and renews the mapping, and records the reason if that fails.
 */
import { isIPv4 } from 'node:net'
import type { PortMappingProblem } from '../../../../node/network/reach/reachability-view.ts'
import { systemClock } from '../../../../node/timing/system-clock.ts'
import { timeLimit } from '../../../../node/timing/time-limit.ts'
import { scopeOfIp } from '../../host/addresses.ts'
import {
  type FindRouter,
  type Gateway,
  LEASE_SECONDS,
  NoPublicAddressError,
  RouterRefusedError
} from './gateway.ts'
import { type Mapping, mapPort, releaseMapping } from './mapping.ts'
import { findNatPmpRouter } from './nat-pmp.ts'
import { findUpnpRouter } from './upnp.ts'

/**
 * Longest interval between requests: a router that restarts loses its mappings, and may get another address.
 */
const REFRESH_MS = 10 * 60_000
/** Shortest interval between requests, regardless of the lifetime that the router grants. */
const MIN_REFRESH_MS = 5_000
/** Longest delay before retrying a renewal that got no response. */
const RETRY_MS = 60_000
const REQUEST_TIMEOUT_MS = 15_000
const RELEASE_TIMEOUT_MS = 1_000

export interface ActiveMapping extends Mapping {
  home: Gateway
  find: FindRouter
  expiresAt: number
}

export class PortMappingRenewer {
  held: ActiveMapping | undefined
  obstacle: PortMappingProblem | undefined
  /** When `refresh` should be called next. */
  dueAt = Number.NEGATIVE_INFINITY
  /** The last external port, which is requested again after a mapping was lost. */
  #port: number | undefined
  readonly #onDebug: (error: unknown, what: string) => void
  readonly #protocols: readonly FindRouter[]

  constructor(
    onDebug: (error: unknown, what: string) => void,
    protocols: readonly FindRouter[] = [findNatPmpRouter, findUpnpRouter]
  ) {
    this.#onDebug = onDebug
    this.#protocols = protocols
  }

  /** @param home - undefined if there is no router to query */
  async refresh(home: Gateway | undefined, now: number, signal: AbortSignal): Promise<void> {
    const before = this.held?.home
    // Drops the mapping without releasing it, because on a new network the previous gateway's address may
    // belong to any machine.
    if (before?.gateway !== home?.gateway) this.held = undefined
    else if (before?.own !== home?.own || before?.port !== home?.port) await this.release()
    this.dueAt = now + REFRESH_MS
    this.obstacle = home && (await this.#request(home, now, signal))
  }

  async release(): Promise<void> {
    const { held } = this
    this.held = undefined
    if (held !== undefined) await this.#release(held)
  }

  async #request(home: Gateway, now: number, signal: AbortSignal): Promise<PortMappingProblem | undefined> {
    using limit = timeLimit(systemClock, REQUEST_TIMEOUT_MS, signal)
    let obstacle: PortMappingProblem | undefined
    for (const find of this.held === undefined ? this.#protocols : [this.held.find]) {
      try {
        const { hasUdp, leaseS } = await this.#map(find, home, now, limit.signal)
        this.dueAt = now + refreshDelayMs(leaseS * 1_000, REFRESH_MS)
        return hasUdp ? undefined : { kind: 'tcp-only' }
      } catch (error) {
        this.#onDebug(error, 'port mapping')
        if (error instanceof NoPublicAddressError) obstacle = { kind: 'double-nat', ip: error.ip }
        else if (error instanceof RouterRefusedError && obstacle?.kind !== 'double-nat')
          obstacle = { kind: 'refused', reason: error.message }
      }
    }
    if (this.held === undefined) return obstacle
    const leftMs = this.held.expiresAt - now
    this.dueAt = now + (leftMs > 0 ? refreshDelayMs(leftMs, RETRY_MS) : RETRY_MS)
    // An unanswered renewal does not end the lease.
    if (obstacle === undefined && leftMs > 0) return this.obstacle
    await this.release()
    return obstacle
  }

  async #map(find: FindRouter, home: Gateway, now: number, signal: AbortSignal): Promise<Mapping> {
    const router = await find(home, signal, this.#onDebug)
    if (!isIPv4(router.ip) || scopeOfIp(router.ip) !== 'public') throw new NoPublicAddressError(router.ip)
    const before = this.held
    const request = { port: this.#port ?? home.port, isRenewal: before !== undefined, onDebug: this.#onDebug }
    const mapping = await mapPort(router, request, signal)
    this.#port = mapping.port
    this.held = { ...mapping, home, find, expiresAt: now + Math.min(mapping.leaseS, LEASE_SECONDS) * 1_000 }
    if (before !== undefined && before.port !== mapping.port && !router.replacesMappings)
      await this.#release({ ...before, router })
    return mapping
  }

  async #release(mapping: Mapping): Promise<void> {
    using limit = timeLimit(systemClock, RELEASE_TIMEOUT_MS)
    await releaseMapping(mapping, limit.signal).catch(error =>
      this.#onDebug(error, 'releasing a port mapping')
    )
  }
}

/**
 * Returns the delay until the next request: half of the remaining lifetime (RFC 6886, 3.3), clamped between
 * `MIN_REFRESH_MS` and `maxMs`.
 */
function refreshDelayMs(leftMs: number, maxMs: number): number {
  return Math.max(MIN_REFRESH_MS, Math.min(maxMs, leftMs / 2))
}
