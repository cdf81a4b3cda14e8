import assert from 'node:assert/strict'
import { readFile, rm } from 'node:fs/promises'
import { eventually } from '../../src/testnet/index.ts'
import { FAST, HOLDER, LocalNodes, nextAudit, WITHIN } from '../network/local-nodes.ts'
import { requires } from '../support/platform.ts'

describe('the integrity audit of replicas', () => {
  let net: LocalNodes

  beforeEach(async () => {
    net = await LocalNodes.onLoopback()
  })

  afterEach(async () => await net[Symbol.asyncDispose]())

  it('repairs a corrupt block and a deleted file in a folder replica, without the original folder', async function () {
    requires(this, 'POSIX tools')
    const ben = await net.join('ben', { ...HOLDER, ...FAST })
    const cem = await net.join('cem', { ...HOLDER, ...FAST })
    const ana = await net.join('ana', FAST)
    for (let i = 0; i < 30; i++) await net.write(`album/${i % 3}/${i}.jpg`)
    const film = Buffer.alloc(2_200_000, 'film ')
    await net.write('album/1/film.mov', film)
    const { cid } = await ana.backUp(net.path('album'), { replicas: 2 })
    await rm(net.path('album'), { recursive: true })
    net.rot(ben.held('film.mov')[0], 2_100_000)
    await rm(cem.held('17.jpg')[0] as string)
    await nextAudit(ana, cid)
    assert.ok(film.equals(await readFile(ben.held('film.mov')[0] as string)))
    assert.deepEqual([ben.held().length, cem.held().length], [31, 31])
  })

  it('is run by the node that stores a replica when no peer requests an audit', async function () {
    requires(this, 'POSIX tools')
    const ben = await net.join('ben', { ...HOLDER, ...FAST })
    const ana = await net.join('ana')
    await ana.backUp(await net.write('thesis.txt'))
    const [replicaPath = ''] = ben.held()
    net.rot(replicaPath)
    await eventually(async () => (await readFile(replicaPath, 'utf8')) === 'thesis.txt', WITHIN)
  })

  it('keeps the only replica even though it is damaged, and repairs the replica once the owner shares the original again', async function () {
    requires(this, 'POSIX tools')
    const replicaTimes = { ...FAST.replicaTimes, reserveMs: 100 }
    let ben = await net.join('ben', HOLDER)
    const ana = await net.join('ana', FAST)
    const [rotten] = [await net.write('box/rotten.txt'), await net.write('box/intact.txt')]
    const { cid } = await ana.backUp(net.path('box'))
    await ana.unshare(net.path('box'))
    await ben.kill()
    net.rot(ben.held('rotten.txt')[0])
    ben = await net.join('ben', { ...HOLDER, replicaTimes })
    await eventually(async () => (await ana.replica(cid))?.holders[0]?.isDamaged === true, WITHIN)
    assert.equal((await ana.replica(cid))?.state, 'lost')
    const { code, err } = await ana.cli('leave')
    assert.equal(code, 9)
    assert.match(err, /box: this node no longer shares it/)
    assert.equal(ben.held('.txt').length, 2)
    await ben.kill()
    await ana.share(net.path('box'))
    await ana.cli('scan')
    await net.join('ben', HOLDER)
    await nextAudit(ana, cid)
    assert.deepEqual(await readFile(ben.held('rotten.txt')[0] as string), await readFile(rotten))
  })

  it('reports a replica as lost while the peer that stores it is offline, and as safe when that peer returns, even with a corrupt replicas.json', async () => {
    const ben = await net.join('ben', HOLDER)
    let ana = await net.join('ana')
    const path = await net.write('thesis.txt')
    const { cid } = await ana.backUp(path)
    await Promise.all([ana.kill(), ben.kill()])
    await rm(path)
    ana = await net.join('ana')
    assert.equal((await ana.replica(cid))?.copies, 0)
    await eventually(async () => (await ana.replica(cid))?.state === 'lost', WITHIN)
    await net.write('ben/data/replicas.json', 'garbage')
    await net.join('ben', HOLDER)
    await eventually(async () => (await ana.replica(cid))?.state === 'safe', WITHIN)
    assert.equal(ben.held('thesis.txt').length, 1)
  })
})
