/**
 * Hits that were found and are not shown yet. Their senders take turns at filling a page.
 */
import type { PeerKey } from '../../base/ports.ts'
import { withTags } from '../../wire/tags.ts'
import type { StageHit } from './hit-trust.ts'
import { mergeProviders } from './results.ts'

export class HitPool {
  /** By cid, in the order in which they came. */
  #hits = new Map<string, { hit: StageHit; order: number }>()
  /** The cids that each sender was the first to name. */
  #queues = new Map<PeerKey, Set<string>>()
  #added = 0

  get size(): number {
    return this.#hits.size
  }

  /** Senders that have hits here. */
  get senders(): Iterable<PeerKey> {
    return this.#queues.keys()
  }

  has(cid: string): boolean {
    return this.#hits.has(cid)
  }

  values(): IteratorObject<StageHit> {
    return this.#hits.values().map(({ hit }) => hit)
  }

  /** A second hit for a cid only adds providers and tags. */
  add(hit: StageHit): void {
    const { cid } = hit.entry
    const known = this.#hits.get(cid)
    if (known !== undefined) {
      const providers = mergeProviders(known.hit.providers, hit.providers)
      const entry = withTags(known.hit.entry, known.hit.entry.tags ?? hit.entry.tags)
      this.#hits.set(cid, { ...known, hit: { ...known.hit, providers, entry } })
      return
    }
    this.#hits.set(cid, { hit, order: this.#added++ })
    this.#queues.set(hit.from, (this.#queues.get(hit.from) ?? new Set()).add(cid))
  }

  delete(cid: string): void {
    const from = this.#hits.get(cid)?.hit.from
    const queue = from === undefined ? undefined : this.#queues.get(from)
    this.#hits.delete(cid)
    queue?.delete(cid)
    if (from !== undefined && queue?.size === 0) this.#queues.delete(from)
  }

  /**
   * Removes up to `room` hits, one of each sender in turn, and returns them in the order in which they came.
   *
   * @param turnsOf - the turns that each sender has had already
   * @param turns - the most that a sender may have
   */
  take(room: number, turnsOf?: ReadonlyMap<PeerKey, number>, turns = Number.POSITIVE_INFINITY): StageHit[] {
    const taken: Array<{ hit: StageHit; order: number }> = []
    const queues = new Map(this.#queues.entries().map(([sender, cids]) => [sender, cids.values()]))
    for (let turn = 0; turn < turns && queues.size > 0 && taken.length < room; turn++)
      for (const [sender, queue] of queues) {
        if (turn < (turnsOf?.get(sender) ?? 0) || taken.length === room) continue
        const { done, value: cid } = queue.next()
        if (done === true) queues.delete(sender)
        else taken.push(this.#hits.get(cid) as (typeof taken)[number])
      }
    for (const { hit } of taken) this.delete(hit.entry.cid)
    return taken.sort((a, b) => a.order - b.order).map(({ hit }) => hit)
  }

  copy(): HitPool {
    const copy = new HitPool()
    copy.#hits = new Map(this.#hits)
    copy.#queues = new Map(this.#queues.entries().map(([sender, cids]) => [sender, new Set(cids)]))
    copy.#added = this.#added
    return copy
  }
}
