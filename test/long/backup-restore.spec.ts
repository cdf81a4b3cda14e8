import assert from 'node:assert/strict'
import { rm, stat } from 'node:fs/promises'
import { formatLink } from '../../src/content/index.ts'
import { eventually } from '../../src/testnet/index.ts'
import { FAST, HOLDER, LocalNodes, nextAudit, WITHIN } from '../network/local-nodes.ts'
import { IS_WINDOWS } from '../support/platform.ts'

describe('a node that has backed up files as replicas on peers', () => {
  let net: LocalNodes

  beforeEach(async () => {
    net = await LocalNodes.onLoopback()
  })

  afterEach(async () => await net[Symbol.asyncDispose]())

  it('restores the intact files of a folder, and lists the files that no peer has', async () => {
    const ben = await net.join('ben', HOLDER)
    let ana = await net.join('ana')
    await net.write('ana/album/large.bin', Buffer.alloc(3_000_000, 1))
    await net.write('ana/album/small.txt')
    await net.write('ana/album/cd/intact.txt', 'la')
    await ana.backUp(await net.write('ana/other.txt', 'other'))
    const { cid } = await ana.backUp(net.path('ana/album'))
    await net.loseDisk(ana)
    for (const name of ['large.bin', 'small.txt']) await rm(ben.held(name)[0] as string)
    ana = await net.join('ana', FAST)
    await eventually(async () => (await ana.replica(cid))?.state === 'lost', WITHIN)
    const { code, err } = await ana.cli('replicas', '--restore', net.path('back'))
    assert.equal(code, 9)
    assert.match(err, /no reachable holder has an intact copy of large.bin, small.txt/)
    const restored = Object.entries(await net.read('back')).filter(([path]) => !path.endsWith('.part'))
    assert.deepEqual(Object.fromEntries(restored), { 'album/cd/intact.txt': 'la', 'other.txt': 'other' })
    assert.equal((await ana.replica(cid))?.state, 'lost')
  })

  it('finishes restoring a folder when a peer that has the missing file appears', async () => {
    const ben = await net.join('ben', HOLDER)
    const cem = await net.join('cem', HOLDER)
    let ana = await net.join('ana')
    await net.write('ana/album/large.bin', Buffer.alloc(3_000_000, 65))
    await net.write('ana/album/intact.txt')
    const expected = await net.read('ana/album')
    const { cid } = await ana.backUp(net.path('ana/album'), { replicas: 2 })
    await Promise.all([net.loseDisk(ana), cem.kill(), ben.kill()])
    await rm(ben.held('large.bin')[0] as string)
    const { address } = await net.join('ben', HOLDER)
    ana = await net.join('ana')
    const getting = ana.cli('get', formatLink({ cid, addresses: [address] }), '-o', net.path('back'))
    await eventually(async () => 'intact.txt' in (await net.read('back')), WITHIN)
    await net.join('cem', HOLDER)
    assert.equal((await getting).code, 0)
    assert.deepEqual(await net.read('back'), expected)
  })

  it('starts only one new download for simultaneous requests to restore a file that was restored earlier and then deleted', async () => {
    await net.join('ben', HOLDER)
    const ana = await net.join('ana')
    const { cid } = await ana.backUp(await net.write('ana/a.txt', 'a'))
    const request = { target: cid, output: `${net.path('back')}/` }
    const get = () => Array.fromAsync(ana.api.get(request, { signal: AbortSignal.timeout(30_000) }))
    await get()
    await rm(net.path('back/a.txt'))
    await Promise.all([get(), get(), get()])
    assert.deepEqual(await net.read('back'), { 'a.txt': 'a' })
    assert.equal((await ana.downloads()).length, 2)
  })

  it('warns that the unencrypted original is still shared when the user runs `put --encrypt` or `replicas --drop`', async () => {
    await net.join('ben', HOLDER)
    const ana = await net.join('ana')
    const path = await net.write('ana/diary.txt')
    const encrypt = async () => (await ana.cli('put', path, '--encrypt', '--replicas', '1')).err
    assert.doesNotMatch(await encrypt(), /unshare/)
    const { cid } = await ana.backUp(path)
    assert.match((await ana.cli('replicas', '--drop', cid)).err, /p2pnode unshare/)
    assert.match(await encrypt(), /diary.txt has 1 copy.*unencrypted file is still shared/s)
  })

  it('restores an encrypted file with owner-only permissions, and marks the backup as outdated when the original changes', async () => {
    await net.join('ben', HOLDER)
    const ana = await net.join('ana')
    const { cid } = await ana.backUp(await net.write('ana/diary.txt', 'one'), { encrypt: true })
    assert.equal((await ana.replica(cid))?.hasChanged, undefined)
    await ana.cli('replicas', '--restore', net.path('back'))
    if (!IS_WINDOWS) assert.equal((await stat(net.path('back/diary.txt'))).mode & 0o777, 0o600)
    await net.write('ana/diary.txt', 'two')
    assert.equal((await ana.replica(cid))?.hasChanged, true)
  })

  it('names a backup that it cannot restore from an unconnected peer after a disk loss, and restores that backup once connected', async () => {
    const ben = await net.join('ben', HOLDER)
    let ana = await net.join('ana')
    const { cid } = await ana.backUp(await net.write('ana/thesis.txt'))
    await net.loseDisk(ana)
    const hub = await net.join('hub', {}, [ben])
    ana = await net.join('ana', {}, [hub])
    await eventually(async () => (await ana.status()).catalogue.entries === 1, WITHIN)
    const { code, err } = await ana.cli('replicas', '--restore', net.path('back'))
    assert.equal(code, 9)
    assert.match(err, new RegExp(`thesis.txt.*p2pnode get ${cid}`))
    await ana.connect(ben.address)
    assert.equal((await ana.cli('replicas', '--restore', net.path('back'))).code, 0)
  })

  it('makes a peer that was offline during `replicas --drop` delete its replica, even after both nodes have restarted', async () => {
    const ben = await net.join('ben', HOLDER)
    let ana = await net.join('ana')
    const { cid } = await ana.backUp(await net.write('mistake.txt'))
    await ben.kill()
    const { err } = await ana.cli('replicas', '--drop', cid)
    await ana.kill()
    ana = await net.join('ana')
    await net.join('ben', HOLDER)
    await eventually(() => ben.held().length === 0, WITHIN)
    assert.equal(await ana.replica(cid), undefined)
    assert.match(err, /is offline; it deletes its copy when it reconnects/)
  })

  it('has a deleted backup removed from peers that were offline, even if it loses its own disk before they return', async () => {
    const holder = { ...HOLDER, replicaTimes: { ...FAST.replicaTimes, repairAfterMs: 5_000 } }
    let ben = await net.join('ben', holder)
    const cem = await net.join('cem', holder)
    const dan = await net.join('dan', holder)
    let ana = await net.join('ana', FAST)
    const path = await net.write('mistake.txt')
    const { cid } = await ana.backUp(path, { replicas: 3 })
    await Promise.all([cem.kill(), dan.kill()])
    await ana.api.replicas.drop(cid)
    await Promise.all([net.loseDisk(ana), ben.kill()])
    ben = await net.join('ben', holder)
    await net.join('cem', holder)
    await eventually(() => cem.held().length === 0, WITHIN)
    ana = await net.join('ana', FAST)
    await net.join('dan', holder, [ana])
    await eventually(async () => dan.held().length === 0 && (await ana.replica(cid)) === undefined, WITHIN)
    assert.deepEqual(ben.held(), [])
    await ana.backUp(path)
    await nextAudit(ana, cid)
  })
})
