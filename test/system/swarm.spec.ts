/**
 * Tests concurrent downloaders of the same content, and transfers over slow links.
 */
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { readFile, stat, utimes } from 'node:fs/promises'
import { formatLink } from '../../src/content/index.ts'
import { eventually } from '../../src/testnet/index.ts'
import { type LocalNode, LocalNodes, WITHIN } from '../network/local-nodes.ts'
import { perTest } from '../support/per-test.ts'
import { SlowLink } from '../support/slow-link.ts'

const MIB = 1024 * 1024
const SUMMER = new Date(Date.UTC(2009, 7, 11))
const FILE = '/p2pnode/file/1.0.0'

describe('transfers between real nodes', () => {
  const test = perTest()
  let net: LocalNodes

  beforeEach(async () => {
    net = test.use(await LocalNodes.onLoopback())
  })

  async function publish(node: LocalNode, name: string) {
    await node.share(net.path(name))
    return await eventually(() => node.link(net.path(name)), WITHIN)
  }

  async function writeAlbum(files: number, bytes: number) {
    for (let i = 0; i < files; i++)
      await utimes(await net.write(`album/${i % 3}/${i}.jpg`, randomBytes(bytes)), SUMMER, SUMMER)
  }

  const traffic = async (node: LocalNode, what: string) => (await node.stats()).traffic?.[what] ?? 0
  const bytesDone = async (node: LocalNode) => (await node.downloads())[0]?.bytesDone ?? 0

  describe('in a swarm', () => {
    for (const [what, files, bytes] of [
      ['small', 60, 100_000],
      ['large', 2, 3 * MIB]
    ] as const)
      it(`spread a folder of ${what} files among downloaders that know only the source${what === 'large' ? ' @long' : ''}`, async () => {
        await writeAlbum(files, bytes)
        const seed = await net.join('seed', { rates: { upload: 2 * MIB } })
        const { link } = await publish(seed, 'album')
        const downloaders: LocalNode[] = []
        for (const name of ['a', 'b', 'c', 'd'])
          downloaders.push(await net.join(name, { dial: true, maxNeighbours: 1 }, [seed]))
        await Promise.all(downloaders.map(node => node.get({ target: link })))
        assert.deepEqual(await net.read('d/downloads/album'), await net.read('album'))
        const copies = (await traffic(seed, `sent ${FILE}`)) / (files * bytes)
        assert.ok(copies < 3, `${copies} copies for 4 downloaders`)
      })

    /** Leaves Ben with part of the album and no source, then has Cem try to download it from Ben. */
    async function downloadFromPartialSource(reshare: boolean) {
      await writeAlbum(30, 200_000)
      const seed = await net.join('seed')
      const { cid, link } = await publish(seed, 'album')
      const ben = await net.join('ben', { reshare, rates: { download: 1 } })
      const first = assert.rejects(ben.get({ target: link, timeoutMs: 1_000 }), { code: 'no-source' })
      await eventually(async () => (await bytesDone(ben)) > 0, WITHIN)
      await seed.kill()
      await first
      const cem = await net.join('cem')
      const target = formatLink({ cid, name: 'album', addresses: [ben.address] })
      await assert.rejects(cem.get({ target, timeoutMs: 1_500 }))
      return { ben, cem }
    }

    it('deliver the files, with their modification times, from a peer that has downloaded only part of a folder', async () => {
      const { ben, cem } = await downloadFromPartialSource(true)
      await eventually(async () => (await bytesDone(cem)) === (await bytesDone(ben)), WITHIN)
      const photos = async (name: string) =>
        Object.keys(await net.read(`${name}/downloads`)).filter(path => path.endsWith('.jpg'))
      assert.deepEqual(await photos('cem'), await photos('ben'))
      const [photo] = await photos('cem')
      assert.deepEqual((await stat(net.path(`cem/downloads/${photo}`))).mtime, SUMMER)
    })

    it('do not serve a partial folder with --no-reshare', async () => {
      const { cem } = await downloadFromPartialSource(false)
      assert.equal((await cem.downloads())[0]?.size, null)
    })
  })

  describe('over a slow connection', () => {
    async function connectSlowly(bytesPerSecond: number, content: Uint8Array, holdAfter?: number) {
      const ana = await net.join('ana')
      await net.write('film.bin', content)
      const { cid } = await publish(ana, 'film.bin')
      const slowLink = test.use(await SlowLink.open(ana.address, bytesPerSecond))
      const ben = await net.join('ben', {}, [{ ...ana, address: `${slowLink.address}/p2p/${ana.peerId}` }])
      await eventually(async () => (await ben.search('film')).hits.length > 0, WITHIN)
      if (holdAfter !== undefined) slowLink.hold(holdAfter)
      const getting = ben
        .get({ target: cid })
        .then(async ({ path }) => assert.ok((await readFile(path)).equals(content)))
      getting.catch(() => undefined)
      const received = () => traffic(ben, `received ${FILE}`)
      return { ana, ben, line: slowLink, getting, received }
    }

    it('do not delay other messages behind file data, and show a rate before the first block', async () => {
      const { ana, ben, received } = await connectSlowly(60_000, randomBytes(3 * MIB))
      await eventually(async () => (await received()) > 60_000, WITHIN)
      const [download] = await ben.downloads()
      assert.ok(
        download?.bytesDone === 0 && download.rate > 0 && download.bytesPending! > 0,
        JSON.stringify(download)
      )
      assert.ok((await ana.uploads())[0]!.bytes > 0)
      const queued = (await traffic(ana, 'sent wire')) - (await traffic(ben, 'received wire'))
      assert.ok(queued < 160_000, `a message would wait behind ${queued} bytes`)
    })

    it('replace a stalled connection, resume in the middle of a block, and keep receiving announcements @long', async () => {
      const {
        ana,
        ben,
        line: slowLink,
        getting,
        received
      } = await connectSlowly(500_000, randomBytes(2 * MIB), 800_000)
      await eventually(async () => (await received()) > 600_000, WITHIN)
      slowLink.freeze()
      slowLink.release()
      await getting
      assert.ok((await received()) < 2.1 * MIB, `${await received()} bytes`)
      await net.write('later.txt')
      await ana.share(net.path('later.txt'))
      await eventually(async () => (await ben.status()).catalogue.entries === 3, WITHIN)
    })

    it('compress text', async () => {
      const text = Buffer.from(Array.from({ length: 200_000 }, (_, i) => `line ${i} of a log\n`).join(''))
      const { getting, received } = await connectSlowly(1_000_000, text)
      await getting
      assert.ok((await received()) < text.length / 5, `${await received()} of ${text.length} bytes`)
    })
  })
})
