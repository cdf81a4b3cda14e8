import assert from 'node:assert/strict'
import { rm, writeFile } from 'node:fs/promises'
import type { NodeOptions } from '../../src/daemon.ts'
import type { GetRequest } from '../../src/node/api/api.ts'
import { eventually } from '../../src/testnet/index.ts'
import { lastOf } from '../../src/testnet/test-node.ts'
import { type LocalNode, LocalNodes, WITHIN } from './local-nodes.ts'
import { change } from './saving-nodes.ts'

const { signal } = new AbortController()
const FILES = { 'Labs/clock.py': 'one', 'Slides/chord.txt': 'two', 'Slides/Old/ring.txt': 'three' }
const COPY = 'ben/downloads/Music'
const AUDIENCES = ['public', 'restricted', 'group', 'not reshared', 'partly unshared'] as const

describe("A user's own download", function () {
  this.timeout(120_000)
  let net: LocalNodes
  let ana: LocalNode
  let ben: LocalNode
  const get = (more: Partial<GetRequest> = {}) => ben.get({ target: `${ana.peerId}/Music`, ...more })

  async function start(audience: (typeof AUDIENCES)[number], request?: Partial<GetRequest>): Promise<void> {
    const options: Partial<NodeOptions> = audience === 'not reshared' ? { reshare: false } : {}
    ben = await net.join('ben', options)
    ana = await net.join('ana', {}, [])
    for (const [path, text] of Object.entries(FILES)) await net.write(`ana/Music/${path}`, text)
    await ana.api.share(net.path('ana/Music'), { to: audience === 'restricted' ? [ben.peerId] : 'all' })
    await ana.api.scan(undefined, { signal })
    await ben.connect(ana.address)
    if (audience === 'group') {
      await ana.api.group.create('class')
      await ben.api.group.join((await ana.api.group.invite('ben')).link)
    }

    await eventually(() => get(request), WITHIN)
    if (audience === 'partly unshared') await ben.api.unshare(net.path(`${COPY}/Slides`))
  }

  async function ownedItems(publicOnly = false): Promise<string[]> {
    const { items } = await ben.api.list({ place: ana.peerId, path: 'Music' }, { signal, publicOnly })
    return items.flatMap(({ name, have }) => (have ? name : []))
  }

  async function rowsFor(node: LocalNode, text: string, publicOnly = false) {
    const done = await lastOf(node.api.search({ text, rows: true }, { signal, publicOnly }))
    assert.equal(done.type, 'done')
    return (done.rows ?? []).map(({ name, have }) => ({ name, have }))
  }

  afterEach(() => net[Symbol.asyncDispose]())

  describe('in virtual time', () => {
    beforeEach(async () => {
      net = await LocalNodes.inVirtualTime()
    })

    for (const audience of AUDIENCES)
      it(`counts after an update, and is found while its owner is offline (${audience})`, async () => {
        await start(audience)
        await change(net, ana, { 'exam.txt': 'four' })
        await get({ update: true })
        await eventually(
          async () => assert.deepEqual(await ownedItems(), ['Labs', 'Slides', 'exam.txt']),
          WITHIN
        )

        await ana.kill()
        assert.deepEqual(await rowsFor(ben, 'chord'), [{ name: 'chord.txt', have: 'all' }])
      })

    it('counts where it was edited, but not where it was deleted, and finds neither file', async () => {
      await start('restricted')
      assert.deepEqual(await ownedItems(), ['Labs', 'Slides'])

      await writeFile(net.path(`${COPY}/Labs/clock.py`), 'two')
      await rm(net.path(`${COPY}/Slides/Old/ring.txt`))
      assert.deepEqual(await ownedItems(), ['Labs'])

      await ana.kill()
      assert.deepEqual([await rowsFor(ben, 'clock'), await rowsFor(ben, 'ring')], [[], []])
    })

    it('counts only for the subfolders that a selection has in full', async () => {
      await start('restricted', { only: ['Labs/**', 'chord.txt'] })
      assert.deepEqual(await ownedItems(), ['Labs'])
    })

    for (const audience of ['restricted', 'not reshared'] as const)
      it(`stays hidden from peers, other accounts and the library (${audience})`, async () => {
        await start(audience)
        assert.deepEqual(await ownedItems(), ['Labs', 'Slides'])
        if (audience !== 'restricted') assert.deepEqual(await ownedItems(true), [])

        await ana.kill()
        const cleo = await net.join('cleo')
        assert.equal((await rowsFor(ben, 'chord')).length, 1)

        const events = await Array.fromAsync(ben.api.search({ text: 'chord' }, { signal }))
        const asAccount = await Array.fromAsync(
          ben.api.search({ text: 'chord', rows: true }, { signal, publicOnly: true })
        )
        const hits = [...events, ...asAccount].flatMap(event => (event.type === 'done' ? [] : event))
        assert.ok(!hits.some(({ providers }) => providers.some(({ peerId }) => peerId === ben.peerId)))
        assert.ok(!(await rowsFor(ben, 'chord', true)).some(({ have }) => have))
        assert.deepEqual([await rowsFor(cleo, 'chord'), await cleo.browse(ben.peerId)], [[], []])
      })
  })

  it('is found in a terminal, but not in a pipe or in JSON', async () => {
    net = await LocalNodes.inMemory()
    await start('restricted')
    await ana.kill()
    const screen = { isTTY: true, columns: 100 }

    assert.match((await ben.terminal(screen, 'search', 'chord')).out, /chord\.txt/)
    assert.doesNotMatch((await ben.terminal(screen, 'search', '--json', 'chord')).out, /chord\.txt/)
    assert.partialDeepStrictEqual(await ben.cli('search', 'chord'), { code: 3, out: '' })
  })
})
