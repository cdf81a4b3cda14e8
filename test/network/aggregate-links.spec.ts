/**
 * Tests the streams between neighbours that carry aggregate queries and answers.
 */

import assert from 'node:assert/strict'
import { IDLE_TIMEOUT_MS, MAX_QUEUED_MESSAGES } from '../../src/adapters/libp2p/values/aggregate-link.ts'
import { AGGREGATE_PROTOCOL, Libp2pAggregateLinks } from '../../src/adapters/libp2p/values/aggregate-links.ts'
import { eventually } from '../../src/testnet/index.ts'
import { type AggregateMessage, aggregateQueryId } from '../../src/wire/aggregate-message.ts'
import { ManualClock } from '../support/manual-clock.ts'
import { openProtocols } from '../support/open-protocols.ts'
import { connect, link, type SearchNode, startSearchNode } from './search-hosts.ts'

const nonce = new Uint8Array(16)
const QUESTION: AggregateMessage = {
  type: 'question',
  id: aggregateQueryId(nonce, ['a']),
  nonce,
  names: ['a'],
  hops: 0,
  timeLeftMs: 9_000
}
const DECLINED: AggregateMessage = { type: 'declined', id: QUESTION.id, reason: 'busy' }

/** Two neighbouring nodes with a manual clock. */
class Pair implements AsyncDisposable {
  readonly clock = new ManualClock()
  readonly #nodes: SearchNode[]
  readonly links: Libp2pAggregateLinks[]
  /** The messages that each node has received. */
  readonly received: AggregateMessage[][] = [[], []]
  broken = 0

  private constructor(nodes: SearchNode[]) {
    this.#nodes = nodes
    this.links = nodes.map(
      ({ host, links }) =>
        new Libp2pAggregateLinks({
          log: () => {},
          host,
          protocols: openProtocols(host),
          neighbours: links,
          timers: this.clock.timers
        })
    )
  }

  static async start(): Promise<Pair> {
    const nodes = [await startSearchNode('ana'), await startSearchNode('bob')]
    const pair = new Pair(nodes)
    for (const [i, links] of pair.links.entries()) {
      await links.start()
      links.onMessage((_peer, message) => pair.received[i]?.push(message))
      links.onLinkBroken(() => pair.broken++)
    }
    await connect(pair.node(0), pair.node(1))
    await link(pair.node(0), pair.node(1))
    return pair
  }

  node(i: number): SearchNode {
    return this.#nodes[i] as SearchNode
  }

  send(from: number, message: AggregateMessage): boolean {
    return this.links[from]?.send(this.node(1 - from).id, message) === true
  }

  async waitForMessages(i: number, count: number): Promise<void> {
    await eventually(() => this.received[i]?.length === count, { what: `${count} messages at ${i}` })
  }

  /** Returns the number of open aggregate streams between the two nodes. */
  streams(): number {
    const connections = this.node(0).host.getConnections()
    return connections
      .flatMap(({ streams }) => streams)
      .filter(({ protocol }) => protocol === AGGREGATE_PROTOCOL).length
  }

  opened(i: number): number {
    return this.links[i]?.counts.get('streams-opened') ?? 0
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const links of this.links) await links.stop()
    for (const node of this.#nodes) await node[Symbol.asyncDispose]()
  }
}

describe('the streams for aggregate queries', () => {
  it('open with the first message, and then carry messages in both directions', async () => {
    await using pair = await Pair.start()
    assert.equal(pair.streams(), 0)
    assert.ok(pair.send(0, QUESTION))
    await pair.waitForMessages(1, 1)
    assert.deepEqual(pair.received[1], [QUESTION])
    assert.ok(pair.send(1, DECLINED))
    await pair.waitForMessages(0, 1)
    for (let i = 0; i < 20; i++) pair.send(i % 2, DECLINED)
    await Promise.all([pair.waitForMessages(0, 11), pair.waitForMessages(1, 11)])
    assert.deepEqual([pair.opened(0), pair.opened(1), pair.broken], [1, 0, 0])
  })

  it('lose no messages when both sides open a stream simultaneously', async () => {
    await using pair = await Pair.start()
    for (let i = 0; i < 10; i++) {
      pair.send(0, DECLINED)
      pair.send(1, QUESTION)
    }
    await Promise.all([pair.waitForMessages(0, 10), pair.waitForMessages(1, 10)])
    assert.ok(pair.streams() <= 2)
    assert.equal(pair.broken, 0)
  })

  it('close after an idle minute, and reopen for the next message', async () => {
    await using pair = await Pair.start()
    for (const [count, from] of [
      [1, 0],
      [2, 1],
      [3, 0]
    ] as const) {
      pair.send(from, DECLINED)
      pair.send(from, QUESTION)
      await pair.waitForMessages(1 - from, 2 * Math.ceil(count / 2))
      await pair.clock.advance(IDLE_TIMEOUT_MS - 1)
      assert.equal(pair.streams(), 1, 'not yet')
      await pair.clock.advance(1)
      await eventually(() => pair.streams() === 0, { what: 'the end of the stream' })
    }
    assert.deepEqual([pair.opened(0), pair.opened(1), pair.broken], [2, 1, 0])
  })

  it("subtract the time spent waiting for the stream from a query's remaining time", async () => {
    await using pair = await Pair.start()
    pair.send(0, QUESTION)
    await pair.clock.advance(2_500)
    await pair.waitForMessages(1, 1)
    assert.deepEqual(pair.received[1], [{ ...QUESTION, timeLeftMs: 6_500 }])
  })

  it('queue up to MAX_QUEUED_MESSAGES messages, and refuse the next', async () => {
    await using pair = await Pair.start()
    for (let i = 0; i < MAX_QUEUED_MESSAGES; i++) assert.ok(pair.send(0, DECLINED))
    assert.ok(!pair.send(0, DECLINED))
    await pair.waitForMessages(1, MAX_QUEUED_MESSAGES)
    assert.ok(pair.send(0, DECLINED))
  })

  it('close with the neighbour link, and refuse further messages', async () => {
    await using pair = await Pair.start()
    pair.send(0, DECLINED)
    await pair.waitForMessages(1, 1)
    pair.node(0).links.close(pair.node(1).id)
    await eventually(() => pair.streams() === 0)
    assert.ok(!pair.send(0, DECLINED))
  })

  it('notify both sides when they break, and reopen for the next message', async () => {
    await using pair = await Pair.start()
    pair.send(0, QUESTION)
    await pair.waitForMessages(1, 1)
    for (const { streams } of pair.node(1).host.getConnections()) {
      for (const stream of streams)
        if (stream.protocol === AGGREGATE_PROTOCOL) stream.abort(new Error('test'))
    }
    await eventually(() => pair.broken === 2)
    pair.send(0, QUESTION)
    await pair.waitForMessages(1, 2)
    assert.equal(pair.opened(0), 2)
  })
})
