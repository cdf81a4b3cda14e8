/**
 * What those hear of a download who have nothing to do with it.
 */
import assert from 'node:assert/strict'
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { eventually, type TestNode, Testnet } from '../../src/testnet/index.ts'
import { writeNoise } from '../support/noise-file.ts'

const MIB = 1024 * 1024

/** Queries that came to a node: each says which cid, or which words, somebody looks for. */
async function heard(node: TestNode): Promise<number> {
  const { search = {} } = await node.stats()
  return (search['query-answered'] ?? 0) + (search['query-unreadable'] ?? 0)
}

describe('a bystander', () => {
  let net: Testnet
  let ann: TestNode
  let bob: TestNode
  let carl: TestNode

  // Each is a neighbour of the others, and nobody shares on what he fetched.
  beforeEach(async () => {
    net = await Testnet.start({ nodes: 3, node: { reshare: false } })
    ;[ann, bob, carl] = net.nodes as [TestNode, TestNode, TestNode]
  })
  afterEach(() => net[Symbol.asyncDispose]())

  /** The link to what Ann shares now. */
  async function linkTo(
    name: string,
    files: Record<string, Uint8Array>,
    to: 'all' | string[]
  ): Promise<string> {
    const path = join(ann.folder, name)
    if (!('' in files)) await mkdir(path)
    for (const [inside, bytes] of Object.entries(files)) await writeFile(join(path, inside), bytes)
    await ann.share(path, { to })
    const link = await eventually(() => ann.link(path), { what: `${name} hashed` })
    // What is shared after it is announced when that is served.
    await writeFile(join(ann.folder, 'later'), 'later')
    await ann.share(join(ann.folder, 'later'))
    const isServed = async () => (await bob.browse(ann.peerId)).some(entry => entry.path === 'later')
    await eventually(isServed, { what: `${name} served` })
    return link.link
  }

  const contents: Array<{ what: string; files: Record<string, Uint8Array> }> = [
    { what: 'a file', files: { '': Buffer.alloc(2 * MIB + 5, 's') } },
    { what: 'a folder', files: { 'small.txt': Buffer.from('s'), 'large.bin': Buffer.alloc(MIB + 5, 'l') } }
  ]
  for (const { what, files } of contents) {
    for (const to of ['all', 'Bob alone']) {
      it(`hears nothing of ${what} that Bob gets by a link, shared with ${to}`, async () => {
        const link = await linkTo('diary', files, to === 'all' ? to : [bob.peerId])
        assert.equal(/restricted/.test(link), to !== 'all')
        await bob.get({ target: link })
        assert.equal(await heard(carl), 0)
      })
    }
  }

  it('hears nothing of what is for some, also when its source is away', async () => {
    const link = await linkTo('diary', { '': Buffer.from('dear diary') }, [bob.peerId])
    await ann.stop()
    await assert.rejects(bob.get({ target: link, timeoutMs: 7_000 }), /no source/)
    assert.equal(await heard(carl), 0)
  }).timeout(60_000)

  it('is asked for what is for all when its source is away', async () => {
    const link = await linkTo('news', { '': Buffer.from('read all about it') }, 'all')
    await ann.stop()
    await assert.rejects(bob.get({ target: link, timeoutMs: 1 }), /no source/)
    await eventually(async () => (await heard(carl)) > 0)
  }).timeout(60_000)
})

describe('a neighbour that is downloading a folder', () => {
  it('serves its part to a node that cannot reach the source', async () => {
    await using net = await Testnet.start({ nodes: 3 })
    const [ann, bob, carl] = net.nodes as [TestNode, TestNode, TestNode]
    const album = join(ann.folder, 'album')
    await mkdir(album)
    for (let i = 0; i < 20; i++) await writeNoise(join(album, `${i}.jpg`), 200_000, i)
    await ann.share(album)
    const { link } = await eventually(() => ann.link(album))
    net.setLink(0, 1, { rate: 400_000 })
    const untilFirstBytes = async (node: TestNode): Promise<void> => {
      const enough = new AbortController()
      const onProgress = ({ bytesDone }: { bytesDone: number }) => bytesDone > 0 && enough.abort()
      await node.get({ target: link }, { onProgress, signal: enough.signal }).catch(error => {
        if (!enough.signal.aborted) throw error
      })
    }
    await untilFirstBytes(bob)
    await ann.stop()
    await untilFirstBytes(carl)
    const [download] = await carl.downloads()
    assert.deepEqual(
      download?.sources.flatMap(({ peerId, bytes }) => (bytes > 0 ? peerId : [])),
      [bob.peerId]
    )
  })
})
