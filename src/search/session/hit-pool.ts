/**
 * Hits that were found and are not shown yet, one for each cid.
 */
import type { PeerKey } from '../../base/ports.ts'
import { musicOf, withTags } from '../../wire/tags.ts'
import type { StageHit } from './hit-trust.ts'
import { isOwn, mergeProviders } from './results.ts'

export class HitPool {
  /** By cid, in the order in which they came. */
  #hits = new Map<string, StageHit>()

  get size(): number {
    return this.#hits.size
  }

  /** Senders that have hits here. */
  get senders(): Set<PeerKey> {
    return new Set(this.values().map(({ from }) => from))
  }

  values(): IteratorObject<StageHit> {
    return this.#hits.values()
  }

  /** A public hit replaces a restricted one: a private name must not appear in it. */
  add(hit: StageHit): void {
    const known = this.#hits.get(hit.entry.cid)
    if (known === undefined || (known.restricted && !hit.restricted)) this.#hits.set(hit.entry.cid, hit)
    else if (known.restricted === hit.restricted) this.#hits.set(hit.entry.cid, merged(known, hit))
  }

  delete(cid: string): void {
    this.#hits.delete(cid)
  }

  copy(): HitPool {
    const copy = new HitPool()
    copy.#hits = new Map(this.#hits)
    return copy
  }
}

/** It has this node's name for the file, or else the name that fits the query best. */
function merged(known: StageHit, hit: StageHit): StageHit {
  const isBetter = !isOwn(known) && (isOwn(hit) || (hit.score ?? 0) > (known.score ?? 0))
  const [named, other] = isBetter ? [hit, known] : [known, hit]
  return {
    ...known,
    entry: withTags(named.entry, musicOf(other.entry)),
    providers: mergeProviders(named.providers, other.providers),
    score: Math.max(known.score ?? 0, hit.score ?? 0)
  }
}
