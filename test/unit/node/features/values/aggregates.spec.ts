import assert from 'node:assert/strict'
import { summarize } from '../../../../../src/aggregate/index.ts'
import { parseDecimal } from '../../../../../src/base/decimal.ts'
import { seededRandom } from '../../../../../src/base/random.ts'
import type { AggregateRequest } from '../../../../../src/node/api/api.ts'
import { NodeError } from '../../../../../src/node/api/errors.ts'
import {
  Aggregates,
  builtInSummary,
  MAX_RUNNING_AGGREGATES
} from '../../../../../src/node/features/values/aggregates.ts'
import type { AggregateLinks } from '../../../../../src/node/features/values/ports.ts'
import { completeClock } from '../../../../../src/node/timing/system-clock.ts'
import {
  type AggregateMessage,
  decodeAggregateMessage,
  encodeAggregateMessage
} from '../../../../../src/wire/aggregate-message.ts'
import { tickingClock } from '../../../../support/manual-clock.ts'
import { signature } from '../../../aggregate/echo-network.ts'
import { peerId } from '../../../search/flood/virtual-network.ts'

/** A chain of nodes whose messages pass through the codec. Time is advanced manually. */
class Row {
  now = 1_000
  readonly nodes: Aggregates[] = []
  readonly links: TestLinks[] = []
  readonly sent: AggregateMessage[] = []
  /** The values of each node, returned for every name except the built-in names. */
  readonly held: string[][]
  readonly #tasks = new Set<() => void>()

  constructor(count: number) {
    this.held = Array.from({ length: count }, (_, i) => [`${i + 1}`])
    for (let i = 0; i < count; i++) this.#add(i)
    for (let i = 0; i + 1 < count; i++) this.join(i, i + 1)
  }

  join(a: number, b: number): void {
    this.links[a]?.join(this.links[b] as TestLinks)
    this.links[b]?.join(this.links[a] as TestLinks)
  }

  query(node: number, request: Partial<AggregateRequest> = {}, signal = new AbortController().signal) {
    return (this.nodes[node] as Aggregates).aggregate({ op: 'sum', ...request }, { signal })
  }

  advance(ms: number): void {
    this.now += ms
    for (const task of [...this.#tasks]) task()
  }

  get isTicking(): boolean {
    return this.#tasks.size > 0
  }

  #add(i: number): void {
    const links = new TestLinks(peerId(i), message => this.sent.push(message))
    const node = new Aggregates({
      self: peerId(i),
      neighbours: links,
      links,
      signer: {
        sign: bytes => signature(peerId(i), bytes),
        verify: async (peer, bytes, given) => Buffer.from(given).equals(signature(peer, bytes))
      },
      summaryOf: name =>
        builtInSummary(name, () => ({ files: i, bytes: 10 * i })) ??
        summarize((this.held[i] as string[]).map(text => parseDecimal(text))),
      clock: tickingClock(
        () => this.now,
        (_ms, task) => {
          this.#tasks.add(task)
          return () => this.#tasks.delete(task)
        }
      ),
      random: seededRandom(i + 1)
    })
    void node.start()
    this.links.push(links)
    this.nodes.push(node)
  }
}

class TestLinks implements AggregateLinks {
  readonly self: string
  /** Whether sent messages are silently dropped. */
  isMute = false
  readonly strikes: string[] = []
  readonly #onSent: (message: AggregateMessage) => void
  readonly #others = new Map<string, TestLinks>()
  #onMessage: (peer: string, message: AggregateMessage) => void = () => {}
  #onJoin: (peer: string) => void = () => {}
  #onLeave: (peer: string) => void = () => {}

  constructor(self: string, onSent: (message: AggregateMessage) => void) {
    this.self = self
    this.#onSent = onSent
  }

  join(other: TestLinks): void {
    this.#others.set(other.self, other)
    this.#onJoin(other.self)
  }

  leave(other: TestLinks): void {
    this.#others.delete(other.self)
    this.#onLeave(other.self)
  }

  neighbours() {
    return [...this.#others.keys()].map(peer => ({ peer, rttMs: 1, hasLibrary: true }))
  }

  send(peer: string, message: AggregateMessage): boolean {
    const other = this.#others.get(peer)
    if (other === undefined) return false
    this.#onSent(message)
    const bytes = encodeAggregateMessage(message)
    if (!this.isMute) setImmediate(() => other.#onMessage(this.self, decodeAggregateMessage(bytes)))
    return true
  }

  strike(_peer: string, reason: string): void {
    this.strikes.push(reason)
  }

  onMessage(handler: (peer: string, message: AggregateMessage) => void): void {
    this.#onMessage = handler
  }

  onLinkBroken(): void {}

  onJoin(handler: (peer: string) => void): void {
    this.#onJoin = handler
  }

  onLeave(handler: (peer: string) => void): void {
    this.#onLeave = handler
  }
}

const refused = (code: string, message: RegExp) => (error: unknown) => {
  assert.ok(error instanceof NodeError)
  assert.equal(error.fault.code, code)
  assert.match(error.message, message)
  return true
}

describe('a network-wide aggregate query', () => {
  it('returns the answer in the API format', async () => {
    const chain = new Row(3)
    const answer = await chain.query(1, { op: 'mean', name: 'a', audit: true })
    assert.deepEqual(answer, {
      op: 'mean',
      name: 'a',
      value: '2',
      exact: true,
      nodes: 3,
      trusted: 0,
      missing: [],
      complete: true,
      failedLinks: [],
      moreFailedLinks: 0,
      elapsedMs: 0,
      ageMs: 0,
      contributions: [0, 1, 2]
        .map(i => ({ peerId: peerId(i), values: 1, value: `${i + 1}` }))
        .sort((a, b) => (a.peerId < b.peerId ? -1 : 1))
    })
    assert.equal('contributions' in (await chain.query(1, { name: 'a' })), false)
    assert.ok(!chain.isTicking)
  })

  it('supports the built-in names files, bytes and nodes', async () => {
    const chain = new Row(4)
    const query = async (op: 'sum' | 'count' | 'max', name: string) =>
      (await chain.query(0, { op, name })).value
    assert.deepEqual(
      [
        await query('sum', 'files'),
        await query('max', 'bytes'),
        await query('count', 'nodes'),
        await query('sum', 'nodes')
      ],
      ['6', '30', '4', '4']
    )
  })

  it('fetches a fresh answer each time it is repeated, and returns the cached answer only once the rate limit is reached', async () => {
    const chain = new Row(2)
    await chain.query(0)
    chain.held[1] = ['100']
    assert.equal((await chain.query(0, { op: 'max' })).value, '100')
    for (let i = 0; i < 60; i++) await chain.query(0)
    const messages = chain.sent.length
    chain.advance(5)
    const again = await chain.query(0, { op: 'max' })
    assert.deepEqual([again.value, again.ageMs, chain.sent.length], ['100', 5, messages])
  })

  it("reuses no cached or in-flight answer after this node's values change", async () => {
    const chain = new Row(2)
    const before = chain.query(0)
    await Promise.resolve()
    assert.equal(chain.sent.length, 1)
    chain.held[0] = ['50']
    chain.nodes[0]?.invalidateCache()
    assert.equal((await before).value, '3')
    assert.equal((await chain.query(0)).value, '52')
    const again = chain.query(0, { name: 'b' })
    await Promise.resolve()
    chain.held[0] = ['0']
    chain.nodes[0]?.invalidateCache()
    const other = chain.query(0, { name: 'b' })
    assert.deepEqual([(await again).value, (await other).value], ['52', '2'])
  })

  it('shares one request and one response with concurrent queries, even those for other value names', async () => {
    const chain = new Row(2)
    const answers = await Promise.all(
      ['a', 'b', 'a', 'c', 'b'].map(name => chain.query(0, { name, op: name === 'c' ? 'count' : 'sum' }))
    )
    assert.deepEqual(
      answers.map(({ name, value }) => [name, value]),
      [
        ['a', '3'],
        ['b', '3'],
        ['a', '3'],
        ['c', '2'],
        ['b', '3']
      ]
    )
    assert.equal(chain.sent.length, 2)
  })

  it('is not cached if the answer is incomplete', async () => {
    const chain = new Row(3)
    ;(chain.links[1] as TestLinks).isMute = true
    const lost = chain.query(0, { timeoutMs: 1_000 })
    await new Promise(setImmediate)
    assert.ok(chain.isTicking)
    chain.advance(1_000)
    const { complete, missing, failedLinks } = await lost
    assert.deepEqual([complete, missing, failedLinks[0]?.reason], [false, [peerId(1)], 'silent'])
    ;(chain.links[1] as TestLinks).isMute = false
    assert.equal((await chain.query(0)).value, '6')
  })

  it('reports a neighbour that disconnects during the query', async () => {
    const chain = new Row(2)
    ;(chain.links[1] as TestLinks).isMute = true
    const lost = chain.query(0)
    await new Promise(setImmediate)
    chain.links[0]?.leave(chain.links[1] as TestLinks)
    assert.deepEqual((await lost).failedLinks, [{ from: peerId(0), to: peerId(1), reason: 'gone' }])
  })

  const wrong: [request: Partial<AggregateRequest>, field: string, message: RegExp][] = [
    [{ op: 'median' as 'sum' }, 'op', /one of sum, count, mean, min, max; got "median"/],
    [{ name: '' }, 'name', /1 to 64 bytes/],
    [{ name: 'ñ'.repeat(33) }, 'name', /1 to 64 bytes/],
    [{ op: 'count', name: 'bytes' }, 'name', /"sum bytes" for the total/],
    [{ timeoutMs: 0 }, 'timeoutMs', /from 1 to 120000/],
    [{ timeoutMs: 120_001 }, 'timeoutMs', /from 1 to 120000/]
  ]
  for (const [request, field, message] of wrong) {
    it(`is rejected for an invalid ${field}: ${JSON.stringify(request).slice(0, 40)}`, async () => {
      await assert.rejects(new Row(1).query(0, request), error => {
        refused('bad-input', message)(error)
        assert.equal((error as NodeError & { fault: { field: string } }).fault.field, field)
        return true
      })
    })
  }

  it('is rejected with a retry delay when this node has sent as many queries as its neighbours allow', async () => {
    const chain = new Row(2)
    for (let i = 0; i < 50; i++) await chain.query(0, { name: `${i}` })
    await assert.rejects(chain.query(0, { name: 'one more' }), refused('conflict', /again in 2 s/))
    chain.advance(1_250)
    assert.equal((await chain.query(0, { name: 'one more' })).value, '3')
  })

  it('is rejected when too many queries are running', async () => {
    const chain = new Row(1)
    // A neighbour that never responds, so that no query ends.
    chain.links[0]?.join(new TestLinks(peerId(100), () => {}))
    const queries: Promise<unknown>[] = []
    for (let i = 0; i < MAX_RUNNING_AGGREGATES; i++) {
      queries.push(chain.query(0, { name: `${i}`, timeoutMs: 120_000 }))
      await Promise.resolve()
      if (i >= 40) chain.now += 1_250
    }
    await assert.rejects(chain.query(0), refused('conflict', /64 aggregate queries are already running/))
    chain.advance(120_000)
    await Promise.all(queries)
  })

  it('fails only for the caller that aborts it, and completes for other callers', async () => {
    const chain = new Row(2)
    const controller = new AbortController()
    const given = chain.query(0, {}, controller.signal)
    const kept = chain.query(0)
    controller.abort(new Error('enough'))
    await assert.rejects(given, /enough/)
    assert.equal((await kept).value, '3')
    await assert.rejects(chain.query(0, {}, controller.signal), /enough/)
  })

  it('is rejected when the node stops', async () => {
    const chain = new Row(2)
    ;(chain.links[1] as TestLinks).isMute = true
    const lost = assert.rejects(chain.query(0), /stopping/)
    await new Promise(setImmediate)
    const gathered = assert.rejects(chain.query(0, { name: 'other' }), /stopping/)
    await chain.nodes[0]?.stop()
    await Promise.all([lost, gathered])
    assert.ok(!chain.isTicking)
    await assert.rejects(chain.query(0), /stopping/)
  })

  it('is rejected on a node with --aggregate off', async () => {
    const node = new Aggregates({
      self: peerId(0),
      neighbours: new TestLinks(peerId(0), () => {}),
      links: undefined,
      signer: { sign: () => new Uint8Array(64), verify: async () => true },
      summaryOf: () => summarize([]),
      clock: completeClock({ now: () => 0 }),
      random: seededRandom(1)
    })
    await node.start()
    await assert.rejects(
      node.aggregate({ op: 'sum' }, { signal: new AbortController().signal }),
      refused('conflict', /--aggregate off/)
    )
    assert.deepEqual(node.stats(), {})
    await node.stop()
  })
})
