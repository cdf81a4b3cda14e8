/**
 * The exchange by which a receiver (the initiator) and the sender prove to each other that they know the same
 * code.
 *
 *   initiator ── sid, share ──▶ sender    an attempt is reserved
 *             ◀── share ───────           the attempt is released if no tag arrives
 *             ── tag ─────────▶           a wrong tag uses up the attempt; five invalidate the code
 *             ◀── tag ─────────           the initiator trusts nothing before this tag
 *
 * The initiator sends its tag first, so a peer without the code receives nothing against which it could test
 * a guess.
 */
import type { PeerKey, Random } from '../base/ports.ts'
import { type BucketRate, TokenBucket } from '../base/token-bucket.ts'
import { CPACE_SESSION_ID_BYTES, MAX_WRONG_CODE_ATTEMPTS } from '../wire/limits.ts'
import {
  type CpaceParty,
  confirmationTagOf,
  isSameTag,
  publicShareOf,
  sampleScalar,
  sessionKey
} from './cpace.ts'

/**
 * The rate limit for key exchange requests from all peers together. Each takes a few milliseconds of CPU
 * time.
 */
const REQUEST_RATE: Readonly<BucketRate> = { perSecond: 2, burst: 20 }

/** The maximum number of receivers of a reusable transfer code. */
export const MAX_RECEIVERS = 1_000

/**
 * Why a key exchange is refused. `wrong`: wrong secret; `busy`: no attempt is available now; `used`: another
 * peer has redeemed the code; `over`: the code has expired or been invalidated; `no-invitation`: the peer
 * wants an invitation, but the code carries files.
 */
export type ExchangeRefusal = 'wrong' | 'busy' | 'used' | 'over' | 'no-invitation'

export interface ExchangeRequest {
  sid: Uint8Array
  share: Uint8Array
}

export interface ExchangeParties {
  initiator: PeerKey
  sender: PeerKey
}

/** The initiator's side of one run of the key exchange. */
export class ExchangeInitiator {
  readonly request: ExchangeRequest
  readonly #scalar: Uint8Array
  readonly #parties: ExchangeParties
  #expected: Uint8Array | undefined

  /** @param parties - the peer ids, as authenticated by the connection */
  constructor(secret: string, parties: ExchangeParties, random: Random) {
    const sid = Uint8Array.from(random.bytes(CPACE_SESSION_ID_BYTES))
    this.#scalar = sampleScalar(random)
    this.#parties = parties
    this.request = { sid, share: publicShareOf(this.#scalar, inputs(secret, sid)) }
  }

  /**
   * Takes the sender's key share, and returns the initiator's confirmation tag.
   * @throws CpaceError if the share is invalid
   */
  prove(share: Uint8Array): Uint8Array {
    const { sid } = this.request
    const [initiator, sender] = parties(this.#parties, this.request.share, share)
    const key = sessionKey(this.#scalar, share, sid, [initiator, sender])
    this.#expected = confirmationTagOf(sender, key, sid)
    return confirmationTagOf(initiator, key, sid)
  }

  /** Whether the sender's confirmation tag proves that it also knows the code. */
  isValidSenderTag(tag: Uint8Array): boolean {
    return this.#expected !== undefined && isSameTag(this.#expected, tag)
  }
}

interface Run {
  /** The confirmation tag expected from an initiator that knows the code. `ours` is the sender's tag. */
  expected: Uint8Array
  ours: Uint8Array
}

export interface ExchangeResponderOptions {
  secret: string
  self: PeerKey
  /** Whether several receivers may use the transfer code, rather than only one. */
  keep: boolean
  /** The expiry time of the transfer code, in ms since the epoch. */
  endsAt: number
  random: Random
}

/** The sender's side of all key exchanges for one transfer code. */
export class ExchangeResponder {
  readonly #options: ExchangeResponderOptions
  readonly #rate: TokenBucket
  /**
   * The key exchanges that are waiting for the initiator's confirmation tag. Each reserves one of the code's
   * limited attempts.
   */
  readonly #runs = new Map<PeerKey, Run>()
  readonly #receivers = new Set<PeerKey>()
  #wrongTags = 0

  constructor(options: ExchangeResponderOptions, now: number) {
    this.#options = options
    this.#rate = new TokenBucket(REQUEST_RATE, now)
  }

  get wrongTagCount(): number {
    return this.#wrongTags
  }

  get hasTooManyWrongTags(): boolean {
    return this.#wrongTags >= MAX_WRONG_CODE_ATTEMPTS
  }

  /**
   * Handles a key exchange request: reserves one of the limited attempts at the transfer code's secret, and
   * returns the sender's key share.
   * @throws CpaceError if the initiator's share is invalid
   */
  onRequest(initiator: PeerKey, { sid, share }: ExchangeRequest, now: number): Uint8Array | ExchangeRefusal {
    const { secret, self, keep, endsAt, random } = this.#options
    if (this.hasTooManyWrongTags || now >= endsAt) return 'over'
    if (!keep && this.#receivers.size > 0 && !this.#receivers.has(initiator)) return 'used'
    const isFull =
      this.#wrongTags + this.#runs.size >= MAX_WRONG_CODE_ATTEMPTS ||
      (this.#receivers.size >= MAX_RECEIVERS && !this.#receivers.has(initiator))
    if (isFull || this.#runs.has(initiator) || !this.#rate.take(1, now)) return 'busy'
    const scalar = sampleScalar(random)
    const ours = publicShareOf(scalar, inputs(secret, sid))
    const both = parties({ initiator, sender: self }, share, ours)
    const key = sessionKey(scalar, share, sid, both)
    this.#runs.set(initiator, {
      expected: confirmationTagOf(both[0], key, sid),
      ours: confirmationTagOf(both[1], key, sid)
    })
    return ours
  }

  /**
   * Verifies the initiator's confirmation tag. If it is correct, grants the peer access to the transfer and
   * returns the sender's tag.
   *
   * @param refusal - the response to a correct tag instead, which leaves the code unused
   */
  onTag(initiator: PeerKey, tag: Uint8Array, refusal?: ExchangeRefusal): Uint8Array | ExchangeRefusal {
    const run = this.#runs.get(initiator)
    if (!this.#runs.delete(initiator) || run === undefined) return 'busy'
    if (!isSameTag(run.expected, tag)) {
      this.#wrongTags++
      return 'wrong'
    }
    if (refusal !== undefined) return refusal
    // A concurrent key exchange by another peer finished first.
    if (!this.#options.keep && this.#receivers.size > 0 && !this.#receivers.has(initiator)) return 'used'
    this.#receivers.add(initiator)
    return run.ours
  }

  /**
   * Releases the attempt at the transfer code that was reserved for the peer, if any, because its
   * confirmation tag will not arrive.
   */
  onAbort(initiator: PeerKey): void {
    this.#runs.delete(initiator)
  }

  /** Whether this peer has access to the transfer. */
  isAuthorised(peer: PeerKey): boolean {
    return peer === this.#options.self || this.#receivers.has(peer)
  }
}

function inputs(secret: string, sid: Uint8Array) {
  return { prs: Buffer.from(secret), ci: new Uint8Array(0), sid }
}

/**
 * Builds the public CPace values of the initiator and the sender, binding each role and PeerId into the
 * associated data. A man in the middle fails, because its PeerId differs from both.
 */
function parties(
  { initiator, sender }: ExchangeParties,
  ...shares: [Uint8Array, Uint8Array]
): [CpaceParty, CpaceParty] {
  return [
    { share: shares[0], data: Buffer.from(`asker ${initiator}`) },
    { share: shares[1], data: Buffer.from(`sender ${sender}`) }
  ]
}
