import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { cp, rename, rm } from 'node:fs/promises'
import type { NodeOptions } from '../../src/daemon.ts'
import type { FollowRequest } from '../../src/node/api/api.ts'
import { eventually } from '../../src/testnet/index.ts'
import { type LocalNode, LocalNodes, WITHIN } from './local-nodes.ts'
import { change, sharedPaths, startOwner } from './saving-nodes.ts'

const { signal } = new AbortController()
const COPY = 'ben/downloads/Music'

describe('After a change of network', function () {
  this.timeout(120_000)
  let net: LocalNodes
  let ana: LocalNode
  let ben: LocalNode
  const target = (): string => `${ana.peerId}/Music`
  const follow = (more: Partial<FollowRequest> = {}) => ben.api.follows.add({ target: target(), ...more })
  const addressOf = ({ api }: LocalNode): string => api.status().addresses[0] as string

  async function start(options: Partial<NodeOptions> = {}): Promise<void> {
    ana = await startOwner(net, 'ana', { 'a.txt': 'a', 'Sub/b.txt': 'b' })
    ben = await net.join('ben', options)
  }

  async function formGroup(name = 'class'): Promise<void> {
    await ana.api.group.create(name)
    await ben.api.group.join((await ana.api.group.invite('ben')).link)
    await eventually(async () => (await ben.browse(ana.peerId)).length > 0, WITHIN)
  }

  async function receives(name: string, copy = COPY): Promise<void> {
    await change(net, ana, { [name]: name })
    await eventually(
      () => existsSync(net.path(`${copy}/${name}`)) && ben.api.follows.list()[0]?.state === 'up-to-date',
      WITHIN
    )
  }

  async function restart(): Promise<void> {
    await ben.kill()
    ben = await net.join('ben', {}, [])
    await ben.connect(addressOf(ana))
  }

  afterEach(() => net[Symbol.asyncDispose]())

  it('the commands report a paused follow, and how to continue it', async () => {
    net = await LocalNodes.inMemory()
    await start()
    await follow()

    assert.match(
      (await ben.cli('group', 'create', 'club')).err,
      /paused in this network: 1; .*follow it again/
    )
    assert.match((await ben.cli('follows')).out, /paused.*\n.*another network.*follow the folder again/)
  })

  describe('following again', () => {
    beforeEach(async () => {
      net = await LocalNodes.inVirtualTime()
    })

    for (const audience of ['public', 'restricted'])
      it(`continues a paused follow with its path and patterns (${audience})`, async () => {
        await start()
        if (audience === 'restricted') await ana.api.setAudience(net.path('ana/Music'), [ben.peerId])
        const { id } = await follow({ output: net.path('ben/Mine'), only: ['*.txt'] })
        await receives('c.txt', 'ben/Mine')

        await formGroup()
        assert.partialDeepStrictEqual(ben.api.follows.list(), [
          { state: 'paused', obstacle: 'other-network' }
        ])
        assert.partialDeepStrictEqual(await follow(), { id, obstacle: null, only: ['*.txt'] })
        await receives('d.txt', 'ben/Mine')

        await restart()
        await receives('e.txt', 'ben/Mine')
        assert.equal(ben.api.follows.list().length, 1)
      })

    it('continues an update that the change has paused', async () => {
      await start()
      await ana.api.settings.set('upload-rate', '20k')
      await change(net, ana, { 'large.bin': new Uint8Array(2_000_000).map((_, i) => i % 251) })
      await follow()
      await eventually(() => ben.api.follows.list()[0]?.pending?.bytes, WITHIN)

      await formGroup()
      await ana.api.settings.set('upload-rate', '100M')
      await follow()
      await receives('c.txt')
    })
  })

  describe('a copy from a group that the node has left', () => {
    beforeEach(async () => {
      net = await LocalNodes.inVirtualTime()
    })

    const ORIGINS = ['reshared', 'restricted', 'not reshared'] as const

    async function saveInGroup(
      origin: (typeof ORIGINS)[number],
      save: () => Promise<unknown>
    ): Promise<void> {
      await start({ reshare: origin !== 'not reshared' })
      await formGroup()
      if (origin === 'restricted') await ana.api.setAudience(net.path('ana/Music'), [ben.peerId])
      await save()

      for (const node of [ben, ana]) await node.api.group.leave({ force: true })
      await ana.share(net.path('ana/Music'))
      await change(net, ana, { 'public.txt': 'public' })
      await restart()
    }

    async function assertUnsharedUntilShared(copy = COPY): Promise<void> {
      assert.ok(existsSync(net.path(`${copy}/public.txt`)))
      assert.deepEqual([ben.api.shares(), await sharedPaths(ben, ana)], [[], []])
      await restart()
      assert.deepEqual([ben.api.shares(), await sharedPaths(ben, ana)], [[], []])

      await ben.share(net.path(copy))
      await restart()
      await ben.api.scan(undefined, { signal })
      await eventually(async () => (await sharedPaths(ben, ana)).includes('public.txt'), WITHIN)
      assert.ok(!(await ben.api.served()).unshared?.some(({ path }) => path === net.path(copy)))
    }

    for (const origin of ORIGINS) {
      for (const way of ['path', 'link'])
        it(`stays unshared after an update, also once it is moved (${origin}, by ${way})`, async () => {
          await saveInGroup(origin, () => ben.get({ target: target() }))
          const named = way === 'link' ? (await ana.api.link(net.path('ana/Music'))).link : target()
          await ben.get({ target: named, update: true, sameFolder: true, output: net.path(COPY) })
          assert.deepEqual(ben.api.shares(), [])

          await rename(net.path(COPY), net.path('ben/Moved'))
          await change(net, ana, { 'c.txt': 'c' })
          await ben.get({ target: target(), update: true, output: net.path('ben/Moved') })
          assert.ok(existsSync(net.path('ben/Moved/c.txt')))
          await assertUnsharedUntilShared('ben/Moved')
        })

      it(`stays unshared when it is moved before its first update (${origin})`, async () => {
        await saveInGroup(origin, () => ben.get({ target: target() }))
        await rename(net.path(COPY), net.path('ben/Moved'))

        await ben.get({ target: target(), update: true, sameFolder: true, output: net.path('ben/Moved') })
        await assertUnsharedUntilShared('ben/Moved')
      })

      it(`stays unshared when it is moved to another disk (${origin})`, async () => {
        await saveInGroup(origin, () => ben.get({ target: target() }))
        await cp(net.path(COPY), net.path('ben/Moved'), { recursive: true })
        await rm(net.path(COPY), { recursive: true })

        await ben.get({ target: target(), update: true, sameFolder: true, output: net.path('ben/Moved') })
        await assertUnsharedUntilShared('ben/Moved')
      })

      it(`stays unshared after an update by name (${origin})`, async () => {
        await saveInGroup(origin, () => ben.get({ target: target() }))
        await ben.get({ target: target(), update: true, sameFolder: true, output: net.path(COPY) })

        await change(net, ana, { 'c.txt': 'c' })
        await eventually(async () => {
          await ben.get({ target: 'Music', update: true })
          assert.ok(existsSync(net.path(`${COPY}/c.txt`)))
        }, WITHIN)
        await assertUnsharedUntilShared()
      })

      it(`stays unshared when its follow continues, also after a rename (${origin})`, async () => {
        await saveInGroup(origin, async () => {
          await follow()
          await receives('c.txt')
        })

        await assert.rejects(follow(), /if this is the same folder, add --same-folder/)
        await follow({ sameFolder: true, output: net.path(COPY) })
        await receives('d.txt')
        assert.deepEqual(ben.api.shares(), [])

        await rename(net.path(COPY), net.path('ben/downloads/Mine'))
        await receives('e.txt', 'ben/downloads/Mine')
        await assertUnsharedUntilShared('ben/downloads/Mine')
      })
    }

    it('is not forwarded while its author is offline', async () => {
      await saveInGroup('not reshared', () => ben.get({ target: target() }))
      await follow({ sameFolder: true, output: net.path(COPY) })
      await receives('c.txt')
      const { link } = await ana.api.link(net.path('ana/Music'))
      await ana.kill()

      const cleo = await net.join('cleo')
      await cleo.api.follows.add({ target: link })
      await assert.rejects(eventually(() => cleo.api.follows.list()[0]?.state !== 'waiting', WITHIN))
    })
  })
})
