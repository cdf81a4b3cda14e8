/**
 * The exchange by which asker and sender prove to one another that they know the same code.
 *
 *   asker  ── sid, share ──▶  sender    a try is taken
 *          ◀── share ───────            given back when no tag comes
 *          ── tag ─────────▶            wrong: the try is gone, and after five of them the code
 *          ◀── tag ─────────            the asker believes nothing before this one
 *
 * The asker's tag comes first: who asks without the code gets nothing with which a guess could be tested.
 */
import type { PeerKey, Random } from '../base/ports.ts'
import { type BucketRate, TokenBucket } from '../base/token-bucket.ts'
import { SID_BYTES } from '../wire/limits.ts'
import { type CpaceParty, isSameTag, sampleScalar, sessionKey, shareOf, tagOf } from './cpace.ts'

/** Wrong tags that end a code. Of 1,680,000 secrets five are tested. */
export const MAX_WRONG_TAGS = 5
/** Asks that are answered, of all peers together: each takes some milliseconds of CPU. */
const ASK_RATE: Readonly<BucketRate> = { perSecond: 2, burst: 20 }

/** Peers that can get what one code is for, when it is kept for several. */
export const MAX_RECEIVERS = 1_000

/** `wrong`: the secret; `busy`: all tries are taken now; `used`: by somebody else; `over`: it is no code any more. */
export type Refusal = 'wrong' | 'busy' | 'used' | 'over'

export interface ExchangeRequest {
  sid: Uint8Array
  share: Uint8Array
}

export interface Parties {
  asker: PeerKey
  sender: PeerKey
}

/** The asker's side of one run. */
export class ExchangeInitiator {
  readonly ask: ExchangeRequest
  readonly #scalar: Uint8Array
  readonly #parties: Parties
  #expected: Uint8Array | undefined

  /** @param parties - as the connection proved them */
  constructor(secret: string, parties: Parties, random: Random) {
    const sid = Uint8Array.from(random.bytes(SID_BYTES))
    this.#scalar = sampleScalar(random)
    this.#parties = parties
    this.ask = { sid, share: shareOf(this.#scalar, inputs(secret, sid)) }
  }

  /** The sender has answered. Gives our tag. @throws CpaceError for a share that is none */
  prove(share: Uint8Array): Uint8Array {
    const { sid } = this.ask
    const [asker, sender] = parties(this.#parties, this.ask.share, share)
    const key = sessionKey(this.#scalar, share, sid, [asker, sender])
    this.#expected = tagOf(sender, key, sid)
    return tagOf(asker, key, sid)
  }

  /** Whether the tag of the sender says that it knows the code, too. */
  isProof(tag: Uint8Array): boolean {
    return this.#expected !== undefined && isSameTag(this.#expected, tag)
  }
}

interface Run {
  /** The asker's tag, if it knows the code; and ours. */
  expected: Uint8Array
  ours: Uint8Array
}

export interface GuardOptions {
  secret: string
  self: PeerKey
  /** Several may take what is sent; else one. */
  keep: boolean
  /** ms since the epoch. */
  endsAt: number
  random: Random
}

/** The sender's side of all runs of one code. */
export class CodeGuard {
  readonly #options: GuardOptions
  readonly #rate: TokenBucket
  /** Runs that wait for the asker's tag. Each holds a try. */
  readonly #runs = new Map<PeerKey, Run>()
  readonly #takers = new Set<PeerKey>()
  #wrong = 0

  constructor(options: GuardOptions, now: number) {
    this.#options = options
    this.#rate = new TokenBucket(ASK_RATE, now)
  }

  /** Wrong tags so far. */
  get wrong(): number {
    return this.#wrong
  }

  get isGuessed(): boolean {
    return this.#wrong >= MAX_WRONG_TAGS
  }

  /** Gives our share, and takes a try. @throws CpaceError for a share that is none */
  onAsk(asker: PeerKey, { sid, share }: ExchangeRequest, now: number): Uint8Array | Refusal {
    const { secret, self, keep, endsAt, random } = this.#options
    if (this.isGuessed || now >= endsAt) return 'over'
    if (!keep && this.#takers.size > 0 && !this.#takers.has(asker)) return 'used'
    const isFull =
      this.#wrong + this.#runs.size >= MAX_WRONG_TAGS ||
      (this.#takers.size >= MAX_RECEIVERS && !this.#takers.has(asker))
    if (isFull || this.#runs.has(asker) || !this.#rate.take(1, now)) return 'busy'
    const scalar = sampleScalar(random)
    const ours = shareOf(scalar, inputs(secret, sid))
    const both = parties({ asker, sender: self }, share, ours)
    const key = sessionKey(scalar, share, sid, both)
    this.#runs.set(asker, { expected: tagOf(both[0], key, sid), ours: tagOf(both[1], key, sid) })
    return ours
  }

  /** Gives our tag when that of the asker is right: what is sent is for this peer then. */
  onTag(asker: PeerKey, tag: Uint8Array): Uint8Array | Refusal {
    const run = this.#runs.get(asker)
    if (!this.#runs.delete(asker) || run === undefined) return 'busy'
    if (!isSameTag(run.expected, tag)) {
      this.#wrong++
      return 'wrong'
    }
    // Another one was quicker, while both had a try.
    if (!this.#options.keep && this.#takers.size > 0 && !this.#takers.has(asker)) return 'used'
    this.#takers.add(asker)
    return run.ours
  }

  /** No tag comes any more: the try is given back, if one was taken. */
  onGone(asker: PeerKey): void {
    this.#runs.delete(asker)
  }

  /** Whether what is sent is open to this peer. */
  isFor(peer: PeerKey): boolean {
    return peer === this.#options.self || this.#takers.has(peer)
  }
}

function inputs(secret: string, sid: Uint8Array) {
  return { prs: Buffer.from(secret), ci: new Uint8Array(0), sid }
}

/** Asker and sender, each with its role and PeerId: who passes shares on between two others has another PeerId than either. */
function parties({ asker, sender }: Parties, ...shares: [Uint8Array, Uint8Array]): [CpaceParty, CpaceParty] {
  return [
    { share: shares[0], data: Buffer.from(`asker ${asker}`) },
    { share: shares[1], data: Buffer.from(`sender ${sender}`) }
  ]
}
