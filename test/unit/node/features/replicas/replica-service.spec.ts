import assert from 'node:assert/strict'
import { completeClock } from '../../../../../src/node/timing/system-clock.ts'
import { eventually } from '../../../../../src/testnet/eventually.ts'
import { ManualClock } from '../../../../support/manual-clock.ts'
import { perTest } from '../../../../support/per-test.ts'
import { type ClusterNode, ReplicaCluster } from './replica-cluster.ts'

const WITHIN = { within: 30_000 }

describe('nodes that store replicas for each other', () => {
  const test = perTest()

  async function clusterOf(count: number): Promise<[ReplicaCluster, ...ClusterNode[]]> {
    const cluster = test.use(new ReplicaCluster())
    const all: ClusterNode[] = []
    for (let i = 0; i < count; i++) all.push(await cluster.add())
    return [cluster, ...all]
  }

  it('stay within their pledged storage when 20 replica offers arrive concurrently', async () => {
    const [cluster, ann, bob] = await clusterOf(2)
    const files = await Promise.all(
      Array.from({ length: 20 }, () => cluster.order(ann as ClusterNode, 1, 90))
    )
    const isFull = async (): Promise<boolean> =>
      files.filter(file => cluster.holdersOf(file).length > 0).length === 11
    await eventually(isFull, { ...WITHIN, what: '11 of 20 files of 90 bytes in 1,000' })
    assert.equal((await (bob as ClusterNode).replicas.list()).pledge?.used, 990)
  })

  for (const port of ['isBlocked', 'isRemoved'] as const) {
    it(`immediately stop counting a replica, and replace it, when the peer that stores it ${port}`, async () => {
      const excluded = new Set<string>()
      const cluster = test.use(new ReplicaCluster())
      const options = { pollMs: 10, repairAfterMs: 3_600_000 }
      const ann = await cluster.add({ [port]: (peer: string) => excluded.has(peer), options })
      const bob = await cluster.add()
      const file = await cluster.order(ann, 1)
      const isSafe = async () => (await ann.replicas.view(file)).state === 'safe'
      await eventually(isSafe, WITHIN)
      excluded.add(bob.peer)
      ann.replicas.onAccessChanged()
      assert.equal(await isSafe(), false)
      const cy = await cluster.add()
      await eventually(async () => cy.has.has(file.order.cid) && (await isSafe()), WITHIN)
    })

    it(`ignore forwarded storage requests and their revocations, and cancel unfinished replicas, when their author ${port}`, async () => {
      const excluded = new Set<string>()
      const cluster = test.use(new ReplicaCluster())
      const ann = await cluster.add()
      const bob = await cluster.add({ [port]: (peer: string) => excluded.has(peer), options: { pollMs: 10 } })
      const kept = await cluster.order(ann, 1)
      await eventually(async () => bob.has.has(kept.order.cid), WITHIN)
      bob.stuck = true
      const { envelope } = await cluster.order(ann, 1)
      await eventually(async () => bob.replicas.files.heldReplicas().length === 2, WITHIN)
      excluded.add(ann.peer)
      bob.replicas.onAccessChanged()
      await ann.replicas.drop(kept.order.cid)
      await eventually(async () => bob.replicas.files.heldReplicas().length < 2, WITHIN)
      const response = await bob.replicas.respond('forwarder', {
        type: 'offer',
        order: envelope,
        holders: []
      })
      assert.deepEqual([response, [...bob.has]], [{ type: 'refused', reason: 'unwilling' }, [kept.order.cid]])
    })
  }

  it('create a replacement replica about an hour after each replica host goes offline, throughout a simulated day with the default intervals @slow', async () => {
    const clock = new ManualClock()
    const passMinutes = (minutes: number): Promise<void> => clock.advanceInSteps(minutes * 60_000, 20_000)
    const cluster = test.use(new ReplicaCluster())
    const join = (): Promise<ClusterNode> => cluster.add({ clock, options: {} })
    const [ann] = [await join(), await join(), await join()]
    const file = await cluster.order(ann, 2)
    await passMinutes(10)
    for (let hour = 0; hour < 24; hour += 4) {
      await cluster.holdersOf(file)[0]?.stop()
      await join()
      await passMinutes(50)
      assert.equal(cluster.holdersOf(file).length, 1, 'a short absence causes no repair')
      await passMinutes(40)
      assert.equal(cluster.holdersOf(file).length, 2)
      await passMinutes(150)
      assert.equal((await ann.replicas.view(file)).state, 'safe')
    }
  })

  it('create exactly one new replica when the author and a replica host go offline', async () => {
    const [cluster, ann, ...others] = await clusterOf(5)
    const file = await cluster.order(ann as ClusterNode, 2)
    await eventually(async () => cluster.holdersOf(file).length === 2, { ...WITHIN, what: 'two copies' })
    await eventually(async () => file.holders.every(({ hasAll }) => hasAll), {
      ...WITHIN,
      what: 'both known'
    })
    await ann?.stop()
    await cluster.holdersOf(file)[0]?.stop()
    await eventually(async () => cluster.holdersOf(file).length === 2, {
      ...WITHIN,
      what: 'two copies again'
    })
    assert.equal(others.filter(({ has }) => has.has(file.order.cid)).length, 3)
  })

  it('resume fetching an accepted replica after a crash', async () => {
    const [cluster, ann, bob] = await clusterOf(2)
    ;(bob as ClusterNode).stuck = true
    const file = await cluster.order(ann as ClusterNode, 1)
    const isPromised = async (): Promise<boolean> => bob?.saved.length === 1 && file.holders.length === 1
    await eventually(isPromised, { ...WITHIN, what: 'a promise' })
    const { saved, peer } = bob as ClusterNode
    await bob?.stop()
    const again = await cluster.add({}, saved, peer)
    await eventually(async () => again.has.has(file.order.cid), { ...WITHIN, what: 'the copy' })
  })

  it('free the space reserved for a replica that never arrives, and reject replica offers when the disk is full', async () => {
    const cluster = test.use(new ReplicaCluster())
    const ann = await cluster.add({ pledge: undefined })
    const options = { pollMs: 10, repairAfterMs: 100, checkMs: 50, reserveMs: 100 }
    const bob = await cluster.add({ options })
    bob.stuck = true
    await cluster.order(ann, 1, 900)
    const used = async (): Promise<number | undefined> => (await bob.replicas.list()).pledge?.used
    await eventually(async () => (await used()) === 900, WITHIN)
    bob.freeBytes = 5
    await eventually(async () => (await used()) === 0, { ...WITHIN, what: 'room free again' })
    const cay = await cluster.add()
    const file = await cluster.order(ann, 2, 10)
    await eventually(async () => cay.has.has(file.order.cid), { ...WITHIN, what: 'a copy elsewhere' })
    assert.ok(!bob.has.has(file.order.cid))
  })

  it('tolerate a clock skew of one day', async () => {
    const cluster = test.use(new ReplicaCluster())
    const ann = await cluster.add()
    const early = completeClock({ now: () => Date.now() - 86_400_000 })
    const late = completeClock({ now: () => Date.now() + 86_400_000 })
    const others = [await cluster.add({ clock: early }), await cluster.add({ clock: late })]
    const file = await cluster.order(ann, 2)
    const isChecked = async (): Promise<boolean> =>
      file.holders.length === 2 && file.holders.every(({ checkedAt }) => checkedAt !== null)
    await eventually(isChecked, { ...WITHIN, what: 'both have shown theirs' })
    assert.ok(others.every(({ has }) => has.has(file.order.cid)))
  })

  it("replace a replica that its host deleted, and delete all replicas when the file's author withdraws the storage request", async () => {
    const [cluster, ann, bob, cay] = await clusterOf(3)
    const file = await cluster.order(ann as ClusterNode, 2)
    await eventually(async () => cluster.holdersOf(file).length === 2, { ...WITHIN, what: 'two copies' })
    await bob?.replicas.drop((ann as ClusterNode).peer)
    await eventually(async () => file.holders.length === 1, { ...WITHIN, what: 'the author knows' })
    const dan = await cluster.add()
    await eventually(async () => dan.has.has(file.order.cid), { ...WITHIN, what: 'another copy' })
    assert.deepEqual([bob?.has.size, cay?.has.size], [0, 1])
    await ann?.replicas.drop(file.order.cid)
    await eventually(async () => cluster.holdersOf(file).length === 0, { ...WITHIN, what: 'no copies' })
  })

  it('warn that a file is lost when the author no longer has it and its only replica host is offline', async () => {
    const [cluster, ann, bob] = await clusterOf(2)
    const file = await cluster.order(ann as ClusterNode, 1)
    await eventually(async () => file.holders[0]?.hasAll === true, { ...WITHIN, what: 'a copy' })
    await bob?.stop()
    await eventually(async () => (file.holders[0]?.awayMs ?? 0) > 0, { ...WITHIN, what: 'it is missed' })
    assert.deepEqual(ann?.replicas.warnings(), [])
    ann?.has.clear()
    const isWarned = async (): Promise<boolean> =>
      /^a\.txt is lost/.test(ann?.replicas.warnings()[0]?.message ?? '')
    await eventually(isWarned, { ...WITHIN, what: 'a warning' })
  })

  it('replace a replica host that never completes its replica', async () => {
    const cluster = test.use(new ReplicaCluster())
    const ann = await cluster.add({ options: { pollMs: 10, reserveMs: 30 } })
    const liar = await cluster.add()
    liar.lie = request =>
      request.type === 'keep'
        ? { type: 'kept', items: request.items.map(() => ({ state: 'coming', bytes: 1 })) }
        : { type: 'accepted', leaseS: 60 }
    const file = await cluster.order(ann, 1)
    await eventually(() => file.holders[0]?.peer === liar.peer, WITHIN)
    const bob = await cluster.add()
    await eventually(() => bob.has.has(file.order.cid), { ...WITHIN, what: 'somebody else has it' })
  })

  it('accept no more replica offers than fit in their free disk space', async () => {
    const cluster = test.use(new ReplicaCluster())
    const [ann, bob] = [await cluster.add(), await cluster.add()]
    Object.assign(bob, { stuck: true, freeBytes: 250 })
    for (let i = 0; i < 5; i++) {
      const { envelope } = await cluster.order(ann, 1, 100)
      await bob.replicas.respond(ann.peer, { type: 'offer', order: envelope, holders: [] })
    }
    assert.equal((await bob.replicas.list()).pledge?.used, 200)
  })

  it('re-replicate the file of an author outside the LAN to nodes that allow that author, but not to LAN-only nodes', async () => {
    const cluster = test.use(new ReplicaCluster())
    const ann = await cluster.add({ pledge: undefined })
    cluster.outsideLan.add(ann.peer)
    const open = await cluster.add({ pledge: { size: 1_000, forAll: true, peers: [] } })
    const file = await cluster.order(ann, 3)
    await eventually(() => open.has.size === 1, { ...WITHIN, what: 'a copy' })
    await ann.stop()
    const neighbour = await cluster.add()
    const friend = await cluster.add({ pledge: { size: 1_000, forAll: false, peers: [ann.peer] } })
    cluster.outsideLan.add(friend.peer)
    await eventually(() => friend.has.has(file.order.cid), { ...WITHIN, what: 'a copy at the friend' })
    assert.equal(neighbour.has.size, 0)
  })
})
