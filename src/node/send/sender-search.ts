/**
 * Finds the peer that sends with a code, and proves the code to it.
 */

import { backoffMs } from '../../base/backoff.ts'
import type { Clock, PeerKey, Random } from '../../base/ports.ts'
import { type Problem, type Reason, withReason } from '../../base/reasons.ts'
import { addressCid, ExchangeInitiator, type SendCode } from '../../send/index.ts'
import type { SendRefusal } from '../../wire/send-message.ts'
import { NodeError } from '../api/errors.ts'
import type { ChangeSignal } from '../timing/change-signal.ts'
import { timeLimit } from '../timing/time-limit.ts'
import type { SendLinks, SendStream } from './send-ports.ts'
import { expected, type Sends } from './sends.ts'

/** Each peer that claims an address can test one guess at the secret. */
export const MAX_RESPONDERS = 5
/** How long one has for each answer, ms. */
const ANSWER_MS = 5_000
/** When one has refused, another with the same address may still come: a node that has just begun meets its neighbours, ms. */
const OTHERS_MS = 3_000
/** How long the same neighbours and the DHT are asked without a look at who has come since, ms. */
const ROUND_MS = 6_000
/** Pauses between two searches among the same neighbours: the first and the longest, ms. */
const MIN_PAUSE_MS = 500
const MAX_PAUSE_MS = 8_000

export interface SenderSearchPorts {
  self: PeerKey
  links: Pick<SendLinks, 'open'>
  sends: Pick<Sends, 'openOwn'>
  /** Peers that may have a cid. */
  find(cid: string, signal: AbortSignal): AsyncIterable<PeerKey>
  neighbours(): number
  /** Notified when a neighbour joins. */
  joins: ChangeSignal
  /** Nodes that are connected. */
  contacts(): number
  /** Bootstrap addresses without a connection. */
  unreachedBootstrap(): string[]
  /** What keeps this node from reaching a sender, such as a router or a proxy. */
  obstacle?(): Problem | undefined
  clock: Clock
  random: Random
  onError(error: unknown): void
}

/** A stream on which both sides have proved the code, or the reason why there is none. */
export type HandshakeResult = SendStream | SendRefusal | 'unreachable'

export class SenderSearch {
  readonly #ports: SenderSearchPorts

  constructor(ports: SenderSearchPorts) {
    this.#ports = ports
  }

  /** @throws NodeError `no-source` when nobody sends with this code, or not to this node */
  async find(
    code: SendCode,
    timeoutMs: number,
    signal: AbortSignal
  ): Promise<{ peer: PeerKey; stream: SendStream }> {
    const { self, sends, neighbours, joins, contacts, clock } = this.#ports
    const own = sends.openOwn(code)
    if (own !== undefined) return { peer: self, stream: own }
    const tried = new Set<PeerKey>()
    const settlesAt = clock.steadyNow() + OTHERS_MS
    let refusal: SendRefusal | undefined
    using limit = timeLimit(clock, timeoutMs, signal)
    const over = limit.signal
    const remainingMs = (): number =>
      refusal === undefined || refusal === 'busy' ? Number.POSITIVE_INFINITY : settlesAt - clock.steadyNow()
    try {
      // A node that has no neighbour by then can still ask the DHT.
      if (neighbours() === 0) await this.#nextJoin(joins.count, OTHERS_MS, over)
      for (let attempt = 0; remainingMs() > 0; attempt++) {
        const seen = joins.count
        for await (const peer of contacts() === 0 ? [] : this.#claimants(addressCid(code), over)) {
          if (tried.has(peer) || tried.size >= MAX_RESPONDERS) continue
          const answer = await this.ask(peer, code, over, tried)
          if (typeof answer !== 'string') return { peer, stream: answer }
          if (answer !== 'unknown' && answer !== 'unreachable') refusal = answer
          else if (tried.has(peer)) refusal = 'wrong'
        }
        if (this.#ports.obstacle?.()?.reason === 'random-ports') break
        const pauseMs = backoffMs(attempt, MIN_PAUSE_MS, MAX_PAUSE_MS)
        // The sender may start only now, and a new neighbour may know it.
        await this.#nextJoin(seen, Math.max(0, Math.min(pauseMs, remainingMs())), over)
      }
    } catch (error) {
      signal.throwIfAborted()
      if (!over.aborted) throw error
    }
    const obstacle = refusal === undefined ? this.#ports.obstacle?.() : undefined
    const { reason, message } = obstacle ?? whyNot(refusal, contacts(), this.#ports.unreachedBootstrap())
    throw new NodeError({ code: 'no-source', ...withReason(reason), message })
  }

  /** @param tried - receives the peer once it has been able to test a guess */
  async ask(
    peer: PeerKey,
    code: SendCode,
    signal: AbortSignal,
    tried?: Set<PeerKey>
  ): Promise<HandshakeResult> {
    const { self, sends, links, random, onError } = this.#ports
    if (peer === self) return sends.openOwn(code) ?? 'unknown'
    const patience = { signal, timeoutMs: ANSWER_MS }
    let stream: SendStream | undefined
    let isProved = false
    try {
      stream = await links.open(peer, signal)
      const asking = new ExchangeInitiator(code.secret, { asker: self, sender: peer }, random)
      await stream.write({ type: 'ask', address: addressCid(code), ...asking.ask })
      const answer = await stream.read(patience)
      if (answer?.type === 'refused') return answer.reason
      const share = expected('share', answer)
      if (share === undefined) return 'unreachable'
      const tag = asking.prove(share.share)
      tried?.add(peer)
      await stream.write({ type: 'tag', tag })
      const proof = await stream.read(patience)
      if (proof === undefined) return 'unreachable'
      if (proof.type === 'refused') return proof.reason
      isProved = proof.type === 'tag' && asking.isProof(proof.tag)
      return isProved ? stream : 'wrong'
    } catch (error) {
      signal.throwIfAborted()
      onError(error)
      return 'unreachable'
    } finally {
      if (!isProved) await stream?.close()
    }
  }

  async #nextJoin(seen: number, withinMs: number, signal: AbortSignal): Promise<void> {
    using pause = timeLimit(this.#ports.clock, withinMs, signal)
    await this.#ports.joins.after(seen, pause.signal)
    signal.throwIfAborted()
  }

  /** Those who are said to send something under an address now. */
  async *#claimants(address: string, signal: AbortSignal): AsyncGenerator<PeerKey> {
    const enough = new AbortController()
    using round = timeLimit(this.#ports.clock, ROUND_MS, signal, enough.signal)
    try {
      yield* this.#ports.find(address, round.signal)
    } catch (error) {
      signal.throwIfAborted()
      if (!round.signal.aborted) throw error
    } finally {
      enough.abort()
    }
  }
}

function whyNot(
  refusal: SendRefusal | undefined,
  contacts: number,
  unreached: readonly string[]
): { reason: Reason; message: string } {
  switch (refusal) {
    case 'wrong':
      return { reason: 'wrong-code', message: 'the code is wrong: check its last two words' }
    case 'used':
      return { reason: 'code-used', message: 'someone else has used this code: ask for a new one' }
    case 'over':
      return { reason: 'code-expired', message: 'this code no longer works: ask for a new one' }
    case 'busy':
      return {
        reason: 'code-busy',
        message: 'the sender is busy with other attempts to use this code; try again'
      }
    default:
      if (unreached.length > 0)
        return {
          reason: 'sender-not-found',
          message: `the sender was not found, and this node cannot reach the bootstrap ${unreached.length === 1 ? 'address' : 'addresses'} ${unreached.join(', ')}: check the address and firewall of the bootstrap node, and make sure it is running${contacts === 0 ? '' : '; otherwise check the code, and make sure that `p2pnode send` is still running'}`
        }
      return contacts === 0
        ? {
            reason: 'sender-not-found',
            message:
              'no other node was found: is the sender on the same network? If not, ask for a code from `p2pnode send --internet`, which has four words, or give both sides the same --bootstrap address'
          }
        : {
            reason: 'unknown-code',
            message:
              'nobody is sending with this code: check its number and first word, and make sure that no word is missing and `p2pnode send` is still running'
          }
  }
}
