import assert from 'node:assert/strict'
import { rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { eventually } from '../../src/testnet/index.ts'
import { type LocalNode, LocalNodes, WITHIN } from './local-nodes.ts'

const { signal } = new AbortController()

describe('A reshare rule', function () {
  this.timeout(90_000)
  let net: LocalNodes
  let ana: LocalNode
  let ben: LocalNode

  async function run(node: LocalNode, ...words: string[]): Promise<string> {
    const { code, out, err } = await node.cli(...words)
    assert.equal(code, 0, err)
    return out.trim()
  }
  const get = (path: string, ...flags: string[]): Promise<string> =>
    run(ben, 'get', `${ana.peerId}/Music/${path}`, ...flags)
  const publicNames = (): string[] =>
    ben.api
      .entries()
      .flatMap(({ name }) => /^\w+(?=\.txt$)/.exec(name) ?? [])
      .sort()
  async function assertPublic(...names: string[]): Promise<void> {
    await ben.api.scan(undefined, { signal })
    assert.deepEqual(publicNames(), names)
  }
  async function restart(meanwhile?: () => Promise<void>): Promise<void> {
    await ben.kill()
    await meanwhile?.()
    ben = await net.join('ben')
  }

  beforeEach(async () => {
    net = await LocalNodes.onLoopback()
    ana = await net.join('ana')
    ben = await net.join('ben')
    for (const path of ['Larks/Hits/a', 'Larks/Hits/b', 'Larks/Live/c', 'd'])
      await net.write(`Music/${path}.txt`, path)
    await run(ana, 'share', '--wait', net.path('Music'))
  })
  afterEach(() => net[Symbol.asyncDispose]())

  it('keeps a file unshared after it is cancelled, deleted and fetched again, and `shares` lists it', async () => {
    const path = await get('d.txt')
    await run(ben, 'unshare', path)
    await run(ben, 'cancel', 'd.txt')
    await rm(path)
    assert.equal(await get('d.txt'), path)

    await assertPublic()
    assert.deepEqual(JSON.parse(await run(ben, 'shares', '--json')).unshared, [{ path }])
    assert.match((await ben.cli('shares')).err, /unshared download: .*d\.txt/)
  })

  it('is set by `share --to`, which warns that additions to the download are shared too', async () => {
    const { err } = await ben.cli('share', await get('Larks/Hits'), '--to', 'ana')
    assert.match(err, /includes the files that you edit or add/)
    await assertPublic()
  })

  for (const command of ['get', 'follow'])
    it(`keeps a changed album unshared after a ${command} of its artist`, async () => {
      await run(ben, 'unshare', await get('Larks/Hits'))
      await net.write('Music/Larks/Hits/new.txt', 'new')
      await run(ana, 'scan')
      await run(ben, command, 'ana/Music/Larks')
      await eventually(() => publicNames().length > 0, WITHIN)
      await assertPublic('c')
    })

  it('recognises an album that was fetched by its cid inside its artist', async () => {
    const { cid } = await ana.api.link(net.path('Music/Larks/Hits'))
    await run(ben, 'unshare', await run(ben, 'get', cid))
    await get('Larks')
    await assertPublic('c')
  })

  it('withdraws existing copies, and only sharing lifts it', async () => {
    const album = await get('Larks/Hits')
    await get('Larks', '-o', net.path('usb/'))
    await run(ben, 'unshare', album)
    assert.deepEqual(publicNames(), ['c'])

    await run(ben, 'cancel', 'Hits')
    await run(ben, 'share', album)
    await restart()
    await assertPublic('a', 'a', 'b', 'b', 'c')
    await run(ben, 'unshare', album)
    await assertPublic('c')
  })

  for (const flags of [[], ['--parents']]) {
    it(`does not publish a second copy of a restricted reshare, after get ${flags}`, async () => {
      const album = await get('Larks/Hits')
      await ben.api.setAudience(album, [ana.peerId])
      await get('Larks/Hits', '-o', net.path('usb/'), ...flags)
      await assertPublic()

      await ben.api.setAudience(album, 'all')
      await restart()
      await assertPublic('a', 'b')
    })

    it(`keeps the audience of a restricted reshare that is deleted and fetched elsewhere, after get ${flags}`, async () => {
      const album = await get('Larks/Hits')
      await ben.api.setAudience(album, [ana.peerId])
      await restart(() => rm(album, { recursive: true }))
      await eventually(() => ben.api.shares().length === 0, WITHIN)
      await get('Larks/Hits', '-o', net.path('usb/'), ...flags)
      await get('Larks/Live', '-o', net.path('usb/'), ...flags)

      await assertPublic('c')
      assert.deepEqual(
        ben.api.shares().map(({ to }) => to),
        [[ana.peerId], 'all']
      )
    })

    it(`does not cover later downloads when the downloads folder is unshared, after get ${flags}`, async () => {
      await get('Larks/Hits', ...flags)
      await run(ben, 'unshare', net.path('ben/downloads'))
      await restart()
      await get('Larks/Live', ...flags)
      await assertPublic('c')
    })

    it(`stops serving the listing of an unshared album by its cid, after get ${flags}`, async () => {
      const { cid } = await ana.api.link(net.path('Music/Larks/Hits'))
      await run(ben, 'unshare', join(await get('Larks', ...flags), 'Hits'))
      await ana.kill()
      const cleo = await net.join('cleo')
      await cleo.cli('get', '--timeout', '2s', cid)
      assert.partialDeepStrictEqual(cleo.api.downloads(), [{ size: null }])
    })
  }

  it('survives joining and leaving a group', async () => {
    await run(ben, 'unshare', await get('Larks/Hits'))
    await run(ben, 'cancel', 'Hits')
    await ben.group.create('club')
    await ben.group.leave()
    await restart()
    await get('Larks')
    await assertPublic('c')
  })

  for (const fate of ['lost', 'damaged'])
    it(`pauses resharing until it is confirmed when its file is ${fate}`, async () => {
      await run(ben, 'unshare', await get('Larks/Hits'))
      await get('d.txt')
      const file = net.path('ben/data/reshare-rules.json')
      await restart(async () => {
        await rm(net.path('ben/data/witnesses/reshare-rules.json'))
        await (fate === 'lost' ? rm(file) : writeFile(file, '[{'))
      })
      await get('Larks')
      await assertPublic()
      await restart()
      await assertPublic()
      assert.match(String(ben.api.status().warnings), /resharing is paused.*shares --confirm/)
      assert.partialDeepStrictEqual(ben.api.status().warningDetails, [{ reason: 'reshare-rules-damaged' }])

      assert.match(await run(ben, 'shares', '--confirm'), /published: .*d\.txt/)
      await assertPublic('c', 'd')
      await restart()
      await assertPublic('c', 'd')
    })
})
