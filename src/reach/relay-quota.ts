/**
 * How much this node passes on for others. Pure.
 *
 * Counted by network, an IPv4 address or an IPv6 /48: a new PeerId costs nothing. A circuit without quota still gets what a
 * search and a few messages take.
 */
import { PeerRates } from '../base/peer-buckets.ts'
import { TokenBucket } from '../base/token-bucket.ts'

const DAY_S = 24 * 60 * 60
/** One network gets this part of the daily total, and at least the minimum. */
const NETWORK_SHARE = 1 / 16
const MIN_NETWORK_BYTES = 64 * 1024 * 1024
/** Networks that are remembered; the one silent longest makes room. */
const MAX_NETWORKS = 4_096
/** What a circuit gets in any case. */
const LEAST_BYTES = 128 * 1024
const LEAST_MS = 2 * 60_000
/** A quota refills continuously, so it counts as used up while less than this part is left. */
const LOW_SHARE = 1 / 20

export interface QuotaUse {
  /** Per day, in total and for each network. */
  totalBytes: number
  networkBytes: number
  isTotalUsedUp: boolean
  networksUsedUp: number
}

/** How long a circuit may last; `ms` absent: as long as its bytes. */
export interface CircuitAllowance {
  bytes: number
  ms?: number
}

export class RelayQuota {
  readonly #all: TokenBucket
  readonly #networks: PeerRates<TokenBucket, string>
  readonly #totalBytes: number
  readonly #networkBytes: number

  /** @param bytes - for all together, a day @param isGroup - members are limited only by the total */
  constructor(bytes: number, now: number, isGroup = false) {
    this.#all = new TokenBucket(daily(bytes), now)
    this.#totalBytes = bytes
    this.#networkBytes = isGroup ? bytes : Math.max(MIN_NETWORK_BYTES, bytes * NETWORK_SHARE)
    const each = daily(this.#networkBytes)
    this.#networks = new PeerRates(at => new TokenBucket(each, at), MAX_NETWORKS)
  }

  /** For a circuit between two networks. */
  grant(networks: readonly string[], now: number): CircuitAllowance {
    const bytes = Math.floor(Math.min(...this.#buckets(networks, now).map(each => each.available(now))))
    return bytes > LEAST_BYTES ? { bytes } : { bytes: LEAST_BYTES, ms: LEAST_MS }
  }

  /** Counts what was passed on. False: nothing is left for these two. */
  spend(networks: readonly string[], bytes: number, now: number): boolean {
    const buckets = this.#buckets(networks, now)
    for (const bucket of buckets) bucket.charge(bytes, now)
    return buckets.every(bucket => bucket.available(now) > 0)
  }

  use(now: number): QuotaUse {
    const [totalBytes, networkBytes] = [this.#totalBytes, this.#networkBytes]
    const isLow = (bucket: TokenBucket, bytes: number): boolean => bucket.available(now) < bytes * LOW_SHARE
    return {
      totalBytes,
      networkBytes,
      isTotalUsedUp: isLow(this.#all, totalBytes),
      networksUsedUp: [...this.#networks.values()].filter(bucket => isLow(bucket, networkBytes)).length
    }
  }

  #buckets(networks: readonly string[], now: number): TokenBucket[] {
    return [this.#all, ...[...new Set(networks)].map(network => this.#networks.of(network, now))]
  }
}

function daily(bytes: number): { perSecond: number; burst: number } {
  return { perSecond: bytes / DAY_S, burst: bytes }
}
