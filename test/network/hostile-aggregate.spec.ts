/**
 * Questions to the network among peers that break every rule of them.
 */
import assert from 'node:assert/strict'
import { AGGREGATE_PROTOCOL } from '../../src/adapters/libp2p/values/aggregate-links.ts'
import { parseDecimal } from '../../src/base/decimal.ts'
import type { AggregateAnswer } from '../../src/node/api/api.ts'
import { eventually } from '../../src/testnet/index.ts'
import {
  type AggregateMessage,
  bytesToSign,
  type Contribution,
  decodeAggregateMessage,
  encodeAggregateMessage,
  encodeStatement,
  type Question,
  questionId,
  type SubtreeAnswer,
  type ValueSummary
} from '../../src/wire/aggregate-message.ts'
import * as pb from '../../src/wire/generated/aggregate.js'
import { frameOf, garbage, type HostileHost, type RawStream } from '../support/hostile-host.ts'
import { Siege } from './siege.ts'

/** Longer than a test may take, so that an answer proves that the question did not wait for its timeout, ms. */
const AMPLE_MS = 120_000

const figure = (text: string): ValueSummary => {
  const value = parseDecimal(text)
  return { values: 1, sum: value, min: value, max: value }
}

async function contribution(
  host: HostileHost,
  id: string,
  text: string,
  peer = host.peerId
): Promise<Contribution> {
  const statement = encodeStatement([figure(text)])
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
  const id = questionId(nonce, names)
  return encodeAggregateMessage({ type: 'question', id, nonce, names, hops: 0, timeLeftMs: 5_000 })
}

async function message(stream: RawStream): Promise<AggregateMessage | undefined> {
  const bytes = await stream.frame()
  return bytes === undefined ? undefined : decodeAggregateMessage(bytes)
}

/** Answers every question as `lie` does. */
async function answers(
  host: HostileHost,
  lie: (question: Question, stream: RawStream) => Promise<void>
): Promise<void> {
  await host.serve(AGGREGATE_PROTOCOL, async stream => {
    for (let asked = await message(stream); asked?.type === 'question'; asked = await message(stream)) {
      await lie(asked, stream)
    }
  })
}

describe('a question among liars', () => {
  let siege: Siege
  let asked = 0

  before(async () => {
    siege = await Siege.start()
  })
  after(async () => await siege[Symbol.asyncDispose]())
  beforeEach(async () => {
    // The liar of the test before is gone, and the node knows it.
    const isAlone = async (): Promise<boolean> => (await siege.node.status()).neighbours === 1
    await eventually(isAlone, { what: 'only the honest neighbour is left' })
  })
  afterEach(async () => await siege.lift())

  /** Asks for a sum that was never asked for before: the node holds 1, its honest neighbour 2. */
  async function ask(timeoutMs = AMPLE_MS): Promise<AggregateAnswer> {
    const name = `sum ${++asked}`
    await siege.node.addValues(name, ['1'])
    await siege.honest.addValues(name, ['2'])
    return await siege.node.aggregate({ op: 'sum', name, timeoutMs })
  }

  const lies: Array<{
    name: string
    strike: string
    lie: (host: HostileHost, question: Question, stream: RawStream) => Promise<unknown> | unknown
  }> = [
    {
      name: 'a value signed by nobody',
      strike: 'strike-bad-signature',
      lie: async (host, { id }, stream) => {
        const honest = await contribution(host, id, '100')
        stream.sendFrame(anAnswer(id, { contributions: [{ ...honest, signature: new Uint8Array(64) }] }))
      }
    },
    {
      name: 'a value signed for another question',
      strike: 'strike-bad-signature',
      lie: async (host, { id }, stream) =>
        stream.sendFrame(anAnswer(id, { contributions: [await contribution(host, 'ab'.repeat(16), '100')] }))
    },
    {
      name: 'a value in the name of somebody else',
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
      name: 'an answer that leaves itself out',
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
  for (const { name, strike, lie } of lies) {
    it(`leaves out ${name}, names who sent it at once, and gives it a strike`, async () => {
      const { host } = await siege.neighbour()
      await answers(host, async (question, stream) => void (await lie(host, question, stream)))
      await siege.counted('links', { [strike]: 1 }, async () => {
        const { value, nodes, complete, missing } = await ask()
        assert.deepEqual([value, nodes, complete, missing], ['3', 2, false, [host.peerId]])
      })
    })
  }

  it('counts a value that comes twice once', async () => {
    const { host } = await siege.neighbour()
    await answers(host, async ({ id }, stream) => {
      const answer = anAnswer(id, { contributions: [await contribution(host, id, '100')] })
      stream.sendFrame(answer)
      stream.sendFrame(answer)
    })
    await siege.counted('aggregate', { 'late-answer': 1 }, async () => {
      const { value, nodes, trusted, complete } = await ask()
      assert.deepEqual([value, nodes, trusted, complete], ['103', 3, 0, true])
    })
  })

  it('says how many nodes it has only the word of somebody for', async () => {
    const { host } = await siege.neighbour()
    await answers(host, async ({ id }, stream) => {
      const subtotal = { nodes: 999_999_000, figures: [figure('100')] }
      stream.sendFrame(anAnswer(id, { subtotal }))
    })
    const { value, nodes, trusted } = await ask()
    assert.deepEqual([value, nodes, trusted], ['103', 999_999_002, 999_999_000])
  })

  it('gives up a neighbour that resets the stream, at once', async () => {
    const { host } = await siege.neighbour()
    await answers(host, async (_question, stream) => stream.reset())
    const { value, missing, failedLinks } = await ask()
    assert.deepEqual([value, missing, failedLinks[0]?.reason], ['3', [host.peerId], 'gone'])
  })

  it('gives up a neighbour that ends the stream, at once', async () => {
    const { host } = await siege.neighbour()
    await answers(host, async (_question, stream) => await stream.close())
    const { value, missing } = await ask()
    assert.deepEqual([value, missing], ['3', [host.peerId]])
  })

  it('gives up a neighbour that does not speak the protocol, at once', async () => {
    const { host } = await siege.neighbour()
    const { value, missing } = await ask()
    assert.deepEqual([value, missing], ['3', [host.peerId]])
  })

  it('waits for a silent one until its time is over, and takes nothing from it later', async () => {
    const { host } = await siege.neighbour()
    const late = Promise.withResolvers<void>()
    await answers(host, async ({ id }, stream) => {
      await late.promise
      stream.sendFrame(anAnswer(id, { contributions: [await contribution(host, id, '100')] }))
    })
    // On a busy machine the honest neighbour may be late, too.
    let questions = 0
    await eventually(async () => {
      questions++
      const { value, failedLinks, elapsedMs } = await ask(1_500)
      assert.deepEqual([value, failedLinks[0]?.reason], ['3', 'silent'])
      assert.ok(elapsedMs >= 1_500, `${elapsedMs}`)
    })
    await siege.counted('aggregate', { 'late-answer': questions }, async () => late.resolve())
  })

  it('hears no stranger', async () => {
    const host = await siege.attacker()
    await siege.counted('aggregate-streams', { 'not-neighbour': 1 }, async () => {
      const stream = await host.open(AGGREGATE_PROTOCOL)
      stream.sendFrame(aQuestion())
      assert.equal(await stream.ended, 'reset')
    })
  })

  it('answers 50 questions of a neighbour at once, declines the others, and goes on with those of others', async () => {
    const { host } = await siege.neighbour()
    const stream = await host.open(AGGREGATE_PROTOCOL)
    for (let i = 0; i < 60; i++) stream.sendFrame(aQuestion())
    const got: AggregateMessage[] = []
    for (let one = await message(stream); one !== undefined; one = await message(stream)) {
      if (got.push(one) === 60) break
    }
    const declined = got.filter(one => one.type === 'declined' && one.reason === 'over-rate').length
    // A busy machine may take so long for them that it has room for a few more.
    assert.ok(declined >= 5 && declined <= 10, `${declined}`)
    assert.ok(got.filter(one => one.type === 'answer').length >= 50)
  })

  it('cuts off a neighbour that floods it', async () => {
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

  it('is answered by those who are left', async () => {
    const { value, nodes, trusted, complete } = await siege.honest.aggregate({ op: 'sum', name: 'sum 1' })
    assert.deepEqual([value, nodes, trusted, complete], ['3', 2, 0, true])
  })
})
