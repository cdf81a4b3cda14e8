/**
 * Which hits a search believes. A file that two peers name, or one that passed a test, is shown at once. A file that one
 * peer alone names is held back until that peer was sent a decoy: a query that nothing can match. A peer that invents hits
 * for every query answers the decoy, too.
 * A node that met a liar lately does not believe two strangers either, who may be accomplices.
 *
 *   unknown ──has sent hits for a while──▶ tested ──no hits──▶ passed: its hits are shown
 *                                            │ └─no answer──▶ silent: its hits are shown last
 *                                            └─hits──▶ liar: its hits are never shown
 *
 * A probed neighbour that has nothing stays silent by protocol, so its silence is an answer; everybody else always answers.
 * The hits of a flood are held against their provider, never against a relay.
 *
 * Pure. The caller sends the decoys.
 */
import type { PeerKey } from '../../base/ports.ts'
import {
  CONFIRMED_ROWS,
  DECOY_DELAY_MS,
  DECOY_GRACE_MS,
  DECOY_MS,
  DEFAULT_LIMIT,
  MAX_DECOYS,
  MAX_DECOYS_AMONG_LIARS,
  MIN_PROBE_MS
} from '../constants.ts'
import type { Reputation } from './reputation.ts'
import type { Hit, SearchStage } from './results.ts'

export interface StageHit extends Hit {
  stage: SearchStage
}

/** How a sender is asked: as a neighbour, as a server of the index, or as a provider. */
export type DecoyChannel = 'probe' | 'index' | 'find'

/** Ask this peer alone for what cannot exist. `stage` is charged for it. */
export interface DecoyRequest {
  peer: PeerKey
  way: DecoyChannel
  stage: SearchStage
}

interface Sender {
  state: 'unknown' | 'tested' | 'passed' | 'liar' | 'silent'
  readonly way: DecoyChannel
  readonly stage: SearchStage
  /** When its first hit came, and how long after the question, ms. */
  readonly firstHitAt: number
  readonly answerMs: number
  /** While tested: when its time is over. */
  endsAt: number
  /** Its hits that are held back, by cid. */
  readonly held: Map<string, StageHit>
}

export interface HitTrustOptions {
  reputation: Reputation
  /** A liar's hit of this stage is never shown. */
  onLie?: (stage: SearchStage) => void
}

export class HitTrust {
  readonly #options: HitTrustOptions
  readonly #senders = new Map<PeerKey, Sender>()
  /** Senders of each cid that is held, first one first. */
  readonly #sendersOf = new Map<string, Set<Sender>>()
  readonly #shown = new Set<string>()
  #decoys = 0
  #lies = 0

  constructor(options: HitTrustOptions) {
    this.#options = options
  }

  /** A decoy is not answered yet. */
  get isWaiting(): boolean {
    return this.#inState('tested').length > 0
  }

  /** A sender with held hits can still be sent a decoy. */
  get hasUntested(): boolean {
    return this.#decoys < this.#maxDecoys && this.#inState('unknown').some(({ held }) => held.size > 0)
  }

  /** Files that are held back. The protocols limit what one sender can add. */
  get held(): number {
    return this.#sendersOf.size
  }

  /** Senders whose hits are held back, and that may still pass. */
  get undecided(): PeerKey[] {
    return [...this.#senders].flatMap(([peer, { state, held }]) =>
      held.size > 0 && state !== 'silent' ? peer : []
    )
  }

  /** Hits of liars that were not shown. */
  get lies(): number {
    return this.#lies
  }

  /**
   * @param way - how its sender can be tested; undefined: it cannot, or need not
   * @param askedAt - when its sender was asked
   * @returns what is to be shown now
   */
  onHit(hit: StageHit, way: DecoyChannel | undefined, askedAt: number, now: number): StageHit[] {
    const { cid } = hit.entry
    if (way === undefined) return [...this.#release([cid]), hit]
    const sender = this.#senderOf(hit, way, askedAt, now)
    if (sender.state === 'liar') {
      this.#drop(hit)
      return []
    }
    if (this.#shown.has(cid)) return [hit]
    if (sender.state === 'passed') return [...this.#release([cid]), hit]
    this.#hold(sender, hit)
    return (this.#sendersOf.get(cid)?.size ?? 0) > 1 && !this.#isWary(now) ? this.#release([cid]) : []
  }

  /**
   * Whom to send a decoy now.
   *
   * @param isFinalRound - no more hits will come
   * @param takeTurns - every sender is tested, since the best hit may come from any of them
   */
  due(now: number, isFinalRound: boolean, takeTurns = false): DecoyRequest[] {
    const asks: DecoyRequest[] = []
    if (this.held === 0) return asks
    const isWary = this.#isWary(now)
    const tested = this.#inState('tested')
    const expected = new Set([...this.#shown, ...tested.flatMap(({ held }) => [...held.keys()])])
    const room = Math.min(this.#maxDecoys - this.#decoys, MAX_DECOYS - tested.length)
    for (const [peer, sender] of this.#senders) {
      const { state, way, stage, firstHitAt, held } = sender
      if ((expected.size >= CONFIRMED_ROWS && !takeTurns) || asks.length >= room) break
      // Only a provider itself names its files, so no second sender is worth waiting for.
      const hasWaited = way === 'find' || isFinalRound || isWary || now >= firstHitAt + DECOY_DELAY_MS
      const news = [...held.keys()].filter(cid => !expected.has(cid))
      // The members of a gang name the same files. Testing them one after another would take until the timeout.
      const isWorthTesting = news.length > 0 || (takeTurns && this.#lies > 0 && held.size > 0)
      if (state !== 'unknown' || !isWorthTesting || !hasWaited) continue
      this.#decoys++
      sender.state = 'tested'
      sender.endsAt = now + patienceMs(sender)
      for (const cid of news) expected.add(cid)
      asks.push({ peer, way, stage })
    }
    return asks
  }

  /**
   * A decoy was answered with so many hits; null: it could not be sent, or got no answer.
   *
   * @returns what is to be shown now
   */
  onAnswer(peer: PeerKey, hits: number | null, now: number): StageHit[] {
    const sender = this.#senders.get(peer)
    if (sender === undefined) return []
    const { state } = sender
    if (hits !== null && hits > 0) {
      // Also after its time: a peer that was taken for honest by its silence is not any more.
      if (state === 'tested' || state === 'passed' || state === 'silent')
        this.#onDecoyAnswered(peer, sender, now)
      return []
    }
    if (state !== 'tested' && state !== 'silent') return []
    if (hits !== null) return this.#pass(peer, sender, now)
    sender.state = 'silent'
    return []
  }

  /**
   * Ends the waits for answers that take too long.
   *
   * @returns what is to be shown now
   */
  expire(now: number): StageHit[] {
    const shown: StageHit[] = []
    for (const [peer, sender] of this.#senders) {
      const graceMs = this.#lies > 0 && sender.way === 'find' ? DECOY_GRACE_MS : 0
      if (sender.state !== 'tested' || now < sender.endsAt + graceMs) continue
      if (sender.way === 'probe') shown.push(...this.#pass(peer, sender, now))
      else sender.state = 'silent'
    }
    return shown
  }

  /** The hits of the senders that there were no decoys left for. */
  untested(): StageHit[] {
    return this.#release(this.#inState('unknown').flatMap(({ held }) => [...held.keys()]))
  }

  /** What is still held back, to be shown after everything else. */
  rest(): StageHit[] {
    return this.#release([...this.#sendersOf.keys()])
  }

  get #maxDecoys(): number {
    return this.#lies > 0 && this.#shown.size < DEFAULT_LIMIT ? MAX_DECOYS_AMONG_LIARS : MAX_DECOYS
  }

  #inState(state: Sender['state']): Sender[] {
    return [...this.#senders.values()].filter(sender => sender.state === state)
  }

  #senderOf({ from: peer, stage }: StageHit, way: DecoyChannel, askedAt: number, now: number): Sender {
    let sender = this.#senders.get(peer)
    if (sender === undefined) {
      sender = {
        state: this.#options.reputation.of(peer, now) ?? 'unknown',
        way,
        stage,
        firstHitAt: now,
        answerMs: now - askedAt,
        endsAt: Number.POSITIVE_INFINITY,
        held: new Map()
      }
      this.#senders.set(peer, sender)
    }
    return sender
  }

  #hold(sender: Sender, hit: StageHit): void {
    const { cid } = hit.entry
    const senders = this.#sendersOf.get(cid) ?? new Set()
    if (!sender.held.has(cid)) sender.held.set(cid, hit)
    this.#sendersOf.set(cid, senders.add(sender))
  }

  #drop({ stage }: StageHit): void {
    this.#lies++
    this.#options.onLie?.(stage)
  }

  /** These cids are shown from now on. Returns their hits so far. */
  #release(cids: readonly string[]): StageHit[] {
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

  /** A liar may have accomplices, which send the same hits. */
  #isWary(now: number): boolean {
    return this.#options.reputation.hasLiars(now)
  }

  #pass(peer: PeerKey, sender: Sender, now: number): StageHit[] {
    sender.state = 'passed'
    this.#options.reputation.note(peer, 'passed', now)
    return this.#release([...sender.held.keys()])
  }

  #onDecoyAnswered(peer: PeerKey, sender: Sender, now: number): void {
    this.#options.reputation.note(peer, 'liar', now)
    sender.state = 'liar'
    for (const [cid, hit] of sender.held) {
      this.#drop(hit)
      const senders = this.#sendersOf.get(cid)
      senders?.delete(sender)
      if (senders?.size === 0) this.#sendersOf.delete(cid)
    }
    sender.held.clear()
  }
}

/** A neighbour has twice the time that it took for the true query: silence for so long is an answer. */
function patienceMs({ way, answerMs }: Sender): number {
  // A provider on a slow line must not lose its rank.
  if (way === 'find') return Math.max(DECOY_MS, 1.5 * answerMs)
  if (way === 'index') return DECOY_MS
  return Math.min(DECOY_MS, Math.max(MIN_PROBE_MS, 2 * answerMs))
}
