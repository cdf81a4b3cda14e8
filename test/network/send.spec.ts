import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { PartialClock, Random, Timers } from '../../src/base/ports.ts'
import { systemClock } from '../../src/node/timing/system-clock.ts'
import { eventually } from '../../src/testnet/index.ts'
import { LocalNodes } from './local-nodes.ts'
import { getSent, send } from './send-nodes.ts'
import { TWO_BLOCKS } from './transfer-outcomes.ts'

const neverAborted = new AbortController().signal

/** Returns a real clock, and the origins of its pending timers that keep the process alive. */
function clockWithPendingTimers(): { clock: PartialClock; pending: Set<Error> } {
  const pending = new Set<Error>()
  const after: Timers['after'] = (ms, task, options) => {
    const origin = new Error(`a timer of ${ms} ms`)
    if (options?.keepAlive) pending.add(origin)
    const cancel = systemClock.timers.after(
      ms,
      () => {
        pending.delete(origin)
        task()
      },
      options
    )
    return () => {
      pending.delete(origin)
      cancel()
    }
  }
  return { clock: { now: Date.now, timers: { ...systemClock.timers, after }, exclusive: true }, pending }
}

describe('content sent with a transfer code', function () {
  this.timeout(60_000)

  const cases: Record<string, { paths: string[]; name: string; files: Record<string, string | Uint8Array> }> =
    {
      'a small file': { paths: ['letter.txt'], name: 'letter.txt', files: { 'letter.txt': 'dear bob' } },
      'a large file': {
        paths: ['film'],
        name: 'film',
        files: { film: Buffer.alloc(3 * 1024 * 1024 + 7, 'f') }
      },
      'a folder': { paths: ['trip'], name: 'trip', files: { 'trip/a.txt': 'a', 'trip/b/c.txt': 'c' } },
      'several paths': {
        paths: ['a.txt', 'trip'],
        name: 'a.txt and 1 more',
        files: { 'a.txt': 'a', 'trip/b/c.txt': 'c' }
      }
    }
  for (const [what, { paths, name, files }] of Object.entries(cases)) {
    it(`leaves no timer that delays the exit of either side: ${what}`, async () => {
      const { clock, pending } = clockWithPendingTimers()
      await using nodes = await LocalNodes.inMemory()
      const ann = await nodes.start('ann', [], { clock })
      const bob = await nodes.start('bob', [ann], { clock })
      for (const [path, content] of Object.entries(files)) await nodes.write(path, content)

      const sent = await send(
        ann,
        paths.map(path => nodes.path(path))
      )
      await getSent(bob, sent.code)
      await bob.stop()
      await sent.ended
      await ann.stop()

      assert.deepEqual(
        [...pending].map(({ stack }) => stack),
        []
      )
    })

    it(`is delivered, and both sides report completion: ${what}`, async () => {
      await using nodes = await LocalNodes.inMemory()
      const ann = await nodes.start('ann')
      const bob = await nodes.start('bob', [ann])
      for (const [path, content] of Object.entries(files)) await nodes.write(path, content)
      const sent = await send(
        ann,
        paths.map(path => nodes.path(path))
      )
      const done = await getSent(bob, sent.code)
      assert.deepEqual([done.type, done.name, done.restricted], ['done', name, true])
      for (const [path, content] of Object.entries(files)) {
        const inside = paths.length > 1 ? path : path.split('/').slice(1).join('/')
        const placed = inside === '' ? done.path : join(done.path, inside)
        assert.deepEqual(await readFile(placed), Buffer.from(content), placed)
      }
      const size = Object.values(files).reduce((sum, content) => sum + Buffer.byteLength(content), 0)
      const { receivers, ...rest } = await sent.ended
      assert.deepEqual([receivers.length, rest.size], [1, size])
      const [receiver] = receivers
      assert.deepEqual([receiver?.peerId, receiver?.bytes, receiver?.hasAll], [bob.peerId, size, true])
      assert.deepEqual([ann.node.shares(), bob.node.shares()], [[], []])
    })
  }

  it('is downloaded only from the sender, even if another peer shares the same file publicly', async () => {
    await using nodes = await LocalNodes.inMemory()
    const ann = await nodes.start('ann')
    const eve = await nodes.start('eve', [ann])
    const bob = await nodes.start('bob', [ann, eve])
    const content = Buffer.alloc(2 * 1024 * 1024, 'x')
    const open = await nodes.write('open/film', content)
    await eve.node.share(open)
    const isKnown = async () => bob.node.status().catalogue.entries === 1
    await eventually(isKnown, { within: 30_000, what: 'the film of eve' })
    const done = await getSent(bob, (await send(ann, [await nodes.write('film', content)])).code)
    assert.deepEqual(
      done.sources.map(({ peerId }) => peerId),
      [ann.peerId]
    )
    assert.deepEqual(eve.node.uploads(), [])
  })

  it("finishes downloading from another peer's share if the sender stops and the receiver requests the content by cid", async () => {
    await using nodes = await LocalNodes.inMemory()
    const content = randomBytes(6 * 1024 * 1024)
    const ann = await nodes.start('ann')
    const bob = await nodes.start('bob', [ann])
    await bob.node.settings.set('download-rate', TWO_BLOCKS)
    const sent = await send(ann, [await nodes.write('film', content)])
    const controller = new AbortController()
    const begin = async (): Promise<string> => {
      for await (const { bytesDone, cid } of bob.node.get(
        { target: sent.code },
        { signal: controller.signal }
      ))
        if (bytesDone > 0) return cid
      throw new Error('it ended')
    }
    const cid = await begin()
    sent.stop()
    const eve = await nodes.start('eve', [bob])
    await eve.node.share(await nodes.write('open/film', content))
    await bob.node.settings.set('download-rate', '1GiB')
    const done = await getSent(bob, `p2p:${cid}?name=film`, 30_000)
    assert.ok(done.sources.some(({ peerId, bytes }) => peerId === eve.peerId && bytes > 0))
  })

  it('is hidden from other peers: it cannot be browsed, searched for or fetched by its cid', async () => {
    await using nodes = await LocalNodes.inMemory()
    const ann = await nodes.start('ann')
    const bob = await nodes.start('bob', [ann])
    const eve = await nodes.start('eve', [ann, bob])
    const sent = await send(ann, [await nodes.write('secret plans.txt', 'at dawn')], true)
    const { cid } = await getSent(bob, sent.code)
    for (const { peerId } of [ann, bob]) {
      const entries = await Array.fromAsync(eve.node.browse(peerId, { signal: neverAborted }))
      assert.deepEqual(entries, [])
    }
    for (const text of ['secret plans', `cid:${cid}`])
      for await (const event of eve.node.search({ text }, { signal: neverAborted }))
        assert.equal(event.type, 'done', JSON.stringify(event))
    const target = `p2p:${cid}?p=${ann.node.status().addresses[0]}&p=${bob.node.status().addresses[0]}`
    await eventually(() => assert.rejects(getSent(eve, target, 100), { reason: 'not-offered' }))
    sent.stop()
    await assert.rejects(sent.ended, /enough/)
  })

  it('is served to several receivers with the `keep` option, until the sender stops the transfer', async () => {
    await using nodes = await LocalNodes.inMemory()
    const ann = await nodes.start('ann')
    const bob = await nodes.start('bob', [ann])
    const carl = await nodes.start('carl', [ann])
    const path = await nodes.write('film', Buffer.alloc(1024, 'x'))
    const kept = await send(ann, [path], true)
    for (const peer of [bob, carl]) assert.equal((await getSent(peer, kept.code)).type, 'done')
    const arrivals = () => {
      const last = kept.last()
      return last.type === 'progress' && last.receivers.filter(({ hasAll }) => hasAll).length === 2
    }
    await eventually(async () => arrivals(), { what: 'both arrivals' })
    kept.stop()
    await assert.rejects(kept.ended, /enough/)
    // Carl's connection, and with it the offer, stays open until his receipt is settled in the background.
    await eventually(() =>
      assert.rejects(getSent(carl, kept.code, 1_000), /nobody is sending with this code/)
    )
  })

  it('can be received by the sending node itself', async () => {
    await using nodes = await LocalNodes.inMemory()
    const ann = await nodes.start('ann')
    const sent = await send(ann, [await nodes.write('letter.txt', 'dear me')])
    const done = await getSent(ann, sent.code)
    assert.equal(await readFile(done.path, 'utf8'), 'dear me')
    assert.equal((await sent.ended).receivers[0]?.peerId, ann.peerId)
  })

  it('is rejected before a code is issued if the paths cannot be sent', async () => {
    await using nodes = await LocalNodes.inMemory()
    const ann = await nodes.start('ann')
    await assert.rejects(send(ann, [join(nodes.folder, 'nothing')]), /nothing does not exist/)
    await assert.rejects(send(ann, [join(nodes.folder, 'ann')]), /contains the data folder/)
    await assert.rejects(send(ann, [join(nodes.folder, 'ann/data/key')]), {
      reason: 'data-folder',
      message: /inside the data folder/
    })
    await assert.rejects(send(ann, [join(await nodes.write('app/.env', 'x'), '..')]), /left out\napp\/.env/)
  })
})

describe('a transfer code', function () {
  this.timeout(60_000)

  it('is revoked after five wrong guesses, and both sides report the reason', async () => {
    await using nodes = await LocalNodes.inMemory()
    const ann = await nodes.start('ann')
    const eve = await nodes.start('eve', [ann])
    const sent = await send(ann, [await nodes.write('letter.txt', 'dear bob')])
    const address = sent.code.split('-').slice(0, 2).join('-')
    const tries = Array.from({ length: 5 }, () => getSent(eve, `${address}-fox-fox`, 30_000))
    for (const tried of await Promise.allSettled(tries))
      assert.match(`${tried.status === 'rejected' && tried.reason}`, /the code is wrong: check its last two/)
    await assert.rejects(sent.ended, /5 wrong codes were tried: somebody may be guessing/)
    await assert.rejects(getSent(eve, sent.code, 1_000), /nobody is sending with this code/)
  })

  it('is refused to a second receiver while the first is downloading', async () => {
    await using nodes = await LocalNodes.inMemory()
    const ann = await nodes.start('ann')
    const [bob, carl] = [await nodes.start('bob', [ann]), await nodes.start('carl', [ann])]
    await bob.node.settings.set('download-rate', TWO_BLOCKS)
    const sent = await send(ann, [await nodes.write('film', randomBytes(5 * 1024 * 1024))])
    const getting = getSent(bob, sent.code)
    const isSending = () => {
      const last = sent.last()
      return last.type === 'progress' && last.state === 'sending'
    }
    await eventually(async () => isSending(), { what: 'the first bytes' })
    await assert.rejects(getSent(carl, sent.code), { reason: 'code-used' })
    await bob.node.settings.set('download-rate', '1GiB')
    assert.equal((await getting).type, 'done')
  })

  it('is found in the DHT by a receiver without neighbours', async () => {
    const dhtOptions = { dht: true, dial: true, smallNetwork: 0 }
    await using nodes = await LocalNodes.inVirtualTime()
    const ann = await nodes.start('ann', [], dhtOptions)
    const eve = await nodes.start('eve', [ann], dhtOptions)
    const sent = await send(ann, [await nodes.write('letter.txt', 'dear bob')])
    const isProvided = () => (ann.node.stats()['provider-records']?.provided ?? 0) > 0
    await eventually(isProvided, { within: 120_000, what: 'a record of the address' })
    const bob = await nodes.start('bob', [], {
      ...dhtOptions,
      maxNeighbours: 0,
      bootstrap: [eve.node.status().addresses[0] as string]
    })
    assert.equal((await getSent(bob, sent.code, 30_000)).type, 'done')
  })

  it('expires after a day, with the reason `code-expired`', async () => {
    await using nodes = await LocalNodes.inMemory()
    let skippedMs = 0
    const clock = { now: () => Date.now() + skippedMs }
    const ann = await nodes.start('ann', [], { clock })
    const sent = await send(ann, [await nodes.write('letter.txt', 'dear bob')])
    skippedMs = 24 * 60 * 60_000
    await assert.rejects(sent.ended, { reason: 'code-expired' })
  })

  it('leads the receiver to the sender when they are connected only through a third node', async () => {
    const tcp = { listen: ['/ip4/127.0.0.1/tcp/0'], dht: true, dial: true }
    await using nodes = await LocalNodes.inMemory()
    const eve = await nodes.start('eve', [], tcp)
    const ann = await nodes.start('ann', [eve], tcp)
    const sent = await send(ann, [await nodes.write('letter.txt', 'dear bob')])
    const bob = await nodes.start('bob', [eve], { ...tcp, maxNeighbours: 1 })
    assert.equal((await getSent(bob, sent.code)).type, 'done')
  })

  it("leads to the right sender when two senders' codes begin with the same public part", async () => {
    await using nodes = await LocalNodes.inMemory()
    const senders = await Promise.all(
      ['ann', 'amy'].map((name, i) => nodes.start(name, [], { random: scriptedRandom([7, 7, i, i]) }))
    )
    const bob = await nodes.start('bob', senders)
    const sent = await Promise.all(
      senders.map(async (sender, i) => await send(sender, [await nodes.write(`${i}.txt`, `${i}`)]))
    )
    const [one, other] = sent.map(({ code }) => code.split('-')) as [string[], string[]]
    assert.deepEqual(one.slice(0, 2), other.slice(0, 2))
    assert.notDeepEqual(one, other)
    for (const [i, { code }] of sent.entries())
      assert.equal(await readFile((await getSent(bob, code)).path, 'utf8'), `${i}`)
  })
})

/**
 * Returns a random source that yields `numbers` for the words and numbers of the first code, and random
 * values after that.
 */
function scriptedRandom(numbers: number[]): Random {
  return {
    next: () => Math.random(),
    bytes: length => {
      const number = length === 6 ? numbers.shift() : undefined
      return number === undefined ? new Uint8Array(randomBytes(length)) : Uint8Array.of(0, 0, 0, 0, 0, number)
    }
  }
}
