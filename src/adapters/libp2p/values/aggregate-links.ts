/**
 * Exchanges aggregate queries and answers with neighbours over `/p2pnode/aggregate/1.0.0`. The search links
 * determine which peers are neighbours; messages are neither sent to nor accepted from other peers.
 */

import type { Libp2p } from '@libp2p/interface'
import { Counters } from '../../../base/counters.ts'
import type { DebugLog, PeerKey, Timers } from '../../../base/ports.ts'
import type { AggregateLinks as AggregateLinksPort } from '../../../node/features/values/ports.ts'
import { systemClock } from '../../../node/timing/system-clock.ts'
import type { AggregateMessage } from '../../../wire/aggregate-message.ts'
import { MAX_CONTROL_FRAME_BYTES } from '../../../wire/limits.ts'
import { PROTOCOL_IDS } from '../../../wire/protocol-ids.ts'
import { openStream } from '../connected.ts'
import { HostService } from '../host-service.ts'
import type { Protocol, Protocols } from '../protocols.ts'
import type { Libp2pSearchLinks } from '../search/search-links.ts'
import type { FrameStream } from '../streams.ts'
import { AggregateLink } from './aggregate-link.ts'

export const AGGREGATE_PROTOCOL = PROTOCOL_IDS.aggregate

/**
 * Limit on streams per connection and direction. One is needed, but a peer may open another after losing it.
 */
const MAX_STREAMS = 4
/**
 * How long an inbound stream waits for its peer to become a neighbour, in ms. It may arrive before the search
 * link is ready on our side.
 */
const NEIGHBOUR_WITHIN_MS = 2_000
const TICK_MS = 10_000

const AGGREGATE: Protocol = {
  id: AGGREGATE_PROTOCOL,
  maxStreams: MAX_STREAMS,
  maxFrameBytes: MAX_CONTROL_FRAME_BYTES
}

export interface AggregateLinksInit {
  protocols: Protocols
  host: Libp2p
  neighbours: Libp2pSearchLinks
  timers?: Timers
  log: DebugLog
}

export class Libp2pAggregateLinks extends HostService<AggregateLinksInit> implements AggregateLinksPort {
  readonly #timers: Timers
  readonly #links = new Map<PeerKey, AggregateLink>()
  readonly #onMessage = new Set<(peer: PeerKey, message: AggregateMessage) => void>()
  readonly #onBroken = new Set<(peer: PeerKey) => void>()
  readonly counts = new Counters<
    'streams-opened' | 'broken' | 'malformed' | 'not-neighbour' | 'handler-failed'
  >()
  #stopTicks: (() => void) | undefined

  constructor(init: AggregateLinksInit) {
    super(init)
    this.#timers = init.timers ?? systemClock.timers
  }

  async start(): Promise<void> {
    const { protocols, neighbours } = this.options
    neighbours.onLeave(peer => {
      this.#links.get(peer)?.end()
      this.#links.delete(peer)
    })
    await this.accept(protocols, AGGREGATE, (frames, { peer }) => this.#onStream(frames, peer))
    this.#stopTicks = this.#timers.every(TICK_MS, () => this.#tick())
  }

  override async stop(): Promise<void> {
    await super.stop()
    this.#stopTicks?.()
    for (const link of this.#links.values()) link.end()
    this.#links.clear()
  }

  send(peer: PeerKey, message: AggregateMessage): boolean {
    return this.#isNeighbour(peer) && this.#ensureLink(peer).send(message)
  }

  onMessage(handler: (peer: PeerKey, message: AggregateMessage) => void): void {
    this.#onMessage.add(handler)
  }

  onLinkBroken(handler: (peer: PeerKey) => void): void {
    this.#onBroken.add(handler)
  }

  #isNeighbour(peer: PeerKey): boolean {
    return !this.stopped.aborted && this.options.neighbours.isNeighbour(peer)
  }

  #ensureLink(peer: PeerKey): AggregateLink {
    const known = this.#links.get(peer)
    if (known !== undefined) return known
    const link = new AggregateLink({
      open: () => this.#open(peer),
      now: () => this.#timers.uptime(),
      onMessage: message => this.#onLinkMessage(peer, message),
      onBroken: (reason, error) => this.#onLinkBroken(peer, reason, error)
    })
    this.#links.set(peer, link)
    return link
  }

  async #open(peer: PeerKey): Promise<FrameStream> {
    const frames = await openStream(this.options.host, peer, AGGREGATE, this.stopped)
    this.counts.add('streams-opened')
    return frames
  }

  async #onStream(frames: FrameStream, peer: PeerKey): Promise<void> {
    await this.options.neighbours.becomesNeighbour(peer, NEIGHBOUR_WITHIN_MS)
    if (this.#isNeighbour(peer)) await this.#ensureLink(peer).accept(frames)
    else {
      this.counts.add('not-neighbour')
      frames.abort('not a neighbour')
    }
  }

  #onLinkMessage(peer: PeerKey, message: AggregateMessage): void {
    this.#runHandler(peer, () => {
      for (const handler of this.#onMessage) handler(peer, message)
    })
  }

  #onLinkBroken(peer: PeerKey, reason: 'broken' | 'malformed', error: unknown): void {
    this.counts.add(reason)
    this.options.log(`aggregate stream with ${peer}`, error)
    if (reason === 'malformed') this.options.neighbours.strike(peer, reason)
    this.#runHandler(peer, () => {
      for (const handler of this.#onBroken) handler(peer)
    })
  }

  #runHandler(peer: PeerKey, handle: () => void): void {
    try {
      handle()
    } catch (error) {
      // A handler error is this node's fault, so it must neither end the stream nor count as the peer's
      // protocol violation.
      this.counts.add('handler-failed')
      this.options.log(`questions with ${peer}`, error)
    }
  }

  #tick(): void {
    for (const link of this.#links.values()) link.tick()
  }
}
