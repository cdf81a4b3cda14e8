/**
 * Tests the word index against peers that violate every rule of its protocol, as clients and as servers.
 */
import assert from 'node:assert/strict'
import { wordKey } from '../../src/search/word-index/index.ts'
import { eventually } from '../../src/testnet/index.ts'
import * as pb from '../../src/wire/generated/index.js'
import {
  decodeIndexMessage,
  encodeIndexMessage,
  type IndexHit,
  type IndexMessage
} from '../../src/wire/index-message.ts'
import { frameOf, garbage, type HostileHost, type RawStream } from '../support/hostile-host.ts'
import { entries, peerOf } from '../unit/wire/samples.ts'
import { Siege } from './siege.ts'

const INDEX = '/p2pnode/index/1.0.0'
const KEY = wordKey(['music'])
const WITHIN = { within: 30_000 }

/** Malformed requests. Each earns a strike. */
const MALFORMED: Array<{ name: string; bytes: () => Uint8Array }> = [
  { name: 'garbage', bytes: () => frameOf(garbage(500)) },
  { name: 'an empty frame', bytes: () => frameOf(new Uint8Array()) },
  { name: 'a frame over 64 KiB', bytes: () => frameOf(new Uint8Array(65_537)) },
  { name: 'an unterminated length prefix', bytes: () => new Uint8Array(100).fill(0xff) },
  { name: 'a response instead of a request', bytes: () => message({ type: 'taken', records: 1 }) },
  {
    name: 'a key of 31 bytes',
    bytes: () =>
      frameOf(pb.IndexMessage.encode({ find: { key: new Uint8Array(31), text: new Uint8Array() } }))
  },
  {
    name: 'a query of 129 bytes',
    bytes: () =>
      frameOf(
        pb.IndexMessage.encode({ find: { key: new Uint8Array(32), text: new Uint8Array(129).fill(0x61) } })
      )
  },
  {
    name: 'a store without a word',
    bytes: () =>
      frameOf(
        pb.IndexMessage.encode({
          store: { words: [], entries: [], lifeS: 60, nickname: new Uint8Array(), addresses: [] }
        })
      )
  }
]

function message(given: IndexMessage): Uint8Array {
  return frameOf(encodeIndexMessage(given))
}

/** Sends a request as a real peer would, and returns the response. */
async function sendRequest(host: HostileHost, request: IndexMessage): Promise<IndexMessage> {
  const stream = await host.open(INDEX)
  stream.send(message(request))
  await stream.close()
  const response = await stream.frame()
  assert.ok(response !== undefined, 'no answer')
  return decodeIndexMessage(response)
}

function hitsOf(count: number, word: string): IndexHit[] {
  return entries(count).map((entry, i) => ({
    entry: { ...entry, name: `${word} ${i}.txt`, path: `lies/${word} ${i}.txt` },
    providers: [{ peer: peerOf(new Uint8Array(32).fill(i + 1)), nickname: 'm' }]
  }))
}

describe('the distributed word index with a hostile peer', () => {
  let siege: Siege
  before(async () => {
    siege = await Siege.start({ smallNetwork: 0 })
  })
  after(async () => await siege[Symbol.asyncDispose]())
  afterEach(async () => await siege.endAttack())

  /** Connects a hostile index server, and waits until the node has registered it. */
  async function server(behave: (stream: RawStream) => Promise<void>): Promise<HostileHost> {
    const { servers = 0 } = await siege.counts('index')
    const host = await siege.unconnectedAttacker()
    await host.serve(INDEX, behave)
    await host.connect(siege.node.address)
    const isKnown = async () => ((await siege.counts('index')).servers ?? 0) > servers
    await eventually(isKnown, { ...WITHIN, what: 'a further server' })
    return host
  }

  /** Starts a server that sends the same response to every request, and stores nothing. */
  const serverResponding = (response: () => Uint8Array) =>
    server(async stream => {
      await stream.frame()
      stream.send(response())
      await stream.close()
    })

  for (const { name, bytes } of MALFORMED) {
    it(`resets a stream that carries ${name}, and records a protocol violation by the sender`, async () => {
      const host = await siege.attacker()
      const stream = await host.open(INDEX)
      await siege.expectCounts('links', { 'strike-malformed': 1 }, async () => stream.send(bytes()))
      assert.equal(await stream.ended, 'reset')
    })
  }

  it('responds to a burst of 60 find requests, and declines further ones', async () => {
    const host = await siege.attacker()
    const responses: IndexMessage[] = []
    const find = () => sendRequest(host, { type: 'find', key: KEY, text: '' })
    // Sends concurrent batches until a find is declined, because the rate limit refills on a slow machine.
    while (responses.at(-1)?.type !== 'declined' && responses.length < 1_000)
      responses.push(...(await Promise.all(Array.from({ length: 8 }, find))))
    assert.equal(responses.at(-1)?.type, 'declined')
    assert.ok(responses.slice(0, 60).every(({ type }) => type === 'found'))
  })

  it('refuses to store an entry under a word that the entry does not contain', async () => {
    const host = await siege.attacker()
    const store = { type: 'store' as const, lifeS: 60, nickname: 'm', addresses: [] }
    const response = await sendRequest(host, { ...store, words: ['money'], entries: entries(2) })
    assert.ok(response.type === 'stored')
    assert.deepEqual(response.verdicts, ['refused', 'refused'])
    const honest = await sendRequest(host, { ...store, words: ['music'], entries: entries(2) })
    assert.deepEqual(honest.type === 'stored' && honest.verdicts, ['stored', 'stored'])
    const taken = await sendRequest(host, { type: 'withdraw', words: [], entries: [] })
    assert.deepEqual(taken, { type: 'taken', records: 2 })
  })

  it("hides an index server's invented hits that do not match the query", async () => {
    const fakeHits = [...hitsOf(3, 'casino'), ...hitsOf(2, 'quagga')]
    await serverResponding(() =>
      message({ type: 'found', hits: fakeHits, full: false, closer: [], providers: [] })
    )
    const { hits } = await siege.node.search({ text: 'quagga', strategy: 'index' })
    assert.equal(hits.length, 2)
    assert.ok(
      hits.every(({ name, providers }) => name.includes('quagga') && providers.every(p => !p.confirmed))
    )
    assert.equal((await siege.counts('search'))['index-hit-not-matching'], 3)
  })

  it('finds the real file while one index server returns many fake hits', async () => {
    await serverResponding(() =>
      message({ type: 'found', hits: hitsOf(60, 'honest'), full: false, closer: [], providers: [] })
    )
    const { hits } = await siege.node.search({ text: 'honest', strategy: 'index', limit: 100 })
    assert.ok(hits.some(({ name }) => name === 'honest.bin'))
    assert.ok(hits.length > 5)
  })

  it('ends a search without waiting for a silent index server', async () => {
    await server(async stream => void (await stream.ended))
    // The search timeout is longer than the test's timeout.
    await siege.node.search({ text: 'nowhere', strategy: 'index', timeoutMs: 120_000 })
  })

  const answers: Array<{ name: string; bytes: () => Uint8Array }> = [
    { name: 'garbage', bytes: () => frameOf(garbage(300)) },
    { name: 'a frame over 64 KiB', bytes: () => frameOf(new Uint8Array(), 65_537) },
    {
      name: 'nine closer servers',
      bytes: () => {
        const contact = { peer: Uint8Array.from([0x12, 0x20, ...garbage(32)]), addresses: [] }
        const found = { hits: [], full: false, closer: Array(9).fill(contact), providers: [] }
        return frameOf(pb.IndexMessage.encode({ found }))
      }
    }
  ]
  for (const { name, bytes } of answers) {
    it(`records a protocol violation by an index server that responds with ${name}, and completes the search without that server`, async () => {
      const strikes = async () => (await siege.counts('links'))['strike-malformed'] ?? 0
      const before = await strikes()
      await serverResponding(bytes)
      await siege.node.search({ text: 'elsewhere', strategy: 'index' })
      // The holder may also have received store requests and responded in the same way, so there may be
      // several strikes.
      await eventually(async () => (await strikes()) > before, { ...WITHIN, what: 'a strike' })
    })
  }

  it('does not follow referrals to servers that it may not dial', async () => {
    const invented = Array.from({ length: 8 }, (_, i) => ({
      peer: peerOf(new Uint8Array(32).fill(100 + i)),
      addresses: ['/ip4/127.0.0.1/tcp/9']
    }))
    await serverResponding(() =>
      message({ type: 'found', hits: [], full: true, closer: invented, providers: invented })
    )
    await siege.node.search({ text: 'led astray', strategy: 'index' })
    assert.equal((await siege.counts('index-streams')).dials ?? 0, 0)
  })
})
