/**
 * Tests search links with hostile peers that violate the protocol.
 */
import assert from 'node:assert/strict'
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { peerIdFromString } from '@libp2p/peer-id'
import { eventually, type SearchOutcome } from '../../src/testnet/index.ts'
import {
  decodeSearchMessage,
  encodeSearchMessage,
  queryId,
  type SearchMessage
} from '../../src/wire/search-message.ts'
import {
  HELLO,
  hit,
  hitsFrame,
  MALFORMED,
  NO_HELLO,
  nonce,
  query,
  text
} from '../network/hostile-search-cases.ts'
import { CATALOG, FILE, SEARCH, Siege } from '../network/siege.ts'
import { HostileProvider, pageOf, rawEntry } from '../support/hostile-catalogue.ts'
import { garbage, type HostileHost, type RawStream } from '../support/hostile-host.ts'

/** Returns the counts of dropped hits that a search reports for its flood stage. */
const droppedBy = ({ done }: SearchOutcome) => done.stages.find(({ stage }) => stage === 'flood')?.droppedHits

describe('a search stream with a hostile peer', () => {
  let siege: Siege
  before(async () => {
    siege = await Siege.start()
  })
  after(async () => await siege[Symbol.asyncDispose]())
  afterEach(async () => await siege.endAttack())

  for (const { name, bytes } of NO_HELLO) {
    it(`is reset, and a protocol violation is recorded, if it opens with ${name}`, async () => {
      const host = await siege.attacker()
      const stream = await host.open(SEARCH)
      await siege.expectCounts('links', { 'strike-malformed': 1 }, async () => stream.send(bytes()))
      assert.equal(await stream.ended, 'reset')
      assert.equal(await siege.isNeighbour(host), false)
    })
  }

  for (const { name, bytes } of MALFORMED) {
    it(`is reset, and a protocol violation is recorded, after ${name}`, async () => {
      const { host, link } = await siege.neighbour()
      await siege.expectCounts('links', { 'strike-malformed': 1, 'link-malformed': 1 }, async () =>
        link.send(bytes())
      )
      assert.equal(await link.ended, 'reset')
      assert.equal(await siege.isNeighbour(host), false)
    })
  }

  it('drops a query of nine words without forwarding it, and records a protocol violation', async () => {
    const { link } = await siege.neighbour()
    const before = await siege.counts('search', siege.honest)
    await siege.expectCounts('links', { 'strike-malformed': 1 }, async () =>
      siege.expectCounts('search', { 'too-many-words': 1 }, async () =>
        link.sendFrame(query({ text: text('a b c d e f g h i'), ttl: 7, budget: 100 }))
      )
    )
    assert.deepEqual(await siege.counts('search', siege.honest), before)
  })

  it('counts an unparsable query in the `query-unreadable` statistic, without disconnecting the sender', async () => {
    const { host, link } = await siege.neighbour()
    await siege.expectCounts('search', { 'query-unreadable': 1 }, async () =>
      link.sendFrame(query({ text: text('size:huge') }))
    )
    assert.ok(await siege.isNeighbour(host))
  })

  it('drops unsolicited hits, flood reports and cancel messages', async () => {
    const { host, link } = await siege.neighbour()
    const id = 'ab'.repeat(16)
    const emptyReport = { nodes: 1, queries: 0, answers: 1, bytes: 1, duplicates: 0, truncated: false }
    await siege.expectCounts(
      'search',
      { 'unknown-query': 1, 'unasked-report': 1, 'unasked-cancel': 1 },
      async () => {
        link.sendFrame(hitsFrame([hit('made/up')]))
        link.sendFrame(encodeSearchMessage({ type: 'report', id, ...emptyReport }))
        link.sendFrame(encodeSearchMessage({ type: 'cancel', id }))
      }
    )
    assert.ok(await siege.isNeighbour(host))
    assert.deepEqual((await siege.node.search({ text: 'made', ttl: 1, timeoutMs: 2_000 })).hits, [])
  })

  it('drops hits for a query that was not sent to that peer', async () => {
    const { link } = await siege.neighbour()
    const other = await siege.neighbour()
    // With ttl 1, the query is not forwarded.
    const asked = nonce()
    other.link.sendFrame(query({ nonce: asked }))
    await siege.expectCounts('search', { 'unasked-hits': 1 }, async () => {
      await nextOf(other.link, 'hits')
      link.sendFrame(hitsFrame([hit('made/up')], queryId(asked, 'besieged')))
    })
  })

  it('accepts at most 200 hits from one neighbour', async () => {
    const { link } = await siege.neighbour()
    const outcome = siege.node.search({ text: 'flood', limit: 1_000 })
    const { id } = await nextOf(link, 'query')
    await siege.expectCounts('search', { 'hit-limit': 50 }, async () => {
      for (let frame = 0; frame < 5; frame++) {
        link.sendFrame(
          hitsFrame(
            Array.from({ length: 50 }, (_, i) => hit(`flood/${frame}-${i}`, 1, frame * 50 + i)),
            id
          )
        )
      }
    })
    assert.equal((await outcome).hits.length, 200)
    assert.deepEqual(droppedBy(await outcome), { 'hit-limit': 50 })
  })

  it('accepts at most 64 KiB of hits from one neighbour', async () => {
    const { link } = await siege.neighbour()
    const outcome = siege.node.search({ text: 'flood', limit: 1_000 })
    const { id } = await nextOf(link, 'query')
    const long = `${'x'.repeat(250)}/`.repeat(15)
    await siege.expectCounts('search', { 'hit-limit': 15 }, async () => {
      for (const frame of [0, 1])
        link.sendFrame(
          hitsFrame(
            Array.from({ length: 15 }, (_, i) => hit(`${long}flood ${frame} ${i}`, 1, frame * 50 + i)),
            id
          )
        )
    })
    assert.equal((await outcome).hits.length, 15)
    assert.deepEqual(droppedBy(await outcome), { 'hit-limit': 15 })
  })

  it('drops hits that do not match the query or that name this node as provider', async () => {
    const { link } = await siege.neighbour()
    const outcome = siege.node.search({ text: 'rare', ttl: 1 })
    const { id } = await nextOf(link, 'query')
    const self = peerIdFromString(siege.node.peerId).toMultihash().bytes
    await siege.expectCounts('search', { 'hit-not-matching': 1 }, async () => {
      link.sendFrame(
        hitsFrame(
          [
            hit('casino/buy.exe'),
            {
              ...hit('rare/mine', 1, 1),
              providers: [{ peer: self as Uint8Array<ArrayBuffer>, nickname: text('x'), how: 1 }]
            }
          ],
          id
        )
      )
    })
    assert.deepEqual((await outcome).hits, [])
    assert.deepEqual(droppedBy(await outcome), { 'not-matching': 1, own: 1 })
  })

  it("ignores a neighbour's second statistics report for a flooded query, and caps inflated counts at the query's message limit", async () => {
    const { link } = await siege.neighbour()
    const outcome = siege.node.search({ text: 'nowhere', wide: true })
    let asked = await nextOf(link, 'query')
    while (!asked.report) asked = await nextOf(link, 'query')
    const most = 2 ** 32 - 1
    const inflatedReport = {
      nodes: most,
      queries: most,
      answers: 1,
      bytes: 1,
      duplicates: most,
      truncated: false
    }
    await siege.expectCounts('search', { 'unasked-report': 1 }, async () => {
      link.sendFrame(encodeSearchMessage({ type: 'report', id: asked.id, ...inflatedReport }))
      link.sendFrame(encodeSearchMessage({ type: 'report', id: asked.id, ...inflatedReport }))
    })
    const flood = (await outcome).done.stages.find(({ stage }) => stage === 'flood')
    assert.ok(flood !== undefined && (flood.nodes ?? 0) <= 512, JSON.stringify(flood))
    assert.ok(flood.messages <= 1_024, JSON.stringify(flood))
  })

  it('responds to a query only once, however often it is replayed', async () => {
    const { host, link } = await siege.neighbour()
    const again = query()
    await siege.expectCounts('search', { duplicate: 499, 'query-answered': 1 }, async () => {
      for (let i = 0; i < 500; i++) link.sendFrame(again)
    })
    assert.ok(await siege.isNeighbour(host))
  })

  it('drops queries over the rate limit, keeps serving the honest neighbour, and records a violation only far above the limit', async () => {
    const { host, link } = await siege.neighbour()
    const before = await siege.counts('links')
    const droppedBefore = (await siege.counts('search'))['over-rate'] ?? 0
    // Enough queries that even a busy machine reads them faster than the limit refills (512/s).
    for (let i = 0; i < 10_000; i++) link.sendFrame(query({ text: text('nothing') }))
    await siege.assertUnharmed()
    await eventually(async () => ((await siege.counts('search'))['over-rate'] ?? 0) > droppedBefore)
    assert.deepEqual((await siege.counts('links'))['strike-flooding'] ?? 0, before['strike-flooding'] ?? 0)
    assert.ok(await siege.isNeighbour(host))
    // 41 x 513 is just above four times 512/s for 10 s.
    await siege.expectCounts('links', { 'strike-flooding': 1 }, async () => {
      for (let i = 0; i < 41; i++) link.sendFrame(query({ ttl: 7, budget: 512 }))
    })
    assert.ok(await siege.isNeighbour(host))
  })

  it('drops expensive queries that exceed the time budget, and keeps serving the honest neighbour', async () => {
    const { host, link } = await siege.neighbour()
    const provider = await HostileProvider.on(host)
    const pages = Array.from({ length: 24 }, (_, page) =>
      pageOf(Array.from({ length: 256 }, (_, i) => rawEntry(`common alpha beta ${page} ${i}.txt`)))
    )
    await provider.push([(await provider.signStatement(pages)).envelope])
    await eventually(async () => (await siege.node.status()).catalogue.entries > 6_000)
    const before = (await siege.counts('search'))['no-time'] ?? 0
    // Each query scans 5,000 entries and matches none.
    for (let i = 0; i < 500; i++) link.sendFrame(query({ text: text('"beta alpha"') }))
    await siege.assertUnharmed()
    await eventually(async () => ((await siege.counts('search'))['no-time'] ?? 0) > before + 100)
    assert.ok(await siege.isNeighbour(host))
    await provider.withdraw()
  })

  it('responds to at most 15 of 2,000 pings', async () => {
    const { host, link } = await siege.neighbour()
    for (let i = 0; i < 2_000; i++) link.sendFrame(encodeSearchMessage({ type: 'ping', nonce: i }))
    link.sendFrame(query())
    let pongs = 0
    for (let seen = await next(link); seen.type !== 'hits'; seen = await next(link))
      if (seen.type === 'pong') pongs++
    assert.ok(pongs > 0 && pongs <= 15, `${pongs} pongs`)
    assert.ok(await siege.isNeighbour(host))
  })

  it('is reset if the peer already has four streams on that connection on which it has not sent the initial hello message', async () => {
    const host = await siege.attacker()
    const connection = host.host.getConnections()[0]
    const streams = []
    for (let i = 0; i < 8; i++) streams.push(await host.open(SEARCH, connection))
    const ends = await Promise.all(streams.slice(4).map(({ ended }) => ended))
    assert.deepEqual(ends, ['reset', 'reset', 'reset', 'reset'])
    // The hello timeout would have reset the older streams first.
    assert.ok(streams.slice(0, 4).every(({ stream }) => stream.status === 'open'))
  })

  it('is closed if the neighbour keeps sending queries and never reads', async () => {
    // With long paths, a few hits fill a 64 KiB response, and they are quick to find.
    const folder = join(siege.node.folder, 'deep', ...Array(3).fill('x'.repeat(240)))
    await mkdir(folder, { recursive: true })
    for (let i = 0; i < 80; i++) await writeFile(join(folder, `${'y'.repeat(120)} ${i}.txt`), `${i}`)
    const share = await siege.node.share(join(siege.node.folder, 'deep'))
    await eventually(async () => (await siege.node.status()).catalogue.entries >= 82)
    const { host, link } = await siege.neighbour()
    link.stopReading()
    await siege.expectCounts('links', { 'link-stalled': 1 }, async () => {
      for (let i = 0; i < 200; i++) link.sendFrame(query({ text: text('txt') }))
    })
    assert.equal(await siege.isNeighbour(host), false)
    await siege.node.unshare(share.id)
  })
})

describe('a node that enforces peer bans and a neighbour limit', () => {
  let siege: Siege
  let laterMs = 0
  before(async () => {
    siege = await Siege.start({ clock: { now: () => Date.now() + laterMs } })
  })
  after(async () => await siege[Symbol.asyncDispose]())
  afterEach(async () => await siege.endAttack())

  it('bans a peer from all protocols for ten minutes at its third protocol violation', async () => {
    const host = await siege.attacker()
    await siege.expectCounts('links', { 'strike-malformed': 3 }, async () => {
      for (let i = 0; i < 3; i++) {
        const link = await siege.link(host)
        link.sendFrame(garbage(100))
        await link.ended
      }
    })
    await eventually(() => !host.isConnected(), { what: 'the end of the connection' })
    await assert.rejects(async () => {
      await host.connect(siege.node.address)
      await (await host.open(CATALOG)).ended
      assert.equal(host.isConnected(), true)
    })
    laterMs += 10 * 60_000
    await siege.link(await reconnected(host, siege))
    assert.ok(await siege.isNeighbour(host))
  })

  it('disconnects a neighbour at its third recorded violation for query flooding, and keeps serving the honest neighbour', async () => {
    const { host, link } = await siege.neighbour()
    await siege.expectCounts('links', { 'strike-flooding': 3 }, async () => {
      // 40 x 513 is just above four times 512/s for 10 s.
      for (let i = 0; i < 3 * 40; i++) link.sendFrame(query({ ttl: 7, budget: 512 }))
    })
    await eventually(() => !host.isConnected(), { what: 'the end of the connection' })
    await siege.assertUnharmed()
  })

  it("adds up a peer's violations across all protocols", async () => {
    const host = await siege.attacker()
    for (const protocol of [SEARCH, CATALOG, FILE]) {
      const stream = await host.open(protocol)
      stream.sendFrame(garbage(100))
      await stream.ended
    }
    await eventually(() => !host.isConnected(), { what: 'the end of the connection' })
  })

  it('refuses a 33rd neighbour, suggests other peers to it, and accepts it once a slot is free', async () => {
    const crowd = []
    for (let i = 0; i < 31; i++) crowd.push(await siege.neighbour())
    assert.equal((await siege.node.status()).neighbours, 32)
    const late = await siege.attacker()
    const link = await late.open(SEARCH)
    await siege.expectCounts('links', { 'refused-full': 1 }, async () => link.sendFrame(HELLO))
    const refused = await nextOf(link, 'refused')
    assert.equal(refused.reason, 'full')
    assert.deepEqual(refused.addresses, [siege.honest.address])
    assert.equal(await link.ended, 'closed')
    crowd[0]?.link.reset()
    await eventually(async () => (await siege.node.status()).neighbours === 31)
    await siege.link(late)
  })
})

/** Reads the next message on a link. */
async function next(link: RawStream): Promise<SearchMessage> {
  const bytes = await link.frame()
  assert.ok(bytes !== undefined, 'the link has ended')
  return decodeSearchMessage(bytes)
}

type MessageOf<Type> = Extract<SearchMessage, { type: Type }>

/** Reads the next message of the given type, skipping other types. */
async function nextOf<Type extends SearchMessage['type']>(
  link: RawStream,
  type: Type
): Promise<MessageOf<Type>> {
  for (;;) {
    const message = await next(link)
    if (message.type === type) return message as MessageOf<Type>
  }
}

/** Reconnects `host` as soon as the node accepts it again. */
async function reconnected(host: HostileHost, siege: Siege): Promise<HostileHost> {
  await eventually(
    async () => {
      await host.connect(siege.node.address)
      await (await host.open(CATALOG)).close()
    },
    { what: 'another connection' }
  )
  return host
}
