/**
 * Tests real nodes among lying peers, which follow every protocol but return fake hits for every query.
 */
import assert from 'node:assert/strict'
import { hash } from 'node:crypto'
import { CID } from 'multiformats/cid'
import * as Digest from 'multiformats/hashes/digest'
import { eventually } from '../../src/testnet/index.ts'
import type { Entry } from '../../src/wire/entry.ts'
import { decodeIndexMessage, encodeIndexMessage } from '../../src/wire/index-message.ts'
import { decodeSearchMessage, encodeSearchMessage } from '../../src/wire/search-message.ts'
import { frameOf, type HostileHost, type RawStream } from '../support/hostile-host.ts'
import { Siege } from './siege.ts'

const INDEX = '/p2pnode/index/1.0.0'
const WITHIN = { within: 30_000 }

let files = 0
/** Returns five fake entries that match the query, with new cids on each call. */
function fakeEntries(text: string): Entry[] {
  return Array.from({ length: 5 }, (_, i) => {
    const name = `${text} ${i}.iso`
    const cid = CID.createV1(0x55, Digest.create(0x12, hash('sha256', `${files++}`, 'buffer'))).toString()
    return { cid, name, path: name, size: 700_000_000, mime: '', modified: 1_700_000_000_000 }
  })
}

type Responder = (text: string) => Entry[]

/** Returns an honest responder that has one file and returns it only for matching queries. */
const honestResponder = (word: string): Responder => {
  const [file] = fakeEntries(word) as [Entry]
  return text => (text.split(' ').every(each => file.name.includes(each)) ? [file] : [])
}

/** Responds to the queries on a link, and records their texts. */
async function respondToQueries(link: RawStream, from: HostileHost, respond: Responder, queries: string[]) {
  for (let bytes = await link.frame(); bytes !== undefined; bytes = await link.frame()) {
    const message = decodeSearchMessage(bytes)
    if (message.type !== 'query') continue
    queries.push(message.text)
    const hits = respond(message.text).map(entry => ({
      entry,
      providers: [{ peer: from.peerId, nickname: 'm', how: 'own' as const }]
    }))
    if (hits.length > 0) link.sendFrame(encodeSearchMessage({ type: 'hits', id: message.id, hits }))
  }
}

describe('a node among lying peers', () => {
  let siege: Siege
  before(async () => {
    siege = await Siege.start({ smallNetwork: 0 })
  })
  after(async () => await siege[Symbol.asyncDispose]())
  afterEach(async () => await siege.endAttack())

  async function neighbour(respond: Responder): Promise<string[]> {
    const { host, link } = await siege.neighbour()
    const queries: string[] = []
    void respondToQueries(link, host, respond, queries).catch(() => {
      // The link closes when the host stops.
    })
    return queries
  }

  async function holder(respond: Responder): Promise<string[]> {
    const { servers = 0 } = await siege.counts('index')
    const host = await siege.unconnectedAttacker()
    const queries: string[] = []
    await host.serve(INDEX, async stream => {
      const request = decodeIndexMessage((await stream.frame()) ?? new Uint8Array())
      if (request.type !== 'find') return
      queries.push(request.text)
      const hits = respond(request.text).map(entry => ({
        entry,
        providers: [{ peer: host.peerId, nickname: 'm' }]
      }))
      stream.send(
        frameOf(encodeIndexMessage({ type: 'found', hits, full: false, closer: [], providers: [] }))
      )
      await stream.close()
    })
    await host.connect(siege.node.address)
    const isKnown = async () => ((await siege.counts('index')).servers ?? 0) > servers
    await eventually(isKnown, { ...WITHIN, what: 'a further server' })
    return queries
  }

  for (const { who, begin, strategy, stage } of [
    { who: 'neighbour', begin: neighbour, strategy: 'auto' as const, stage: 'neighbours' },
    { who: 'holder', begin: holder, strategy: 'index' as const, stage: 'index' }
  ]) {
    it(`hides the hits of a peer that claims a match for every query, and stops querying it (peer role: ${who})`, async () => {
      const queries = await begin(fakeEntries)
      const { hits, done } = await siege.node.search({ text: 'unicorn', strategy, ttl: 1 })
      assert.deepEqual(hits, [])
      assert.equal(done.stages.find(each => each.stage === stage)?.decoys, 1)
      assert.deepEqual([new Set(queries).size, queries[0]], [2, 'unicorn'], 'one query and one decoy')
      assert.deepEqual((await siege.node.search({ text: 'dragon', strategy, ttl: 1 })).hits, [])
      assert.equal(queries.length, 2)
    })

    it(`shows a file that only one peer has, once that peer returns no hit for a made-up query (peer role: ${who})`, async () => {
      const queries = await begin(honestResponder('quagga'))
      const first = await siege.node.search({ text: 'quagga', strategy, ttl: 1 })
      assert.deepEqual(
        first.hits.map(({ name, stage: hitStage }) => [name, hitStage]),
        [['quagga 0.iso', stage]]
      )
      const second = await siege.node.search({ text: 'quagga iso', strategy, ttl: 1 })
      assert.equal(second.hits.length, 1)
      assert.equal(second.done.stages.find(each => each.stage === stage)?.decoys, undefined)
      assert.equal(queries.length, 3, 'two queries and one decoy')
    })
  }

  it('finds the real file of one neighbour among the fake hits of three lying neighbours', async () => {
    for (let i = 0; i < 3; i++) await neighbour(fakeEntries)
    await neighbour(honestResponder('okapi'))
    const before = (await siege.counts('search')).liar ?? 0
    const { hits } = await siege.node.search({ text: 'okapi', ttl: 1 })
    assert.deepEqual(
      hits.map(({ name }) => name),
      ['okapi 0.iso']
    )
    assert.equal(((await siege.counts('search')).liar ?? 0) - before, 15)
  })
})
