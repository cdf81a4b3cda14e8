import assert from 'node:assert/strict'
import { mkdir, readFile, rename, rm } from 'node:fs/promises'
import { basename } from 'node:path'
import type { LeftOut } from '../../src/node/api/api.ts'
import { eventually } from '../../src/testnet/index.ts'
import { requires } from '../support/platform.ts'
import { HOLDER, LocalNodes, WITHIN } from './local-nodes.ts'

describe('the `leave` command, which hands files over to peers,', () => {
  let net: LocalNodes

  beforeEach(async () => {
    net = await LocalNodes.onLoopback()
  })

  afterEach(async () => await net[Symbol.asyncDispose]())

  const namesIn = (out: string): string[] =>
    (JSON.parse(out) as { leftOut: LeftOut[] }).leftOut.map(({ path }) => basename(path)).sort()

  it('does not count a replica that is corrupt or on a dead peer, and also hands over replicas that it stores for other nodes', async function () {
    requires(this, 'POSIX tools')
    const ben = await net.join('ben', HOLDER)
    const ana = await net.join('ana')
    await ana.backUp(await net.write('thesis.txt'))
    await ben.kill()
    const refused = await ana.cli('leave')
    assert.equal(refused.code, 9)
    assert.match(refused.err, /thesis\.txt: a holder is not responding.*--pledge/)
    const cem = await net.join('cem', HOLDER)
    assert.deepEqual((await ana.handOver({})).missing, [])
    net.rot(cem.held()[0])
    assert.equal((await ana.cli('leave')).code, 0)
    await ana.kill()
    const dan = await net.join('dan', HOLDER)
    assert.deepEqual((await cem.handOver({})).missing, [])
    assert.equal(await readFile(dan.held()[0] as string, 'utf8'), 'thesis.txt')
  })

  it('keeps share links to folders working, and reports the paths that it cannot or will not hand over', async () => {
    const ben = await net.join('ben', HOLDER)
    const ana = await net.join('ana')
    for (const name of ['album/cd1/track.mp3', 'album/cd2/track.mp3', 'album/.hidden', 'private/a', 'usb/b'])
      await net.write(name)
    await ana.share(net.path('album'))
    await ana.share(net.path('usb'))
    await ana.share(net.path('private'), { to: 'lan' })
    await ana.cli('scan')
    const links = [await ana.link(net.path('album')), await ana.link(net.path('album/cd2'))]
    await rename(net.path('usb'), net.path('unplugged'))
    await ana.cli('scan', '--pause')
    await ana.share(await net.write('unhashed.txt'))
    const refused = await ana.cli('leave', '--all-shares', '--json')
    assert.equal(refused.code, 9)
    assert.deepEqual(namesIn(refused.out), ['.hidden', 'private', 'unhashed.txt', 'usb'])
    await rename(net.path('unplugged'), net.path('usb'))
    await ana.cli('scan', '--resume')
    const left = await ana.cli('leave', '--all-shares', '--json')
    assert.deepEqual([left.code, namesIn(left.out)], [0, ['.hidden', 'private']])
    for (const { link } of links) await ben.get({ target: link })
    assert.deepEqual(Object.keys(await net.read('ben/downloads')).sort(), [
      'album/cd1/track.mp3',
      'album/cd2/track.mp3',
      'cd2/track.mp3'
    ])
  })

  it('counts a file that a peer shares as a replica only if intact, and hands over files individually when their folder fits on no peer', async function () {
    requires(this, 'POSIX tools')
    const ben = await net.join('ben', { pledge: { ...HOLDER.pledge, size: 100 } })
    const ana = await net.join('ana')
    const song = 'la'.repeat(100)
    await ben.share(await net.write('ben/song.mp3', song))
    await ana.share(await net.write('ana/song.mp3', song))
    await eventually(async () => (await ana.status()).catalogue.entries === 2, WITHIN)
    assert.deepEqual((await ana.handOver({ allShares: true })).missing, [])
    net.rot(net.path('ben/song.mp3'))
    await net.write('box/small.txt')
    await net.write('box/large.bin', Buffer.alloc(500))
    await ana.share(net.path('box'))
    assert.deepEqual((await ana.handOver({ allShares: true })).missing.sort(), [
      'box',
      'large.bin',
      'song.mp3'
    ])
    assert.equal(ben.held('small.txt').length, 1)
  })

  it('does not report a file that already has an encrypted replica as left out, and does not replicate that file again', async () => {
    const ben = await net.join('ben', HOLDER)
    const ana = await net.join('ana')
    await ana.backUp(await net.write('diary.txt'), { encrypt: true })
    for (const allShares of [false, true]) {
      const last = await ana.handOver({ allShares })
      assert.deepEqual(last.type === 'done' && last.leftOut, [])
    }
    assert.equal(ben.held().length, 1)
  })

  it('is not blocked by an empty share, or by a replicated file whose original was deleted', async () => {
    await net.join('ben', HOLDER)
    const ana = await net.join('ana')
    await mkdir(net.path('empty'))
    await assert.rejects(ana.backUp(net.path('empty')), /contains no files that can be shared/)
    await net.write('album/track.mp3')
    for (const path of [net.path('album'), await net.write('thesis.txt')]) {
      await ana.backUp(path)
      await rm(path, { recursive: true })
    }
    assert.deepEqual((await ana.handOver({ allShares: true })).missing, [])
  })

  it('aborts the handover when its node stops', async () => {
    await net.join('ben', HOLDER)
    const ana = await net.join('ana', { rates: { upload: 10_000 } })
    await ana.share(await net.write('film.mov', Buffer.alloc(3_000_000, 'film ')))
    await ana.api.scan(undefined, { signal: new AbortController().signal })
    await assert.rejects(
      ana.handOver({ allShares: true }, () => void ana.kill()),
      /the node is stopping/
    )
  })
})
