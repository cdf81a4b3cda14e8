/**
 * The devices whose offers are accepted without a question, up to a daily limit.
 */
import type { Clock, PeerKey } from '../../base/ports.ts'

/** For each device. Larger offers wait for an answer. */
export const DAILY_BYTES = 2e9
/** Every offer counts as at least this much, which limits their number. */
const MIN_OFFER_BYTES = 2e6
const DAY_MS = 24 * 60 * 60_000

interface Store {
  load(): Promise<PeerKey[]>
  save(peers: PeerKey[]): Promise<void>
}

export class AcceptedSenders {
  readonly #store: Store
  readonly #clock: Clock
  readonly #days = new Map<PeerKey, { endsAt: number; bytes: number }>()
  #peers = new Set<PeerKey>()

  constructor(store: Store, clock: Clock) {
    this.#store = store
    this.#clock = clock
  }

  async start(): Promise<void> {
    this.#peers = new Set(await this.#store.load())
  }

  list(): PeerKey[] {
    return [...this.#peers]
  }

  async add(peer: PeerKey): Promise<void> {
    if (this.#peers.has(peer)) return
    await this.#store.save([...this.#peers.add(peer)]).catch(error => {
      this.#peers.delete(peer)
      throw error
    })
  }

  async remove(peer: PeerKey): Promise<void> {
    if (this.#peers.delete(peer)) await this.#store.save(this.list())
  }

  /** An accepted offer counts against the limit. */
  judge(peer: PeerKey, size: number): 'accept' | 'ask' | 'over-limit' {
    if (!this.#peers.has(peer)) return 'ask'
    const now = this.#clock.steadyNow()
    const last = this.#days.get(peer)
    const day = last !== undefined && now < last.endsAt ? last : { endsAt: now + DAY_MS, bytes: 0 }
    const bytes = day.bytes + Math.max(size, MIN_OFFER_BYTES)
    if (bytes > DAILY_BYTES) return 'over-limit'
    this.#days.set(peer, { ...day, bytes })
    return 'accept'
  }
}
