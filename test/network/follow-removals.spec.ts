import assert from 'node:assert/strict'
import { rm } from 'node:fs/promises'
import { eventually } from '../../src/testnet/index.ts'
import { type LocalNode, LocalNodes, WITHIN } from './local-nodes.ts'
import { change, startOwner } from './saving-nodes.ts'

const FILES = { 'a.jpg': 'a', 'b.jpg': 'b', 'c.jpg': 'c', 'd.jpg': 'd' }
const COPY = 'ben/downloads/Music'

describe('A follow reports what it has removed', function () {
  this.timeout(120_000)
  let net: LocalNodes
  let ana: LocalNode
  let ben: LocalNode

  async function clear(...names: string[]): Promise<void> {
    for (const name of names) await rm(net.path(`ana/Music/${name}`))
    await change(net, ana, {})
  }

  function hasRemoved(...names: string[]): Promise<void> {
    return eventually(() => {
      const { files, paths, trash } = ben.api.follows.list()[0]?.removed ?? {}
      assert.deepEqual(
        [files, paths, trash],
        [names.length, names.map(name => net.path(`${COPY}/${name}`)), net.path(`${COPY}/.p2pnode-trash`)]
      )
    }, WITHIN)
  }

  afterEach(() => net[Symbol.asyncDispose]())

  for (const audience of ['public', 'restricted', 'group'])
    it(`over several updates and a restart, but not what the author has renamed (${audience})`, async () => {
      net = await LocalNodes.inVirtualTime()
      ana = await startOwner(net, 'ana', FILES)
      ben = await net.join('ben')
      if (audience === 'restricted') await ana.api.setAudience(net.path('ana/Music'), [ben.peerId])
      if (audience === 'group') {
        await ana.api.group.create('class')
        await ben.api.group.join((await ana.api.group.invite('ben')).link)
      }
      await eventually(() => ben.api.follows.add({ target: `${ana.peerId}/Music` }), WITHIN)
      await eventually(() => ben.api.follows.list()[0]?.state === 'up-to-date', WITHIN)
      assert.equal(ben.api.follows.list()[0]?.removed, undefined)

      await clear('a.jpg')
      await hasRemoved('a.jpg')

      await net.write('ana/Music/renamed.jpg', 'c')
      await clear('b.jpg', 'c.jpg')
      await hasRemoved('b.jpg', 'a.jpg')

      await ben.kill()
      ben = await net.join('ben', {}, [])
      await hasRemoved('b.jpg', 'a.jpg')
    })

  it('in `follow` and `follows`, when it starts over an earlier download', async () => {
    net = await LocalNodes.inMemory()
    ana = await startOwner(net, 'ana', FILES)
    ben = await net.join('ben')
    await ben.get({ target: `${ana.peerId}/Music` })
    await clear('a.jpg', 'b.jpg', 'c.jpg')

    const report = /because the author deleted them: 3; .*Music.\.p2pnode-trash\n\s*removed .*a\.jpg/
    const { err } = await ben.cli('follow', `${ana.peerId}/Music`)
    // On a slow machine, the command returns before the update ends.
    if (!/will be moved to .*Music.\.p2pnode-trash/.test(err)) assert.match(err, report)

    await hasRemoved('a.jpg', 'b.jpg', 'c.jpg')
    assert.match((await ben.cli('follows')).out, report)
  })
})
