/**
 * Tests aggregate queries among peers that violate every rule of the protocol.
 */
import assert from 'node:assert/strict'
import { AGGREGATE_PROTOCOL } from '../../src/adapters/libp2p/values/aggregate-links.ts'
import { parseDecimal } from '../../src/base/decimal.ts'
import type { AggregateAnswer } from '../../src/node/api/api.ts'
import { eventually } from '../../src/testnet/index.ts'
import {
  type AggregateMessage,
  aggregateQueryId,
  bytesToSign,
  decodeAggregateMessage,
  encodeAggregateMessage,
  encodeValueSummaries,
  type SignedContribution,
  type SubtreeAnswer,
  type ValueSummary,
  type WireAggregateQuery
} from '../../src/wire/aggregate-message.ts'
import * as pb from '../../src/wire/generated/aggregate.js'
import { frameOf, garbage, type HostileHost, type RawStream } from '../support/hostile-host.ts'
import { Siege } from './siege.ts'

/**
 * A timeout longer than the test's own, in ms, so that an answer proves that the query did not wait for it.
 */
const AMPLE_MS = 120_000

const summaryOf = (text: string): ValueSummary => {
  const value = parseDecimal(text)
  return { values: 1, sum: value, min: value, max: value }
}

async function contribution(
  host: HostileHost,
  id: string,
  text: string,
  peer = host.peerId
): Promise<SignedContribution> {
  const statement = encodeValueSummaries([summaryOf(text)])
  const signature = await host.privateKey.sign(bytesToSign(id, statement))
  return { peer, statement, signature }
}

function anAnswer(id: string, given: Partial<SubtreeAnswer>): Uint8Array {
  const none = { contributions: [], subtotal: null, failed: [], moreFailed: 0 }
  return encodeAggregateMessage({ type: 'answer', id, ...none, ...given })
}

let nonces = 0
function aQuestion(): Uint8Array {
  const nonce = new Uint8Array(16)
  new DataView(nonce.buffer).setUint32(0, ++nonces)
  const names = ['value']
  const id = aggregateQueryId(nonce, names)
  return encodeAggregateMessage({ type: 'question', id, nonce, names, hops: 0, timeLeftMs: 5_000 })
}

async function message(stream: RawStream): Promise<AggregateMessage | undefined> {
  const bytes = await stream.frame()
  return bytes === undefined ? undefined : decodeAggregateMessage(bytes)
}

/** Makes the host handle every aggregate query with the given callback. */
async function serveAggregates(
  host: HostileHost,
  lie: (question: WireAggregateQuery, stream: RawStream) => Promise<void>
): Promise<void> {
  await host.serve(AGGREGATE_PROTOCOL, async stream => {
    for (
      let received = await message(stream);
      received?.type === 'question';
      received = await message(stream)
    ) {
      await lie(received, stream)
    }
  })
}

describe('an aggregate query among hostile peers', () => {
  let siege: Siege
  let asked = 0

  before(async () => {
    siege = await Siege.start()
  })
  after(async () => await siege[Symbol.asyncDispose]())
  beforeEach(async () => {
    // Waits until the node has noticed that the previous test's hostile peer disconnected.
    const isAlone = async (): Promise<boolean> => (await siege.node.status()).neighbours === 1
    await eventually(isAlone, { what: 'only the honest neighbour is left' })
  })
  afterEach(async () => await siege.endAttack())

  /** Queries a sum under a new name. The node holds the value 1, and its honest neighbour holds 2. */
  async function querySum(timeoutMs = AMPLE_MS): Promise<AggregateAnswer> {
    const name = `sum ${++asked}`
    await siege.node.addValues(name, ['1'])
    await siege.honest.addValues(name, ['2'])
    return await siege.node.aggregate({ op: 'sum', name, timeoutMs })
  }

  const attacks: Array<{
    name: string
    strike: string
    lie: (host: HostileHost, question: WireAggregateQuery, stream: RawStream) => Promise<unknown> | unknown
  }> = [
    {
      name: 'a value with an invalid signature',
      strike: 'strike-bad-signature',
      lie: async (host, { id }, stream) => {
        const honest = await contribution(host, id, '100')
        stream.sendFrame(anAnswer(id, { contributions: [{ ...honest, signature: new Uint8Array(64) }] }))
      }
    },
    {
      name: 'a value signed for another query',
      strike: 'strike-bad-signature',
      lie: async (host, { id }, stream) =>
        stream.sendFrame(anAnswer(id, { contributions: [await contribution(host, 'ab'.repeat(16), '100')] }))
    },
    {
      name: 'a value attributed to another peer',
      strike: 'strike-bad-signature',
      lie: async (host, { id }, stream) => {
        const own = await contribution(host, id, '100')
        const other = await contribution(host, id, '100', siege.honest.peerId)
        stream.sendFrame(anAnswer(id, { contributions: [own, other] }))
      }
    },
    {
      name: 'a value whose key is not in its PeerId',
      strike: 'strike-bad-signature',
      lie: async (host, { id }, stream) => {
        const own = await contribution(host, id, '100')
        const other = await contribution(host, id, '100', 'QmYyQSo1c1Ym7orWxLYvCrM2EmxFTANf8wXmmE7DWjhx5N')
        stream.sendFrame(anAnswer(id, { contributions: [own, other] }))
      }
    },
    {
      name: "an answer without the sender's own contribution",
      strike: 'strike-bad-answer',
      lie: async (host, { id }, stream) =>
        stream.sendFrame(
          anAnswer(id, { contributions: [await contribution(host, id, '100', siege.honest.peerId)] })
        )
    },
    {
      name: 'garbage',
      strike: 'strike-malformed',
      lie: (_host, _question, stream) => stream.sendFrame(garbage(300))
    },
    {
      name: 'an empty frame',
      strike: 'strike-malformed',
      lie: (_host, _question, stream) => stream.sendFrame(new Uint8Array())
    },
    {
      name: 'a frame over 64 KiB',
      strike: 'strike-malformed',
      lie: (_host, _question, stream) => stream.send(frameOf(new Uint8Array(), 65_537))
    },
    {
      name: 'more values than nodes can hold',
      strike: 'strike-malformed',
      lie: (_host, { id }, stream) => {
        const zero = new TextEncoder().encode('0')
        const huge = { values: Number.MAX_SAFE_INTEGER, sum: zero, min: zero, max: zero }
        const answer = {
          id: Uint8Array.from(Buffer.from(id, 'hex')),
          subtotal: { nodes: 1, figures: [huge] }
        }
        stream.sendFrame(pb.AggregateMessage.encode({ answer } as pb.AggregateMessage))
      }
    },
    {
      name: 'a sum that its minimum and maximum do not allow',
      strike: 'strike-malformed',
      lie: (_host, { id }, stream) => {
        const [one, lot] = ['1', '9'.repeat(1_500)].map(text => new TextEncoder().encode(text)) as [
          Uint8Array<ArrayBuffer>,
          Uint8Array<ArrayBuffer>
        ]
        const answer = {
          id: Uint8Array.from(Buffer.from(id, 'hex')),
          subtotal: { nodes: 1, figures: [{ values: 1, sum: lot, min: one, max: one }] }
        }
        stream.sendFrame(pb.AggregateMessage.encode({ answer } as pb.AggregateMessage))
      }
    }
  ]
  for (const { name, strike, lie } of attacks) {
    it(`excludes ${name}, immediately lists the sender as missing, and records a protocol violation`, async () => {
      const { host } = await siege.neighbour()
      await serveAggregates(host, async (question, stream) => void (await lie(host, question, stream)))
      await siege.expectCounts('links', { [strike]: 1 }, async () => {
        const { value, nodes, complete, missing } = await querySum()
        assert.deepEqual([value, nodes, complete, missing], ['3', 2, false, [host.peerId]])
      })
    })
  }

  it('counts a duplicated value only once', async () => {
    const { host } = await siege.neighbour()
    await serveAggregates(host, async ({ id }, stream) => {
      const answer = anAnswer(id, { contributions: [await contribution(host, id, '100')] })
      stream.sendFrame(answer)
      stream.sendFrame(answer)
    })
    await siege.expectCounts('aggregate', { 'late-answer': 1 }, async () => {
      const { value, nodes, trusted, complete } = await querySum()
      assert.deepEqual([value, nodes, trusted, complete], ['103', 3, 0, true])
    })
  })

  it('reports how many nodes are counted only through an unverified subtotal', async () => {
    const { host } = await siege.neighbour()
    await serveAggregates(host, async ({ id }, stream) => {
      const subtotal = { nodes: 999_999_000, figures: [summaryOf('100')] }
      stream.sendFrame(anAnswer(id, { subtotal }))
    })
    const { value, nodes, trusted } = await querySum()
    assert.deepEqual([value, nodes, trusted], ['103', 999_999_002, 999_999_000])
  })

  it('immediately gives up on a neighbour that resets the stream', async () => {
    const { host } = await siege.neighbour()
    await serveAggregates(host, async (_question, stream) => stream.reset())
    const { value, missing, failedLinks } = await querySum()
    assert.deepEqual([value, missing, failedLinks[0]?.reason], ['3', [host.peerId], 'gone'])
  })

  it('immediately gives up on a neighbour that closes the stream', async () => {
    const { host } = await siege.neighbour()
    await serveAggregates(host, async (_question, stream) => await stream.close())
    const { value, missing } = await querySum()
    assert.deepEqual([value, missing], ['3', [host.peerId]])
  })

  it('immediately gives up on a neighbour that does not support the protocol', async () => {
    const { host } = await siege.neighbour()
    const { value, missing } = await querySum()
    assert.deepEqual([value, missing], ['3', [host.peerId]])
  })

  it('waits for a silent neighbour until the timeout, and ignores its late answer', async () => {
    const { host } = await siege.neighbour()
    const late = Promise.withResolvers<void>()
    await serveAggregates(host, async ({ id }, stream) => {
      await late.promise
      stream.sendFrame(anAnswer(id, { contributions: [await contribution(host, id, '100')] }))
    })
    // On a busy machine the honest neighbour may be late, too.
    let questions = 0
    await eventually(async () => {
      questions++
      const { value, failedLinks, elapsedMs } = await querySum(1_500)
      assert.deepEqual([value, failedLinks[0]?.reason], ['3', 'silent'])
      assert.ok(elapsedMs >= 1_500, `${elapsedMs}`)
    })
    await siege.expectCounts('aggregate', { 'late-answer': questions }, async () => late.resolve())
  })

  it('is refused from a peer that is not a neighbour', async () => {
    const host = await siege.attacker()
    await siege.expectCounts('aggregate-streams', { 'not-neighbour': 1 }, async () => {
      const stream = await host.open(AGGREGATE_PROTOCOL)
      stream.sendFrame(aQuestion())
      assert.equal(await stream.ended, 'reset')
    })
  })

  it('is declined with `over-rate` after a burst of 50 queries from one neighbour', async () => {
    const { host } = await siege.neighbour()
    const stream = await host.open(AGGREGATE_PROTOCOL)
    for (let i = 0; i < 60; i++) stream.sendFrame(aQuestion())
    const got: AggregateMessage[] = []
    for (let one = await message(stream); one !== undefined; one = await message(stream)) {
      if (got.push(one) === 60) break
    }
    const declined = got.filter(one => one.type === 'declined' && one.reason === 'over-rate').length
    // On a busy machine, the rate limit may refill enough to allow a few more queries.
    assert.ok(declined >= 5 && declined <= 10, `${declined}`)
    assert.ok(got.filter(one => one.type === 'answer').length >= 50)
  })

  it('disconnects a neighbour that floods the node with answers', async () => {
    const { host } = await siege.neighbour()
    const stream = await host.open(AGGREGATE_PROTOCOL)
    const frame = anAnswer('ab'.repeat(16), {
      contributions: [await contribution(host, 'ab'.repeat(16), '1')]
    })
    for (let i = 0; i < 700; i++) stream.sendFrame(frame)
    await eventually(() => !host.isConnected(), { what: 'the neighbour to be cut off' })
    assert.ok(((await siege.counts('links'))['strike-flooding'] ?? 0) >= 3)
    assert.ok(((await siege.counts('aggregate'))['unknown-question'] ?? 0) >= 600)
  })

  it('is still answered by the remaining honest peers', async () => {
    const { value, nodes, trusted, complete } = await siege.honest.aggregate({ op: 'sum', name: 'sum 1' })
    assert.deepEqual([value, nodes, trusted, complete], ['3', 2, 0, true])
  })
})
