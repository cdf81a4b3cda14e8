/**
 * The daily quota of bytes that this node relays for other peers. Pure.
 *
 * Usage is counted per network (an IPv4 address or an IPv6 /48), because a new PeerId costs nothing. A
 * circuit without quota still gets enough for a search and a few messages.
 */
import { PeerRateLimiters } from '../base/peer-token-buckets.ts'
import { TokenBucket } from '../base/token-bucket.ts'

const DAY_S = 24 * 60 * 60
/**
 * One network (an IPv4 address or an IPv6 /48) gets this fraction of the daily total, but at least
 * `MIN_NETWORK_BYTES`.
 */
const NETWORK_SHARE = 1 / 16
const MIN_NETWORK_BYTES = 64 * 1024 * 1024
/** The maximum number of networks tracked. The least recently active one is evicted. */
const MAX_NETWORKS = 4_096
/** The bytes that every relay circuit may carry, even when the daily quota is used up. */
const MIN_CIRCUIT_BYTES = 128 * 1024
const MIN_CIRCUIT_MS = 2 * 60_000
/** A quota refills continuously, so it counts as used up while less than this fraction is left. */
const LOW_SHARE = 1 / 20

export interface QuotaUse {
  /** The daily quotas, in total and per network. */
  totalBytes: number
  networkBytes: number
  isTotalUsedUp: boolean
  networksUsedUp: number
}

/** The limits of a circuit. Without `ms`, it lasts until its bytes are used up. */
export interface CircuitAllowance {
  bytes: number
  ms?: number
}

export class RelayQuota {
  readonly #all: TokenBucket
  readonly #networks: PeerRateLimiters<TokenBucket, string>
  readonly #totalBytes: number
  readonly #networkBytes: number

  /**
   * @param bytes - the daily total for all networks
   * @param isGroup - whether the peers are group members, which are limited only by the total
   */
  constructor(bytes: number, now: number, isGroup = false) {
    this.#all = new TokenBucket(daily(bytes), now)
    this.#totalBytes = bytes
    this.#networkBytes = isGroup ? bytes : Math.max(MIN_NETWORK_BYTES, bytes * NETWORK_SHARE)
    const each = daily(this.#networkBytes)
    this.#networks = new PeerRateLimiters(at => new TokenBucket(each, at), MAX_NETWORKS)
  }

  /** Returns the allowance for a new circuit between two networks. */
  grant(networks: readonly string[], now: number): CircuitAllowance {
    const bytes = Math.floor(Math.min(...this.#bucketsFor(networks, now).map(each => each.available(now))))
    return bytes > MIN_CIRCUIT_BYTES ? { bytes } : { bytes: MIN_CIRCUIT_BYTES, ms: MIN_CIRCUIT_MS }
  }

  /** Charges relayed bytes. Returns false if the total quota or that of either network is used up. */
  spend(networks: readonly string[], bytes: number, now: number): boolean {
    const buckets = this.#bucketsFor(networks, now)
    for (const bucket of buckets) bucket.charge(bytes, now)
    return buckets.every(bucket => bucket.available(now) > 0)
  }

  usage(now: number): QuotaUse {
    const [totalBytes, networkBytes] = [this.#totalBytes, this.#networkBytes]
    const isLow = (bucket: TokenBucket, bytes: number): boolean => bucket.available(now) < bytes * LOW_SHARE
    return {
      totalBytes,
      networkBytes,
      isTotalUsedUp: isLow(this.#all, totalBytes),
      networksUsedUp: [...this.#networks.values()].filter(bucket => isLow(bucket, networkBytes)).length
    }
  }

  #bucketsFor(networks: readonly string[], now: number): TokenBucket[] {
    return [this.#all, ...[...new Set(networks)].map(network => this.#networks.forPeer(network, now))]
  }
}

function daily(bytes: number): { perSecond: number; burst: number } {
  return { perSecond: bytes / DAY_S, burst: bytes }
}
