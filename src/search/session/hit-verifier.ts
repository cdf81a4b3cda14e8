/**
 * Decides which hits a search trusts. A file reported by two peers, or by a peer that has passed a test, is
 * shown immediately. A file reported by only one peer is held back until that peer has been tested with a
 * decoy: a query that matches nothing. A peer that fabricates hits for every query also returns hits for the
 * decoy.
 * After a liar was recently detected, agreement between two untested peers is not enough, because they may be
 * colluding.
 *
 *   unknown ──has sent hits for a while──▶ tested ──no hits──▶ passed: its hits are shown
 *                                            │ └─no response──▶ silent: its hits are shown last
 *                                            └─hits──▶ liar: its hits are never shown
 *
 * By protocol, a probed neighbour without matches sends nothing, so its silence counts as a response. All
 * other peers always respond. Flood hits are attributed to their provider, never to a relay.
 *
 * Pure. The caller sends the decoys.
 */
import type { PeerKey } from '../../base/ports.ts'
import {
  DECOY_DELAY_MS,
  DECOY_GRACE_MS,
  DECOY_TIMEOUT_MS,
  DEFAULT_LIMIT,
  MAX_DECOYS,
  MAX_DECOYS_AFTER_LIAR_FOUND,
  MIN_PROBE_MS,
  ROWS_TO_CONFIRM
} from '../constants.ts'
import { allLocationsOf } from './hit-locations.ts'
import type { Reputation } from './reputation.ts'
import type { Hit, SearchStage } from './results.ts'

export interface StageHit extends Hit {
  stage: SearchStage
}

/** How a decoy is sent to a peer: as a neighbour probe, an index query or a `find` request. */
export type DecoyChannel = 'probe' | 'index' | 'find'

/**
 * A request to send a decoy query (one that matches nothing) to a single peer. Its cost is charged to the
 * search stage `stage`.
 */
export interface DecoyRequest {
  peer: PeerKey
  way: DecoyChannel
  stage: SearchStage
}

interface Sender {
  state: 'unknown' | 'tested' | 'passed' | 'liar' | 'silent'
  readonly way: DecoyChannel
  readonly stage: SearchStage
  /** The arrival time of the sender's first hit and, in `responseMs`, its delay after the query, in ms. */
  readonly firstHitAt: number
  readonly responseMs: number
  /** The deadline for the decoy response, while the state is `tested`. */
  endsAt: number
  /** The sender's withheld hits, by cid. */
  readonly held: Map<string, StageHit>
}

export interface HitVerifierOptions {
  reputation: Reputation
  /**
   * Called with the stage of each hit that is dropped because it came from a peer that failed a decoy test.
   */
  onFakeHit: (stage: SearchStage) => void
}

export class HitVerifier {
  readonly #options: HitVerifierOptions
  readonly #senders = new Map<PeerKey, Sender>()
  /**
   * For each cid whose hits are withheld until a decoy test, the peers that sent those hits, in order of
   * arrival.
   */
  readonly #sendersOf = new Map<string, Set<Sender>>()
  readonly #shown = new Set<string>()
  #decoys = 0
  #fakeHitCount = 0

  constructor(options: HitVerifierOptions) {
    this.#options = options
  }

  /** Whether a decoy response is pending. */
  get isAwaitingDecoyResponse(): boolean {
    return this.#sendersInState('tested').length > 0
  }

  /** Whether a sender with withheld hits can still be sent a decoy query. */
  get hasUntestedSenders(): boolean {
    return this.#decoys < this.#maxDecoys && this.#sendersInState('unknown').some(({ held }) => held.size > 0)
  }

  /**
   * The number of files whose hits are withheld until a sender passes a decoy test. The protocols limit how
   * many one sender can add.
   */
  get withheldFileCount(): number {
    return this.#sendersOf.size
  }

  /** The senders that have withheld hits and may still pass the decoy test. */
  get undecidedSenders(): PeerKey[] {
    return [...this.#senders].flatMap(([peer, { state, held }]) =>
      held.size > 0 && state !== 'silent' ? peer : []
    )
  }

  /** The number of hits dropped because they came from peers that failed a decoy test. */
  get fakeHitCount(): number {
    return this.#fakeHitCount
  }

  /**
   * Accepts, holds back or drops a hit.
   *
   * @param channel - how its sender can be tested; undefined if a test is impossible or unnecessary
   * @param requestedAt - when the query was sent to its sender
   * @returns the hits to show now
   */
  onHit(hit: StageHit, channel: DecoyChannel | undefined, requestedAt: number, now: number): StageHit[] {
    const { cid } = hit.entry
    if (channel === undefined) return [...this.#releaseHits([cid]), hit]
    const sender = this.#senderOf(hit, channel, requestedAt, now)
    if (sender.state === 'liar') {
      this.#dropFakeHit(hit)
      return []
    }
    if (this.#shown.has(cid)) return [hit]
    if (sender.state === 'passed') return [...this.#releaseHits([cid]), hit]
    this.#withholdHit(sender, hit)
    return (this.#sendersOf.get(cid)?.size ?? 0) > 1 && !this.#suspectsCollusion(now)
      ? this.#releaseHits([cid])
      : []
  }

  /**
   * Returns the decoy queries to send now, and marks their recipients as being tested.
   *
   * @param isFinalRound - no more hits will arrive
   * @param testsAll - tests every sender, because the best hit may come from any of them
   */
  takeDueDecoys(now: number, isFinalRound: boolean, testsAll = false): DecoyRequest[] {
    const requests: DecoyRequest[] = []
    if (this.withheldFileCount === 0) return requests
    const suspectsCollusion = this.#suspectsCollusion(now)
    const tested = this.#sendersInState('tested')
    const expected = new Set([...this.#shown, ...tested.flatMap(({ held }) => [...held.keys()])])
    const capacity = Math.min(this.#maxDecoys - this.#decoys, MAX_DECOYS - tested.length)
    for (const [peer, sender] of this.#senders) {
      const { state, way: channel, stage, firstHitAt, held } = sender
      if ((expected.size >= ROWS_TO_CONFIRM && !testsAll) || requests.length >= capacity) break
      // In `find` responses a provider reports only its own files, so waiting for a second sender is
      // pointless.
      const hasWaited =
        channel === 'find' || isFinalRound || suspectsCollusion || now >= firstHitAt + DECOY_DELAY_MS
      const newCids = [...held.keys()].filter(cid => !expected.has(cid))
      // Colluding peers report the same files. Testing them one at a time would last until the timeout.
      const isWorthTesting = newCids.length > 0 || (testsAll && this.#fakeHitCount > 0 && held.size > 0)
      if (state !== 'unknown' || !isWorthTesting || !hasWaited) continue
      this.#decoys++
      sender.state = 'tested'
      sender.endsAt = now + decoyTimeoutMs(sender)
      for (const cid of newCids) expected.add(cid)
      requests.push({ peer, way: channel, stage })
    }
    return requests
  }

  /**
   * Handles the response to a decoy.
   *
   * @param hits - the number of hits in the response; null if the decoy could not be sent or got no response
   * @returns the hits to show now
   */
  onResponse(peer: PeerKey, hits: number | null, now: number): StageHit[] {
    const sender = this.#senders.get(peer)
    if (sender === undefined) return []
    const { state } = sender
    if (hits !== null && hits > 0) {
      // A late response also counts: it exposes a peer that had passed the decoy test by staying silent.
      if (state === 'tested' || state === 'passed' || state === 'silent') this.#markAsLiar(peer, sender, now)
      return []
    }
    if (state !== 'tested' && state !== 'silent') return []
    if (hits !== null) return this.#markAsPassed(peer, sender, now)
    sender.state = 'silent'
    return []
  }

  /**
   * Times out overdue decoy queries.
   *
   * @returns the hits to show now
   */
  expire(now: number): StageHit[] {
    const shown: StageHit[] = []
    for (const [peer, sender] of this.#senders) {
      const graceMs = this.#fakeHitCount > 0 && sender.way === 'find' ? DECOY_GRACE_MS : 0
      if (sender.state !== 'tested' || now < sender.endsAt + graceMs) continue
      if (sender.way === 'probe') shown.push(...this.#markAsPassed(peer, sender, now))
      else sender.state = 'silent'
    }
    return shown
  }

  /**
   * Releases and returns the withheld hits of senders that were never tested, because the search reached its
   * limit of decoy queries.
   */
  releaseUntestedHits(): StageHit[] {
    return this.#releaseHits(this.#sendersInState('unknown').flatMap(({ held }) => [...held.keys()]))
  }

  /** Releases and returns all hits that are still withheld, to be shown last. */
  releaseAll(): StageHit[] {
    return this.#releaseHits([...this.#sendersOf.keys()])
  }

  get #maxDecoys(): number {
    return this.#fakeHitCount > 0 && this.#shown.size < DEFAULT_LIMIT
      ? MAX_DECOYS_AFTER_LIAR_FOUND
      : MAX_DECOYS
  }

  #sendersInState(state: Sender['state']): Sender[] {
    return [...this.#senders.values()].filter(sender => sender.state === state)
  }

  #senderOf(
    { from: peer, stage }: StageHit,
    channel: DecoyChannel,
    requestedAt: number,
    now: number
  ): Sender {
    let sender = this.#senders.get(peer)
    if (sender === undefined) {
      sender = {
        state: this.#options.reputation.verdictOf(peer, now) ?? 'unknown',
        way: channel,
        stage,
        firstHitAt: now,
        responseMs: now - requestedAt,
        endsAt: Number.POSITIVE_INFINITY,
        held: new Map()
      }
      this.#senders.set(peer, sender)
    }
    return sender
  }

  #withholdHit(sender: Sender, hit: StageHit): void {
    const { cid } = hit.entry
    const senders = this.#sendersOf.get(cid) ?? new Set()
    const held = sender.held.get(cid)
    if (held === undefined) sender.held.set(cid, hit)
    else sender.held.set(cid, { ...held, locations: allLocationsOf(held).concat(allLocationsOf(hit)) })
    this.#sendersOf.set(cid, senders.add(sender))
  }

  #dropFakeHit({ stage }: StageHit): void {
    this.#fakeHitCount++
    this.#options.onFakeHit(stage)
  }

  /** Marks these cids as shown, and returns their withheld hits. */
  #releaseHits(cids: readonly string[]): StageHit[] {
    return cids.flatMap(cid => {
      const senders = [...(this.#sendersOf.get(cid) ?? [])]
      this.#sendersOf.delete(cid)
      this.#shown.add(cid)
      return senders.map(({ held }) => {
        const hit = held.get(cid) as StageHit
        held.delete(cid)
        return hit
      })
    })
  }

  /** Whether a peer failed a decoy test recently. Colluding peers may then send the same hits. */
  #suspectsCollusion(now: number): boolean {
    return this.#options.reputation.hasLiars(now)
  }

  #markAsPassed(peer: PeerKey, sender: Sender, now: number): StageHit[] {
    sender.state = 'passed'
    this.#options.reputation.record(peer, 'passed', now)
    return this.#releaseHits([...sender.held.keys()])
  }

  #markAsLiar(peer: PeerKey, sender: Sender, now: number): void {
    this.#options.reputation.record(peer, 'liar', now)
    sender.state = 'liar'
    for (const [cid, hit] of sender.held) {
      this.#dropFakeHit(hit)
      const senders = this.#sendersOf.get(cid)
      senders?.delete(sender)
      if (senders?.size === 0) this.#sendersOf.delete(cid)
    }
    sender.held.clear()
  }
}

/**
 * Returns the decoy timeout. A neighbour gets twice its response time for the real query; silence for that
 * long counts as a response.
 */
function decoyTimeoutMs({ way: channel, responseMs }: Sender): number {
  // A provider gets extra time, so that a slow connection does not cause its hits to be shown last.
  if (channel === 'find') return Math.max(DECOY_TIMEOUT_MS, 1.5 * responseMs)
  if (channel === 'index') return DECOY_TIMEOUT_MS
  return Math.min(DECOY_TIMEOUT_MS, Math.max(MIN_PROBE_MS, 2 * responseMs))
}
