import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { SearchQuery } from '../../src/node/api/api.ts'
import { eventually } from '../../src/testnet/index.ts'
import { BLOCK_BYTES } from '../../src/wire/limits.ts'
import { taggedMp3 } from '../support/tagged-mp3.ts'
import { type LocalNode, LocalNodes, WITHIN } from './local-nodes.ts'

const { signal } = new AbortController()
const MEADOW = { '01 Dawn.mp3': 'd'.repeat(BLOCK_BYTES + 1), '02 Noon.mp3': 'noon' }

describe('The store for the catalogs of offline group members', () => {
  let net: LocalNodes
  let ana: LocalNode
  let ben: LocalNode

  async function share(node: LocalNode, root: string, files: Record<string, string>, ...flags: string[]) {
    for (const [path, text] of Object.entries(files)) await net.write(`${root}/${path}`, text)
    const { code, err } = await node.cli('share', '--wait', net.path(root), ...flags)
    assert.equal(code, 0, err)
  }
  const inside = (folder: string, files: Record<string, string>) =>
    Object.fromEntries(Object.entries(files).map(([path, text]) => [`${folder}/${path}`, text]))
  async function admit(name: string, link: string, through: LocalNode, options = {}) {
    const node = await net.join(name, options, [])
    await node.group.join(link)
    await eventually(() => node.connect(through.api.status().addresses[0]!), WITHIN)
    await eventually(() => node.api.status().neighbours > 0 && through.api.status().neighbours > 0, WITHIN)
    return node
  }
  const invite = async (name: string) => (await ana.group.invite(name)).link
  async function stop(node: LocalNode, keep = true) {
    await node.api.leave({ keep })
    await node.kill()
  }
  async function restart(name: string, peers: LocalNode[] = []) {
    const node = await net.join(name, {}, [])
    for (const peer of peers) await node.connect(peer.api.status().addresses[0]!)
    return node
  }
  const found = async (node: LocalNode, text: string, more: Partial<SearchQuery> = {}) =>
    (await node.search({ text, offline: true, ...more })).hits.map(({ path }) => path).sort()
  const expectHits = (node: LocalNode, text: string, count: number) =>
    eventually(async () => assert.equal((await found(node, text)).length, count), WITHIN)
  const expectKeptEntries = (node: LocalNode, count: number) =>
    eventually(async () => assert.equal((await node.stats()).catalogue?.['kept-entries'], count), WITHIN)
  /** Also gives Ben another neighbour, because a node without one does not resolve paths from kept lists. */
  async function stopAnaWithKeptEntries(count: number) {
    await admit('cleo', await invite('cleo'), ben)
    await expectKeptEntries(ben, count)
    await stop(ana)
    await eventually(
      async () => (await ben.search({ text: 'x', offline: true })).done.offlineMembers?.[0]?.list === 'whole',
      WITHIN
    )
  }

  beforeEach(async () => {
    net = await LocalNodes.onLoopback()
    ana = await net.join('ana')
    await ana.group.create('club')
    // Ben's cache is too small for any file list, which simulates large libraries.
    ben = await admit('ben', await invite('ben'), ana, { cachedEntries: 1 })
  })
  afterEach(() => net[Symbol.asyncDispose]())

  it('lets a queue wait for its offline owner, and fetch the version that the owner has on returning', async () => {
    await share(ana, 'Music', { ...inside('Meadow', MEADOW), 'Barn/1.mp3': 'old' })
    await stopAnaWithKeptEntries(4)
    await ben.api.getBatch(
      ['Meadow', 'Barn'].map(name => ({ target: `${ana.peerId}/Music/${name}` })),
      { signal }
    )
    await eventually(() => ben.api.downloads().every(({ waitReason }) => waitReason === 'no-source'), WITHIN)

    await net.write('Music/Barn/1.mp3', 'corrected')
    await restart('ana', [ben])
    await eventually(() => ben.api.downloads().every(({ state }) => state === 'done'), WITHIN)
    assert.deepEqual(await net.read('ben/downloads/Barn'), { '1.mp3': 'corrected' })
  })

  it("says that a search omitted an offline member's tags", async () => {
    await mkdir(net.path('Music'))
    await writeFile(net.path('Music/1.mp3'), taggedMp3({ artist: 'Larks' }, 10))
    await share(ana, 'Music', {}, '--tags')
    await expectHits(ben, 'artist:larks', 1)
    await stopAnaWithKeptEntries(2)

    const { err } = await ben.cli('search', '--offline', 'artist:larks')
    assert.match(err, /offline: ana.*its music tags were not searched/)
  })

  it('lets a new member search, browse and queue the files of a member that it has never connected to', async () => {
    const link = await invite('cleo')
    await share(ben, 'Ben', inside('Larks - Meadow', { ...MEADOW, 'rip.log': 'log' }))
    await share(ana, 'Music', { ...inside('Larks/Meadow', MEADOW), 'Larks/Harbour/01 Tide.mp3': 'tide' })
    await share(ana, 'Taxes', { 'payslip.pdf': 'pay' }, '--to', ben.peerId)
    await stop(ana)
    await ben.kill()
    ben = await restart('ben')
    const cleo = await admit('cleo', link, ben)
    await expectHits(cleo, 'harbour', 1)

    assert.deepEqual(await found(cleo, 'harbour', { offline: false }), [])
    assert.deepEqual(await found(cleo, 'dawn', { from: 'ana' }), ['Music/Larks/Meadow/01 Dawn.mp3'])
    const { done } = await cleo.search({ text: 'harbuor', offline: true })
    assert.partialDeepStrictEqual(done, { suggestions: ['harbour'], offlineMembers: [{ list: 'whole' }] })
    const list = (offline: boolean) =>
      cleo.api.list({ place: 'ana', path: 'Music/Larks', offline }, { signal })
    assert.partialDeepStrictEqual(await list(true), {
      offlineOwner: { nickname: 'ana' },
      items: [
        { name: 'Harbour', files: 1, size: 4 },
        { name: 'Meadow', files: 2 }
      ]
    })
    await assert.rejects(list(false), { code: 'unreachable' })
    const { out, err } = await cleo.cli('browse', 'ana', '--offline')
    assert.match(out, /Music\/Larks\/Harbour\/01 Tide.mp3/)
    assert.doesNotMatch(out, /payslip|Taxes/)
    assert.match(err, /kept file list of an offline member: ana/)
    for (const name of readdirSync(ben.data).filter(each => each.startsWith('kept')))
      assert.ok(!readFileSync(join(ben.data, name)).includes('payslip'))

    await cleo.get({ target: 'ana/Music/Larks/Meadow' })
    assert.deepEqual(await net.read('cleo/downloads/Meadow'), MEADOW)
    const waiting = cleo.get({ target: 'ana/Music/Larks/Harbour' })
    await eventually(() => cleo.api.downloads().length === 2, WITHIN)
    ana = await restart('ana', [cleo])
    await waiting
    assert.deepEqual(await net.read('cleo/downloads/Harbour'), { '01 Tide.mp3': 'tide' })
  })

  it('lets a member complete a partly downloaded album in its existing folder', async () => {
    const album = Object.fromEntries([1, 2, 3, 4].map(i => [`${i}.mp3`, `track ${i}`]))
    const cleo = await admit('cleo', await invite('cleo'), ben)
    await share(ana, 'Music', inside('Larks/Meadow', album))
    await share(ben, 'Tunes', { 'Meadow/1.mp3': 'track 1' })
    await expectKeptEntries(cleo, 7)
    await stop(ana)
    await cleo.get({ target: 'ben/Tunes/Meadow' })
    const waiting = cleo.get({ target: 'ana/Music/Larks/Meadow' })
    await eventually(() => cleo.api.downloads().length === 2, WITHIN)
    await restart('ana', [cleo])
    await waiting
    assert.deepEqual(await net.read('cleo/downloads'), inside('Meadow', album))
  })

  it('lets `share --to` name an offline member', async () => {
    await share(ana, 'Music', MEADOW)
    await expectKeptEntries(ben, 3)
    await stop(ana)
    await eventually(() => ben.api.status().neighbours === 0, WITHIN)
    await share(ben, 'Letters', { 'dear.txt': 'dear' }, '--to', 'ana')
    assert.partialDeepStrictEqual(await ben.shares(), [{ to: [ana.peerId] }])
  })

  it("reuses an unshared album's folder, and keeps it unshared, after `cancel` and a new request while its owner is offline", async () => {
    await share(ana, 'Music', inside('Larks/Meadow', MEADOW))
    const target = 'ana/Music/Larks/Meadow'
    const { id, path } = await ben.get({ target })
    assert.equal((await ben.cli('unshare', path)).code, 0)
    await ben.cancel(id)
    await net.write('Music/Larks/Meadow/03 Dusk.mp3', 'dusk')
    await stopAnaWithKeptEntries(4)
    const waiting = ben.get({ target })
    await eventually(() => ben.api.downloads().length === 1, WITHIN)
    await restart('ana', [ben])
    assert.equal((await waiting).path, path)
    assert.deepEqual(await ben.shares(), [])
  })

  it('keeps an album unshared if it was requested while its owner was offline, and a later version is followed elsewhere', async () => {
    await share(ana, 'Music', inside('Larks/Meadow', MEADOW))
    await stopAnaWithKeptEntries(3)
    const target = 'ana/Music/Larks/Meadow'
    const cancelled = assert.rejects(ben.get({ target }), /cancelled/)
    const { id, path } = await eventually(() => ben.api.downloads()[0] ?? assert.fail(), WITHIN)
    assert.equal((await ben.cli('unshare', path)).code, 0)
    await ben.cancel(id)
    await cancelled
    await net.write('Music/Larks/Meadow/03 Dusk.mp3', 'dusk')
    await restart('ana', [ben])
    await expectKeptEntries(ben, 4)
    await ben.follow({ target, output: net.path('followed') })
    await eventually(() => ben.api.downloads()[0]?.state === 'done', WITHIN)
    assert.deepEqual(await ben.shares(), [])
  })

  it('does not follow an album into a folder of the same name that was fetched while their owner was offline', async () => {
    await share(ana, 'Music', { ...inside('Larks/Meadow', MEADOW), 'Owls/Meadow/Hoot.mp3': 'hoot' })
    await stopAnaWithKeptEntries(4)
    const waiting = ben.get({ target: 'ana/Music/Larks/Meadow' })
    await eventually(() => ben.api.downloads().length === 1, WITHIN)
    await restart('ana', [ben])
    const { path } = await waiting
    assert.equal((await ben.follow({ target: 'ana/Music/Owls/Meadow' })).path, `${path} (2)`)
    assert.equal((await ben.follow({ target: 'ana/Music/Larks/Meadow' })).path, path)
  })

  for (const isUnshared of [false, true])
    it(`reuses the empty folder of an offline member's album that was ${isUnshared ? 'unshared and ' : ''}cancelled${isUnshared ? ' @long' : ''}`, async () => {
      await share(ana, 'Music', { ...inside('Larks/Meadow', MEADOW), 'Owls/Meadow/Hoot.mp3': 'hoot' })
      await ben.get({ target: 'ana/Music/Owls/Meadow' })
      await stopAnaWithKeptEntries(4)
      const [target, path] = ['ana/Music/Larks/Meadow', net.path('ben/downloads/Meadow (Larks)')]
      const cancelled = assert.rejects(ben.get({ target }), /cancelled/)
      // The download has opened and recorded its folder by the time that it gives up its first attempt.
      await eventually(
        () => existsSync(path) && ben.api.downloads().some(each => each.waitReason === 'no-source'),
        WITHIN
      )
      if (isUnshared) assert.equal((await ben.cli('unshare', path)).code, 0)
      assert.equal((await ben.cli('cancel', 'Meadow (Larks)')).code, 0)
      await cancelled
      await restart('ana', [ben])
      assert.equal((await ben.get({ target })).path, path)
      assert.equal((await ben.shares()).length, isUnshared ? 1 : 2)
    })

  it('lets a folder download report which offline member it is waiting for, after an online member has supplied some of the files @long', async () => {
    const album = Object.fromEntries([1, 2, 3, 4].map(i => [`${i}.mp3`, `${i}`.repeat(BLOCK_BYTES + 1)]))
    const cleo = await admit('cleo', await invite('cleo'), ben)
    await share(ana, 'Music', inside('Larks/Meadow', album))
    await share(ben, 'Tunes', { 'Meadow/1.mp3': album['1.mp3']! })
    await expectKeptEntries(cleo, 7)
    await stop(ana)
    await eventually(
      async () =>
        (await cleo.search({ text: 'x', offline: true })).done.offlineMembers?.[0]?.list === 'whole',
      WITHIN
    )
    const waiting = cleo.get({ target: 'ana/Music/Larks/Meadow' })
    const expected = {
      state: 'finding',
      bytesDone: BLOCK_BYTES + 1,
      size: 4 * (BLOCK_BYTES + 1),
      waitReason: 'no-source',
      waitingFor: [{ nickname: 'ana' }]
    }
    await eventually(() => assert.partialDeepStrictEqual(cleo.api.downloads(), [expected]), WITHIN)
    await restart('ana', [cleo])
    await waiting
  })

  it("lets an idle member supply an offline member's album while a slow member that also has it is busy @long", async () => {
    const album = { ...MEADOW, '03 Dusk.mp3': 'k'.repeat(BLOCK_BYTES + 1) }
    const rates = { upload: 200_000, peerUpload: null, download: null }
    const slow = await admit('slow', await invite('slow'), ben, { rates })
    const cleo = await admit('cleo', await invite('cleo'), ben)
    await cleo.connect(slow.api.status().addresses[0]!)
    await net.write('Slow/Film/film.bin', randomBytes(30 * BLOCK_BYTES))
    for (const [root, node] of Object.entries({ Ana: ana, Ben: ben, Slow: slow }))
      await share(node, root, inside('Larks/Meadow', album))
    await expectKeptEntries(cleo, 13)
    await stop(ana)
    await eventually(async () => (await cleo.peers()).every(({ peerId }) => peerId !== ana.peerId), WITHIN)
    assert.deepEqual(await found(cleo, 'dusk', { from: 'ana' }), ['Ana/Larks/Meadow/03 Dusk.mp3'])
    void cleo.cli('get', 'slow/Slow/Film')
    await eventually(() => cleo.api.downloads()[0]?.state === 'downloading', WITHIN)
    void cleo.cli('get', 'ana/Ana/Larks/Meadow')
    await eventually(() => assert.partialDeepStrictEqual(cleo.api.downloads()[1], { state: 'done' }), WITHIN)
    assert.equal(cleo.api.downloads()[0]?.state, 'downloading')
  })

  it('pulls only the changed catalog pages, even after a restart', async () => {
    const files = Object.fromEntries(Array.from({ length: 600 }, (_, i) => [`${i % 7}/${i}`, `${i}`]))
    await share(ana, 'Music', files)
    await expectKeptEntries(ben, 601)
    const served = async () => (await ana.stats()).catalogue?.['served-pages'] as number
    await ben.kill()
    const before = await served()
    ben = await net.join('ben', { cachedEntries: 1 }, [])
    await ben.connect(ana.api.status().addresses[0]!)
    await net.write('Music/new')
    await ana.api.scan(undefined, { signal })
    await expectKeptEntries(ben, 602)
    // The cid of the share's folder changes too, so its entry may move to another page.
    assert.ok((await served()) - before <= 3)
  })

  it('never restores a withdrawn share, even if another member serves the older catalog', async () => {
    let cleo = await admit('cleo', await invite('cleo'), ben)
    await share(ana, 'Music', { dawn: 'dawn' })
    await share(ana, 'Diary', { secret: 'secret' })
    await expectKeptEntries(cleo, 4)
    await cleo.kill()
    assert.doesNotMatch((await ana.cli('unshare', 'Diary')).err, /no member/)
    await stop(ana)
    await ben.kill()
    // The heads must not depend on the database.
    rmSync(join(ben.data, 'kept.db'))
    cleo = await restart('cleo')
    await expectHits(cleo, 'secret', 1)
    ben = await restart('ben', [cleo])
    await expectHits(cleo, 'secret', 0)
    assert.deepEqual(await found(ben, 'secret'), [])
    const { done } = await cleo.search({ text: 'dawn', offline: true })
    assert.partialDeepStrictEqual(done.offlineMembers, [{ nickname: 'ana', list: 'partial' }])
  })

  it('deletes a catalog when its owner withdraws it or is removed, and all catalogs when the node leaves the group', async () => {
    const cleo = await admit('cleo', await invite('cleo'), ben)
    await share(ana, 'Music', { dawn: 'dawn' })
    await share(cleo, 'Films', { noon: 'noon' })
    await expectKeptEntries(ben, 4)
    await cleo.kill()
    await ana.group.remove('cleo')
    await expectKeptEntries(ben, 2)
    await eventually(async () => assert.deepEqual(await found(ana, 'noon'), []), WITHIN)
    await share(ben, 'Books', { dusk: 'dusk' })
    await expectKeptEntries(ana, 2)
    await stop(ana, false)
    await expectKeptEntries(ben, 0)
    assert.match(
      (await ben.cli('share', '--yes', '--to', 'lan', net.path('Books'))).err,
      /no group member has received/
    )
    assert.match((await ben.cli('group', 'leave')).err, /no member has been notified/)
    for (const name of ['kept.db', 'kept-heads.json']) assert.ok(!existsSync(join(ben.data, name)))
  })
})
