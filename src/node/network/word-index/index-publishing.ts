/**
 * Publishes this node's files in the word index, by executing the commands of an `IndexPublisher` over the
 * network.
 */

import { Counters } from '../../../base/counters.ts'
import { PeerTokenBuckets } from '../../../base/peer-token-buckets.ts'
import type { Clock, PeerKey } from '../../../base/ports.ts'
import {
  type IndexPublisher,
  IndexWalk,
  MAX_LOOKUP_REQUESTS,
  MAX_RATE_LIMITED_PEERS,
  OUTBOUND_STORE_RATE,
  type PublishCommand,
  type PublishConditions,
  type WordKey
} from '../../../search/word-index/index.ts'
import type { Entry } from '../../../wire/entry.ts'
import { timeLimit } from '../../timing/time-limit.ts'
import { type IndexQuery, IndexQueryRunner, type IndexQueryRunnerOptions } from './index-query-runner.ts'
import type { IndexLinks } from './ports.ts'

/** The timeout of a store or withdraw request, in ms. It includes dialling the index server. */
const STORE_TIMEOUT_MS = 5_000
/**
 * Limits on concurrent requests and DHT walks. Index servers are spread across the network, so nearly every
 * request needs its own connection.
 */
const MAX_REQUESTS = 16
const MAX_WALKS = 8
/** The number of queued requests at which no new publishing work is started. */
const MAX_WAITING = 64

type Command<Kind> = Extract<PublishCommand<PeerKey, WordKey, Entry>, { kind: Kind }>

export interface IndexPublishingOptions {
  nickname: string
  publisher: IndexPublisher<PeerKey, WordKey, Entry>
  links: IndexLinks
  clock: Clock
  /** Returns the base options for a DHT walk towards `key`. */
  walkOptions(key: WordKey): ConstructorParameters<typeof IndexWalk<PeerKey, WordKey>>[0]
  runOptions(): Omit<IndexQueryRunnerOptions, 'query' | 'onDone' | 'text'>
  signal(): AbortSignal
  /** Whether a server suggested by a peer is worth querying. */
  isUsable(peer: PeerKey): boolean
}

interface QueuedRequest {
  to: PeerKey
  /** The request's cost against the index server's rate limit, in records. */
  cost: number
  send: () => Promise<void>
}

export class IndexPublishing {
  readonly counts = new Counters<
    'locates' | 'stored-words' | 'stored-records' | 'store-declined' | 'store-failed' | 'sent-withdraws'
  >()
  readonly #options: IndexPublishingOptions
  readonly #walks = new Set<IndexQueryRunner>()
  readonly #waiting: QueuedRequest[] = []
  /** The send rate limit for each index server. */
  readonly #rates = new PeerTokenBuckets(OUTBOUND_STORE_RATE, MAX_RATE_LIMITED_PEERS)
  #requests = 0

  constructor(options: IndexPublishingOptions) {
    this.#options = options
  }

  get hasRunningLookups(): boolean {
    return this.#walks.size > 0
  }

  get hasQueuedRequests(): boolean {
    return this.#waiting.length > 0
  }

  /**
   * Sends queued requests, then publishes the records that are due, unless too many requests or walks are
   * pending. Call it once a second.
   */
  publish(conditions: PublishConditions): void {
    this.#sendQueued()
    if (this.#waiting.length >= MAX_WAITING || this.#walks.size >= MAX_WALKS) return
    this.#perform(this.#options.publisher.tick(this.#now(), conditions))
  }

  /** Advances the running DHT walks. */
  tick(): void {
    for (const walk of this.#walks) walk.tick()
  }

  /** Finds the servers nearest to a key, and calls `onDone` with the ones that responded, nearest first. */
  findNearestServers(key: WordKey, onDone: (nearest: PeerKey[]) => void): void {
    const walk = new IndexWalk({
      ...this.#options.walkOptions(key),
      maxRequests: MAX_LOOKUP_REQUESTS
    })
    const run = new IndexQueryRunner({
      ...this.#options.runOptions(),
      query: toIndexQuery(walk, key),
      text: '',
      onDone: () => {
        this.#walks.delete(run)
        onDone(walk.nearestServers)
      }
    })
    this.#walks.add(run)
    run.tick()
  }

  /** Withdraws all records from connected index servers. On other servers the records expire. */
  async withdrawAll(signal: AbortSignal): Promise<void> {
    const { publisher, links } = this.#options
    const servers = [...publisher.storingServers(this.#now())].filter(peer => links.isConnected(peer))
    const withdraw = { type: 'withdraw' as const, words: [], entries: [] }
    await Promise.allSettled(servers.map(peer => links.request(peer, withdraw, { signal })))
  }

  #perform(commands: readonly PublishCommand<PeerKey, WordKey, Entry>[]): void {
    for (const command of commands) {
      if (command.kind === 'locate') this.#locate(command)
      else {
        const { to, items } = command
        const send = command.kind === 'store' ? () => this.#store(command) : () => this.#withdraw(command)
        this.#waiting.push({ to, cost: Math.max(1, items.length), send })
      }
    }
    this.#sendQueued()
  }

  /** Sends the queued requests that the concurrency limit and the index servers' rate limits allow. */
  #sendQueued(): void {
    const now = this.#now()
    for (let i = 0; i < this.#waiting.length && this.#requests < MAX_REQUESTS;) {
      const { to, cost, send } = this.#waiting[i] as QueuedRequest
      if (!this.#rates.forPeer(to, now).take(cost, now)) {
        i++
        continue
      }
      this.#waiting.splice(i, 1)
      this.#requests++
      void send().finally(() => {
        this.#requests--
        this.#sendQueued()
      })
    }
  }

  #locate({ key }: Command<'locate'>): void {
    this.counts.add('locates')
    this.findNearestServers(key, nearest =>
      this.#perform(this.#options.publisher.onServersLocated(key, nearest, this.#now()))
    )
  }

  /** Sends a store request, and reports its outcome to the publisher. Never rejects. */
  async #store({ to, key, words, items, lifeMs }: Command<'store'>): Promise<void> {
    const { publisher, links, nickname, signal, isUsable } = this.#options
    using limit = timeLimit(this.#options.clock, STORE_TIMEOUT_MS, signal())
    try {
      const { message } = await links.request(
        to,
        {
          type: 'store',
          words: [...words],
          entries: items,
          lifeS: Math.max(1, Math.floor(lifeMs / 1_000)),
          nickname,
          addresses: links.ownAddresses(to)
        },
        { signal: limit.signal }
      )
      if (message.type === 'declined') {
        this.counts.add('store-declined')
        publisher.onDeclined(key, to, this.#now())
        return
      }
      if (message.type !== 'stored') throw new Error(`the answer was ${message.type}`)
      this.counts.add('stored-words')
      this.counts.add('stored-records', message.verdicts.filter(verdict => verdict === 'stored').length)
      for (const contact of message.closer) links.recordServerAddresses(contact, to)
      const closer = message.closer.map(({ peer }) => peer).filter(peer => isUsable(peer))
      publisher.onStored(key, to, { verdicts: message.verdicts, closer }, this.#now())
    } catch {
      // The peer is offline or no longer an index server. A replacement is looked up next time.
      this.counts.add('store-failed')
      publisher.onFailed(key, to, this.#now())
    }
  }

  /** Sends a withdraw request to an index server. Never rejects. */
  async #withdraw({ to, words, items }: Command<'withdraw'>): Promise<void> {
    const { links, signal } = this.#options
    this.counts.add('sent-withdraws')
    const entries = items.map(({ cid, path }) => ({ cid, path }))
    using limit = timeLimit(this.#options.clock, STORE_TIMEOUT_MS, signal())
    await links
      .request(to, { type: 'withdraw', words: [...words], entries }, { signal: limit.signal })
      .catch(() => undefined)
  }

  #now(): number {
    return this.#options.clock.now()
  }
}

function toIndexQuery(walk: IndexWalk<PeerKey, WordKey>, key: WordKey): IndexQuery {
  return {
    get isDone() {
      return walk.isDone
    },
    next: now => walk.next(now).map(request => ({ ...request, key })),
    onResponse: (peer, _key, response) => walk.onResponse(peer, response),
    onFailed: peer => walk.onFailed(peer)
  }
}
