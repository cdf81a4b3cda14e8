/**
 * Checks whether a provider reported by another peer currently has a file, using the file protocol as a
 * download would.
 */
import type { Clock, PeerKey } from '../../../../base/ports.ts'
import { SeenTable } from '../../../../base/seen-table.ts'
import type { ProviderCheck } from '../../../network/search/ports.ts'
import { timeLimit } from '../../../timing/time-limit.ts'
import type { BlockClient, HaveResponse } from '../download-ports.ts'

/** The timeout for checking one provider, including any dial, in ms. */
const TIMEOUT_MS = 1_500
/**
 * The part of TIMEOUT_MS allowed for looking up the provider's address, in ms. The rest is left for the dial.
 */
const LOCATE_MS = 1_000
/**
 * The maximum number of concurrent address lookups. Each queries a dozen peers or more, which would otherwise
 * multiply the cost of a search.
 */
const MAX_LOCATING = 2
/** How long an address lookup is remembered, in ms, and for how many peers. */
const LOCATED_MS = 60_000
const MAX_LOCATED = 1_024

export interface ProviderProbeOptions {
  client: Pick<BlockClient, 'open'>
  /** Whether the peer is connected or has a known address. */
  canReach(peer: PeerKey): boolean
  /** Connects to a peer if that is allowed; rejects if the peer is unreachable. */
  reach(peer: PeerKey, signal: AbortSignal): Promise<void>
  /**
   * Looks up a peer's address by querying other peers. May reject. Undefined if lookups are not available.
   */
  locate?: ((peer: PeerKey, signal: AbortSignal) => Promise<void>) | undefined
  clock: Clock
}

export class ProviderProbe implements ProviderCheck {
  readonly #options: ProviderProbeOptions
  readonly #located: SeenTable<PeerKey, number>
  readonly #locating = new Map<PeerKey, Promise<void>>()

  constructor(options: ProviderProbeOptions) {
    this.#options = options
    this.#located = new SeenTable(
      { lifetimeMs: LOCATED_MS, capacity: MAX_LOCATED },
      options.clock.steadyNow()
    )
  }

  async has(peer: PeerKey, cid: string, ended: AbortSignal): Promise<boolean | null> {
    const { client, clock } = this.#options
    using limit = timeLimit(clock, TIMEOUT_MS, ended)
    const { signal } = limit

    try {
      await this.reach(peer, signal, MAX_LOCATING)
      const session = await client.open(peer, { signal })
      try {
        return hasContent(await session.have(cid, 0, { signal }))
      } finally {
        await session.close()
      }
    } catch {
      // A failed or timed-out check does not show whether the peer has the file.
      return null
    }
  }

  /**
   * Connects to a peer, first looking up its address if necessary.
   * @param maxLocating - the maximum number of concurrent lookups
   */
  async reach(peer: PeerKey, signal: AbortSignal, maxLocating = Number.POSITIVE_INFINITY): Promise<void> {
    const { canReach, reach } = this.#options
    if (!canReach(peer)) await (this.#locating.get(peer) ?? this.#locate(peer, signal, maxLocating))
    await reach(peer, signal)
  }

  /** Looks up a peer's address, at most once per LOCATED_MS. */
  async #locate(peer: PeerKey, signal: AbortSignal, maxLocating: number): Promise<void> {
    const { locate, clock } = this.#options
    const now = clock.steadyNow()
    const at = this.#located.get(peer) ?? Number.NEGATIVE_INFINITY
    const wasLocatedRecently = now - at < LOCATED_MS
    if (locate === undefined || this.#locating.size >= maxLocating || wasLocatedRecently) return

    this.#located.set(peer, now, now)
    using limit = timeLimit(clock, LOCATE_MS, signal)
    const locating = locate(peer, limit.signal).finally(() => this.#locating.delete(peer))
    this.#locating.set(peer, locating)
    await locating
  }
}

function hasContent(response: HaveResponse): boolean | null {
  if (response.kind === 'have') return response.bits.some(byte => byte !== 0)
  // `bad-request` means that the peer has the cid as a folder, which has no blocks to report.
  if (response.reason === 'bad-request') return true
  return response.reason === 'not-found' || response.reason === 'changed' ? false : null
}
