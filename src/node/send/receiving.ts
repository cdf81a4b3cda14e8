/**
 * Gets what somebody else sends with a code: finds the sender, proves the code, and downloads from that peer alone.
 */
import { setTimeout as wait } from 'node:timers/promises'
import type { Clock, PeerKey, Random } from '../../base/ports.ts'
import { Asking, addressCid, CodeError, readCode, type SendCode } from '../../send/index.ts'
import type { SendRefusal, SentItem } from '../../wire/send-message.ts'
import type { Download, GetEvent, GetRequest } from '../api/api.ts'
import { NodeError, nodeStops } from '../api/errors.ts'
import type { Downloads } from '../download/downloads.ts'
import { timeLimit } from '../timing/time-limit.ts'
import type { SendLinks, SendStream } from './send-ports.ts'
import { expected, type Sends } from './sends.ts'

/** Each peer that claims an address can test one guess at the secret. */
export const MAX_ANSWERERS = 5
/** How long one has for each answer, ms. */
const ANSWER_MS = 5_000
/** How long a sender is looked for when nothing is said, ms. */
const DEFAULT_TIMEOUT_MS = 30_000
/** When one has refused, another with the same address may still come: a node that has just begun meets its neighbours, ms. */
const OTHERS_MS = 3_000
/** How long the same neighbours and the DHT are asked without a look at who has come since, ms. */
const ROUND_MS = 6_000
/** Pauses between two searches among the same neighbours: the first and the longest, ms. */
const MIN_PAUSE_MS = 500
const MAX_PAUSE_MS = 8_000
/** How often it is looked for new neighbours, and what the sender is to be told, ms. */
const LOOK_MS = 100

export interface ReceivingPorts {
  self: PeerKey
  links: SendLinks
  sends: Pick<Sends, 'own'>
  downloads: Pick<Downloads, 'get' | 'list'>
  /** Peers that may have a cid. */
  find(cid: string, signal: AbortSignal): AsyncIterable<PeerKey>
  neighbours(): number
  /** Nodes that are connected. */
  contacts(): number
  clock: Clock
  random: Random
}

/** Somebody who has proved the code. */
interface Sender {
  peer: PeerKey
  /** What is sent, once it is hashed there. */
  item(signal: AbortSignal): Promise<SentItem>
  /** Tells the sender how much has come. */
  tell(bytes: number, all: boolean): Promise<void> | void
  close(): Promise<void> | void
}

export class Receiving {
  readonly #ports: ReceivingPorts
  readonly #telling = new Set<Promise<void>>()
  #stopping = new AbortController()

  constructor(ports: ReceivingPorts) {
    this.#ports = ports
  }

  start(): void {
    this.#stopping = new AbortController()
  }

  async stop(): Promise<void> {
    this.#stopping.abort(nodeStops())
    await Promise.all(this.#telling)
  }

  /** `request.target`: the code. As a download. @throws NodeError `no-source` when nobody sends with this code, or not to us */
  async *get(request: GetRequest, { signal }: { signal: AbortSignal }): AsyncGenerator<GetEvent> {
    const { downloads } = this.#ports
    const code = codeOf(request.target)
    const { timeoutMs = DEFAULT_TIMEOUT_MS } = request
    const sender = this.#own(code) ?? (await this.#find(code, timeoutMs, signal))
    let telling: Promise<void> | undefined
    try {
      const item = await sender.item(AbortSignal.any([signal, this.#stopping.signal]))
      const target = { cid: item.cid, name: item.name, restricted: true }
      for await (const event of downloads.get(
        { ...request, target, sources: { only: sender.peer } },
        { signal }
      )) {
        telling ??= this.#keepTelling(sender, event)
        // Whoever ends this node when it hears of the end would leave the sender waiting.
        if (event.type === 'done') await telling
        yield event
      }
    } finally {
      if (telling === undefined) await sender.close()
    }
  }

  /** What this node sends itself: somebody tries it out. */
  #own(code: SendCode): Sender | undefined {
    const { sends, self, clock } = this.#ports
    const sending = sends.own(code)
    if (sending === undefined) return undefined
    const onGone = sending.onReceiver(self, clock.now())
    return {
      peer: self,
      item: signal => sending.item(signal),
      tell: (bytes, all) => sending.onReceived(self, bytes, all, clock.now()),
      close: onGone
    }
  }

  async #find(code: SendCode, timeoutMs: number, signal: AbortSignal): Promise<Sender> {
    const { neighbours, contacts, clock } = this.#ports
    const address = addressCid(code)
    const tried = new Set<PeerKey>()
    const since = clock.now()
    let refusal: SendRefusal | undefined
    using limit = timeLimit(timeoutMs, signal, this.#stopping.signal)
    const over = limit.signal
    const isSettled = () => refusal !== undefined && refusal !== 'busy' && clock.now() >= since + OTHERS_MS
    try {
      for (let pauseMs = MIN_PAUSE_MS; !isSettled(); pauseMs = Math.min(MAX_PAUSE_MS, 2 * pauseMs)) {
        // Who has no neighbours by then can still ask the DHT.
        while (neighbours() === 0 && (contacts() === 0 || clock.now() < since + OTHERS_MS))
          await wait(LOOK_MS, undefined, { signal: over })
        const known = neighbours()
        for await (const peer of this.#claimants(address, over)) {
          if (tried.has(peer) || tried.size >= MAX_ANSWERERS) continue
          const answer = await this.#ask(peer, address, code.secret, { tried, signal: over })
          if (typeof answer !== 'string') return answer
          if (answer !== 'unknown') refusal = answer
        }
        // The sender may come only now, and so may a neighbour who knows it.
        const again = clock.now() + pauseMs
        while (clock.now() < again && neighbours() <= known && !isSettled())
          await wait(LOOK_MS, undefined, { signal: over })
      }
    } catch (error) {
      signal.throwIfAborted()
      this.#stopping.signal.throwIfAborted()
      if (!over.aborted) throw error
    }
    throw new NodeError({ code: 'no-source', message: whyNot(refusal, contacts()) })
  }

  /** Those who are said to send something under an address now. */
  async *#claimants(address: string, signal: AbortSignal): AsyncGenerator<PeerKey> {
    const enough = new AbortController()
    using round = timeLimit(ROUND_MS, signal, enough.signal)
    try {
      yield* this.#ports.find(address, round.signal)
    } catch (error) {
      signal.throwIfAborted()
      if (!round.signal.aborted) throw error
    } finally {
      enough.abort()
    }
  }

  /** @param options.tried - gets the peer when it could test a guess */
  async #ask(
    peer: PeerKey,
    address: string,
    secret: string,
    { tried, signal }: { tried: Set<PeerKey>; signal: AbortSignal }
  ): Promise<Sender | SendRefusal> {
    const { self, links, random } = this.#ports
    const patience = { signal, timeoutMs: ANSWER_MS }
    let stream: SendStream | undefined
    let isProved = false
    try {
      stream = await links.open(peer, signal)
      const asking = new Asking(secret, { asker: self, sender: peer }, random)
      await stream.write({ type: 'ask', address, ...asking.ask })
      const answer = await stream.read(patience)
      if (answer?.type === 'refused') return answer.reason
      const share = expected('share', answer)
      if (share === undefined) return 'unknown'
      const tag = asking.prove(share.share)
      tried.add(peer)
      await stream.write({ type: 'tag', tag })
      const proof = await stream.read(patience)
      if (proof?.type === 'refused') return proof.reason
      isProved = proof?.type === 'tag' && asking.isProof(proof.tag)
      return isProved ? senderOf(peer, stream) : 'wrong'
    } catch {
      signal.throwIfAborted()
      // Not reached, gone, or no sender at all: another one may be.
      return tried.has(peer) ? 'wrong' : 'unknown'
    } finally {
      if (!isProved) await stream?.close()
    }
  }

  /** Until the file is here, or given up: whoever waits for the download here may go before. */
  #keepTelling(sender: Sender, first: Download): Promise<void> {
    const telling = this.#tellAll(sender, first)
      .catch(() => undefined)
      .finally(() => sender.close())
    this.#telling.add(telling)
    void telling.finally(() => this.#telling.delete(telling))
    return telling
  }

  async #tellAll({ tell }: Sender, first: Download): Promise<void> {
    const { signal } = this.#stopping
    for (let told = -1; ; ) {
      const listed = this.#ports.downloads.list().find(({ id }) => id === first.id)
      // What was there already is in no list.
      const { bytesDone, state } = listed ?? first
      if (state === 'failed' || (listed === undefined && state !== 'done')) return
      if (bytesDone !== told || state === 'done') await tell(bytesDone, state === 'done')
      if (state === 'done') return
      told = bytesDone
      await wait(LOOK_MS, undefined, { signal })
    }
  }
}

function codeOf(text: string): SendCode {
  try {
    return readCode(text)
  } catch (cause) {
    if (!(cause instanceof CodeError)) throw cause
    throw new NodeError({ code: 'bad-input', field: 'target', message: cause.message }, { cause })
  }
}

function senderOf(peer: PeerKey, stream: SendStream): Sender {
  return {
    peer,
    item: async signal => {
      const offer = await stream.read({ signal })
      if (offer?.type === 'offer') return offer
      throw new NodeError({ code: 'no-source', message: 'the sender has stopped' })
    },
    tell: (bytes, all) => stream.write({ type: 'received', bytes, all }),
    close: () => stream.close()
  }
}

function whyNot(refusal: SendRefusal | undefined, contacts: number): string {
  switch (refusal) {
    case 'wrong':
      return 'the code is wrong: check its last two words'
    case 'used':
      return 'somebody else has used this code: ask for a new one'
    case 'over':
      return 'this code no longer works: ask for a new one'
    case 'busy':
      return 'others are trying this code just now: try again'
    default:
      return contacts === 0
        ? 'no other node was found: is the sender on the same network? If not, name one that both know with --bootstrap'
        : 'nobody is sending with this code: check its number and first word, and that `p2pnode send` is still running'
  }
}
