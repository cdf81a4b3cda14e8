/**
 * Relays the hits of one query towards the requester: deduplicated, limited, and shared fairly among the
 * children.
 *
 * Every source (this node and each child) may forward an equal part of the limit immediately. Further hits
 * are buffered until all sources have responded, and then taken round-robin, so that a child with many hits
 * cannot crowd out the others.
 */
import { roundRobin } from '../../base/round-robin.ts'
import { MAX_QUERY_HIT_BYTES, MAX_QUERY_HITS } from '../../wire/limits.ts'
import type { WireHit } from '../../wire/search-message.ts'
import { MAX_BUFFERED_HIT_BYTES, MAX_BUFFERED_HITS, MAX_HIT_DEDUP_KEYS } from '../constants.ts'

export interface SizedHit {
  hit: WireHit
  /** The size in bytes of a frame that contains only this hit. */
  bytes: number
}

export interface HitRelayResult {
  pass: SizedHit[]
  /** The number of duplicate hits. */
  repeated: number
  /** The number of hits dropped because of a limit. */
  dropped: number
}

export class HitRelay<Source> {
  #forwardedHits = 0
  #forwardedBytes = 0
  #heldBytes = 0
  #released: boolean
  readonly #bySource = new Map<Source, { hits: number; bytes: number }>()
  readonly #held: Array<{ source: Source; sized: SizedHit }> = []
  readonly #known = new Set<string>()

  readonly #merges: boolean

  /**
   * @param released - true to forward hits immediately instead of buffering them until all neighbours have
   * responded
   * @param merges - false for hits that a provider's signed receipt covers, which must arrive as they were
   * sent
   */
  constructor(released = false, merges = true) {
    this.#merges = merges
    this.#released = released
  }

  get bufferedBytes(): number {
    return this.#heldBytes
  }

  /**
   * Accepts the hits of one source, and returns the hits to forward now.
   *
   * @param sources - the number of sources that share the limit
   * @param freeBytes - the bytes that may still be buffered, over all queries
   */
  acceptHits(
    source: Source,
    hits: readonly WireHit[],
    sources: number,
    freeBytes: number,
    sizeOf: (hit: WireHit) => number
  ): HitRelayResult {
    const result: HitRelayResult = { pass: [], repeated: 0, dropped: 0 }
    const used = this.#bySource.get(source) ?? { hits: 0, bytes: 0 }
    this.#bySource.set(source, used)
    let remaining = freeBytes
    const parts = this.#released ? 1 : sources
    for (const received of hits) {
      const hit = this.#merges ? this.#deduplicate(received) : received
      if (hit === undefined) {
        result.repeated++
        continue
      }
      const sized = { hit, bytes: sizeOf(hit) }
      const fair =
        used.hits < Math.floor(MAX_QUERY_HITS / parts) &&
        used.bytes + sized.bytes <= Math.floor(MAX_QUERY_HIT_BYTES / parts)
      if (fair && this.#fitsHitLimits(sized)) {
        used.hits++
        used.bytes += sized.bytes
        this.#forward(sized, result.pass)
      } else if (parts > 1 && this.#bufferHit(source, sized, remaining)) {
        remaining -= sized.bytes
      } else {
        result.dropped++
      }
    }
    return result
  }

  /**
   * Returns the buffered hits round-robin, up to the limit. Call when all sources have responded or timed
   * out.
   */
  flush(): HitRelayResult {
    const result: HitRelayResult = { pass: [], repeated: 0, dropped: 0 }
    for (const { sized } of roundRobin(this.#held.splice(0), ({ source }) => source)) {
      if (this.#fitsHitLimits(sized)) this.#forward(sized, result.pass)
      else result.dropped++
    }
    // The query stays in memory for minutes, so keep only the counts. Late hits are forwarded without being
    // buffered.
    this.#released = true
    this.#known.clear()
    this.#heldBytes = 0
    return result
  }

  /** Returns the hit without the providers already seen for its cid, or undefined if none remains. */
  #deduplicate(hit: WireHit): WireHit | undefined {
    const providers = hit.providers.filter(({ peer }) => !this.#known.has(`${hit.entry.cid} ${peer}`))
    if (providers.length === 0) return undefined
    for (const { peer } of providers) {
      if (!this.#released && this.#known.size < MAX_HIT_DEDUP_KEYS)
        this.#known.add(`${hit.entry.cid} ${peer}`)
    }
    return providers.length === hit.providers.length ? hit : { entry: hit.entry, providers }
  }

  #fitsHitLimits(sized: SizedHit): boolean {
    return this.#forwardedHits < MAX_QUERY_HITS && this.#forwardedBytes + sized.bytes <= MAX_QUERY_HIT_BYTES
  }

  #forward(sized: SizedHit, out: SizedHit[]): void {
    this.#forwardedHits++
    this.#forwardedBytes += sized.bytes
    out.push(sized)
  }

  #bufferHit(source: Source, sized: SizedHit, remaining: number): boolean {
    if (this.#held.length >= MAX_BUFFERED_HITS || this.#heldBytes + sized.bytes > MAX_BUFFERED_HIT_BYTES)
      return false
    if (sized.bytes > remaining) return false
    this.#held.push({ source, sized })
    this.#heldBytes += sized.bytes
    return true
  }
}
