import assert from 'node:assert/strict'
import { setImmediate as turn } from 'node:timers/promises'
import type { CatalogServer, Published } from '../../../../src/catalog/index.ts'
import { CatalogSync, HEAD_TTL_S, REFRESH_MS } from '../../../../src/node/announce/catalog-sync.ts'
import { decodeAnnouncement } from '../../../../src/wire/announcement.ts'
import { decodeHead } from '../../../../src/wire/head.ts'
import { ManualClock } from '../../../support/manual-clock.ts'
import { MemoryEntryStore } from '../../../support/memory-entry-store.ts'
import { entries, entry, fakeSeal, ownCatalog, peer, publishAll } from '../../catalog/fixtures.ts'

const [SELF, ANA] = [peer('ann'), peer('ana')]
const NEIGHBOURS = ['ana', 'bob', 'cleo']
const NOW = 1_750_000_000_000
const DAY_MS = 86_400_000

/** A node whose neighbours are a test; looks after its heads at each `tick`. */
async function alone(options: { lastSeq?: number; isChanging?: () => boolean } = {}) {
  const clock = new ManualClock(NOW)
  const published: Uint8Array[] = []
  let server: CatalogServer | undefined
  let onAnnouncement: ((bytes: Uint8Array, from: string) => Promise<unknown>) | undefined
  const store = new MemoryEntryStore()
  const sync = new CatalogSync({
    self: SELF,
    nickname: 'ann',
    own: store,
    others: store,
    store,
    seal: fakeSeal(SELF),
    links: {
      neighbours: () => NEIGHBOURS.map(peer),
      push: async () => {},
      request: async function* () {},
      serve: given => {
        server = given
      }
    },
    topic: {
      publish: async bytes => {
        published.push(bytes)
        return []
      },
      mesh: () => [],
      onAnnouncement: handler => {
        onAnnouncement = handler
      }
    },
    clock,
    isChanging: () => options.isChanging?.() === true,
    lastSeq: options.lastSeq ?? 0
  })
  await sync.start(new AbortController().signal)
  return {
    clock,
    sync,
    onHeads: async (...heads: Parameters<CatalogServer['onHeads']>) => await server?.onHeads(...heads),
    store,
    /** `seq` of each head that was published. */
    seqs: async () =>
      await Promise.all(
        published.map(async bytes => {
          const opened = await fakeSeal(SELF).open(decodeAnnouncement(bytes).head)
          return decodeHead(opened?.payload as Uint8Array).seq
        })
      ),
    /** Its provider itself brings it by the topic. */
    hear: async ({ signed, announcement }: Published) =>
      await onAnnouncement?.(announcement, signed.head.provider),
    /** Half a minute passes, in which the time of day moves by `ms`. */
    async tick(ms: number) {
      clock.jump(ms - 30_000)
      await clock.advance(30_000)
    },
    async [Symbol.asyncDispose]() {
      await sync.stop()
    }
  }
}

/** Heads of ana: with nothing, then with three entries as a delta. */
async function headsOfAna(): Promise<Published[]> {
  const own = ownCatalog('ana', HEAD_TTL_S)
  const first = await own.publish(NOW - 1_000)
  own.change(entries(3), [])
  return [first, await publishAll(own, NOW)]
}

describe('CatalogSync', () => {
  it('renews its head when the machine has slept for longer than it lasts', async () => {
    await using node = await alone()
    node.sync.change([entry('share/a')], [])
    await node.tick(30_000)
    assert.equal((await node.seqs()).length, 1)
    await node.tick(REFRESH_MS)
    assert.equal((await node.seqs()).length, 2)
  })

  it('puts much that waits into pages in steps that leave others a turn, also when a head is due meanwhile @slow', async () => {
    await using node = await alone()
    let steps = 0
    const { batch } = node.store
    node.store.batch = run => {
      steps++
      return batch.call(node.store, run) as never
    }
    node.sync.change(entries(3_000), [])
    // Few timers lie before that of the head, so it is due long before the last step.
    const passing = node.clock.advance(5_000)
    let most = 0
    for (let before = 0; (await node.seqs()).length === 0; before = steps) {
      await turn()
      most = Math.max(most, steps - before)
    }
    await passing
    assert.ok(steps > 3_000 / 256, `${steps}`)
    assert.equal(most, 1)
  })

  it('announces a change that comes in parts once, unless it takes more than ten seconds', async () => {
    let isChanging = true
    await using node = await alone({ isChanging: () => isChanging })
    const addForSeconds = async (seconds: number) => {
      for (let i = 0; i < seconds; i++) {
        node.sync.change([entry(`album/${node.clock.now()}`)], [])
        await node.clock.advance(1_000)
      }
    }
    await addForSeconds(3)
    assert.equal((await node.seqs()).length, 0)
    isChanging = false
    await node.clock.advance(1_000)
    assert.equal((await node.seqs()).length, 1)
    isChanging = true
    await addForSeconds(12)
    assert.equal((await node.seqs()).length, 2)
  })

  it('keeps what others offer when the clock is set ahead and back, and forgets it in its time', async () => {
    await using node = await alone()
    for (const head of await headsOfAna()) await node.hear(head)
    assert.equal(node.store.count(ANA), 3)
    await node.tick(DAY_MS)
    assert.equal(node.store.count(ANA), 3)
    await node.tick(-DAY_MS)
    await node.tick(30_000)
    assert.equal(node.store.count(ANA), 3)
    for (let at = 0; at < HEAD_TTL_S * 1_000; at += REFRESH_MS / 2) await node.tick(REFRESH_MS / 2)
    assert.equal(node.store.count(ANA), 0)
  })

  for (const { name, minutes, warning } of [
    { name: 'slow', minutes: 11, warning: /11 minutes behind/ },
    { name: 'fast', minutes: -90, warning: /90 minutes ahead/ }
  ]) {
    it(`warns of a ${name} clock, until it is right`, async () => {
      await using node = await alone()
      const offMs = minutes * 60_000
      assert.deepEqual(node.sync.warnings(), [])
      for (const name of NEIGHBOURS) {
        await node.hear(await ownCatalog(name).publish(NOW + offMs))
      }
      assert.equal(node.sync.warnings().length, 1)
      assert.match(node.sync.warnings()[0]?.message ?? '', warning)
      await node.tick(offMs)
      assert.deepEqual(node.sync.warnings(), [])
    })
  }

  it('does not take many heads that one neighbour tells for the word of many', async () => {
    await using node = await alone()
    const tell = async (from: string, provider: string, seq: number) => {
      const { signed } = await ownCatalog(provider).publish(seq)
      await node.onHeads(peer(from), [{ envelope: signed.envelope, hops: 1 }])
    }
    for (const from of ['bob', 'cleo']) await tell(from, `known to ${from}`, NOW - 60_000)
    for (const invented of ['x', 'y', 'z']) await tell('ana', invented, NOW + 180 * 60_000)
    assert.deepEqual(node.sync.warnings(), [])
  })

  it('numbers heads by the clock again when it was years ahead, once somebody shows that it is right now', async () => {
    const ahead = NOW + 1_000 * DAY_MS
    await using node = await alone({ lastSeq: ahead })
    node.sync.change([entry('share/a')], [])
    await node.tick(30_000)
    assert.deepEqual(await node.seqs(), [ahead + 1])
    for (const head of await headsOfAna()) await node.hear(head)
    await node.tick(30_000)
    assert.deepEqual((await node.seqs()).slice(1), [NOW + 60_000])
  })
})
