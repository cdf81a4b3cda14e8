/**
 * The devices whose transfer offers are accepted without prompting the user, up to a daily limit.
 */
import type { Clock, PeerKey } from '../../../base/ports.ts'

/** The daily limit per device. An offer that would exceed it waits for the user's answer. */
export const MAX_DAILY_BYTES = 2e9
/** Every offer counts as at least this size, which limits the number of offers per day. */
const MIN_OFFER_BYTES = 2e6
const DAY_MS = 24 * 60 * 60_000

interface AcceptedSenderStore {
  load(): Promise<PeerKey[]>
  save(peers: PeerKey[]): Promise<void>
}

export class AcceptedSenders {
  readonly #store: AcceptedSenderStore
  readonly #clock: Clock
  readonly #days = new Map<PeerKey, { endsAt: number; bytes: number }>()
  #peers = new Set<PeerKey>()

  constructor(store: AcceptedSenderStore, clock: Clock) {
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

  /**
   * Decides whether an offer is accepted automatically. An accepted offer counts against the device's daily
   * limit.
   */
  admit(peer: PeerKey, size: number): 'accept' | 'ask' | 'over-limit' {
    if (!this.#peers.has(peer)) return 'ask'
    const now = this.#clock.steadyNow()
    const last = this.#days.get(peer)
    const day = last !== undefined && now < last.endsAt ? last : { endsAt: now + DAY_MS, bytes: 0 }
    const bytes = day.bytes + Math.max(size, MIN_OFFER_BYTES)
    if (bytes > MAX_DAILY_BYTES) return 'over-limit'
    this.#days.set(peer, { ...day, bytes })
    return 'accept'
  }
}
