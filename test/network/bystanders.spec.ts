/**
 * Tests what uninvolved peers learn about a download.
 */
import assert from 'node:assert/strict'
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { eventually, type MemoryNode, type TestNode, Testnet } from '../../src/testnet/index.ts'
import { writeNoise } from '../support/noise-file.ts'

const MIB = 1024 * 1024

/**
 * Counts the queries that a node has received. Each reveals the cid or the words that a peer is searching
 * for.
 */
async function queriesReceived(node: TestNode): Promise<number> {
  const { search = {} } = await node.stats()
  return (search['query-answered'] ?? 0) + (search['query-unreadable'] ?? 0)
}

describe('a peer that is not involved in a download', () => {
  let net: Testnet
  let ann: TestNode
  let bob: TestNode
  let carl: TestNode

  // All three nodes are neighbours, and none reshares its downloads.
  beforeEach(async () => {
    net = await Testnet.start({ nodes: 3, node: { reshare: false } })
    ;[ann, bob, carl] = net.nodes as [MemoryNode, MemoryNode, MemoryNode]
  })
  afterEach(() => net[Symbol.asyncDispose]())

  /** Shares `files` from Ann's node and returns the link. */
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
    // Once a later share is announced, the first share is being served.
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
      it(`receives no query when Bob downloads ${what} by link, shared with ${to}`, async () => {
        const link = await linkTo('diary', files, to === 'all' ? to : [bob.peerId])
        assert.equal(/restricted/.test(link), to !== 'all')
        await bob.get({ target: link })
        assert.equal(await queriesReceived(carl), 0)
      })
    }
  }

  it('receives no query for a restricted share, even when its source is offline', async () => {
    const link = await linkTo('diary', { '': Buffer.from('dear diary') }, [bob.peerId])
    await ann.stop()
    await assert.rejects(bob.get({ target: link, timeoutMs: 7_000 }), /no source/)
    assert.equal(await queriesReceived(carl), 0)
  }).timeout(60_000)

  it('is queried for a public share when its source is offline', async () => {
    const link = await linkTo('news', { '': Buffer.from('read all about it') }, 'all')
    await ann.stop()
    await assert.rejects(bob.get({ target: link, timeoutMs: 1 }), /no source/)
    await eventually(async () => (await queriesReceived(carl)) > 0)
  }).timeout(60_000)
})

describe('a neighbour that is downloading a folder', () => {
  it('serves the blocks that it already has to a node that cannot reach the source', async () => {
    await using net = await Testnet.start({ nodes: 3 })
    const [ann, bob, carl] = net.nodes as [MemoryNode, MemoryNode, MemoryNode]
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
