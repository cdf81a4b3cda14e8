/**
 * Hits that were found and are not shown yet, one for each cid.
 */
import type { PeerKey } from '../../base/ports.ts'
import { musicMetadataOf, withTags } from '../../wire/tags.ts'
import type { StageHit } from './hit-verifier.ts'
import { isOwnHit, mergeProviders } from './results.ts'

export class HitPool {
  /** The hits by cid, in order of arrival. */
  #hits = new Map<string, StageHit>()

  get size(): number {
    return this.#hits.size
  }

  /** The peers that sent the hits that are not shown yet. */
  get senders(): Set<PeerKey> {
    return new Set(this.values().map(({ from }) => from))
  }

  values(): IteratorObject<StageHit> {
    return this.#hits.values()
  }

  /**
   * Adds or merges a hit. A public hit replaces a restricted one, because a file name from a restricted share
   * must not appear in a public hit.
   */
  add(hit: StageHit): void {
    const known = this.#hits.get(hit.entry.cid)
    if (known === undefined || (known.restricted && !hit.restricted)) this.#hits.set(hit.entry.cid, hit)
    else if (known.restricted === hit.restricted) this.#hits.set(hit.entry.cid, merged(known, hit))
  }

  delete(cid: string): void {
    this.#hits.delete(cid)
  }

  clone(): HitPool {
    const copy = new HitPool()
    copy.#hits = new Map(this.#hits)
    return copy
  }
}

/**
 * Merges two hits for one cid. The result uses this node's name for the file, or else the name that best
 * matches the query.
 */
function merged(known: StageHit, hit: StageHit): StageHit {
  const isBetter = !isOwnHit(known) && (isOwnHit(hit) || (hit.score ?? 0) > (known.score ?? 0))
  const [named, other] = isBetter ? [hit, known] : [known, hit]
  return {
    ...known,
    entry: withTags(named.entry, musicMetadataOf(other.entry)),
    providers: mergeProviders(named.providers, other.providers),
    score: Math.max(known.score ?? 0, hit.score ?? 0)
  }
}
