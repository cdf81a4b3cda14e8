import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { mkdir, readFile, truncate, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { generateKeyPair } from '@libp2p/crypto/keys'
import { noise } from '@libp2p/noise'
import { tls } from '@libp2p/tls'
import type { Download } from '../../src/node/api/api.ts'
import { eventually, line, Testnet } from '../../src/testnet/index.ts'
import { IndependentClient } from '../support/independent-client.ts'
import { dagOf, dagOfLeaves, folderOf, IndependentPeer } from '../support/independent-peer.ts'

const MIB = 1024 * 1024
const SIZES = [0, 1, MIB, MIB + 1, 5 * MIB + 7]
const LARGE_BYTES = 1_025 * MIB + 5
/**
 * A file of one repeated byte, with 1,024 blocks in the first DAG node below the root and two in the second.
 */
const largeFile = (byte: number) => {
  const block = Buffer.alloc(MIB, byte)
  return dagOfLeaves([...Array<Buffer>(1_025).fill(block), block.subarray(0, 5)])
}
const oneNode = () => Testnet.start({ nodes: 1, node: { listen: ['/ip4/127.0.0.1/tcp/0'], dial: true } })

describe('a client that was written from the specification alone', () => {
  it("imports none of the project's code", async () => {
    for (const name of ['peer', 'client', 'wire']) {
      const source = await readFile(new URL(`../support/independent-${name}.ts`, import.meta.url), 'utf8')
      assert.doesNotMatch(source, /from '\.(?!\/independent-)|src\//)
    }
  })

  it('searches and browses a node, and downloads a hit (SPEC.md, 3, 4)', async () => {
    await using net = await oneNode()
    await using client = await IndependentClient.start(tls(), await generateKeyPair('Ed25519'))
    const node = net.node(0)
    assert.deepEqual(await client.browse(node.address), [])
    const folder = join(node.folder, 'Summer Tour')
    await mkdir(join(folder, 'day 1'), { recursive: true })
    await writeFile(join(folder, 'day 1', 'beach.txt'), 'sand')
    await writeFile(join(folder, 'list.txt'), 'a list')
    await node.share(folder)
    await net.caughtUp(3)
    const expected = [
      ['Summer Tour', 10, 'inode/directory'],
      ['Summer Tour/day 1/beach.txt', 4, 'text/plain'],
      ['Summer Tour/list.txt', 6, 'text/plain']
    ]
    const listed = async (): Promise<void> => {
      const entries = await client.browse(node.address)
      assert.deepEqual(entries.map(({ path, size, mime }) => [path, size, mime]).sort(), expected)
    }
    // The head is published up to 500 ms after the change that it describes.
    await eventually(listed)
    const { hits, nodes } = await client.search(node.address, '"summer tour" beach ext:txt')
    assert.equal(nodes, 1)
    assert.deepEqual(
      hits.map(({ entry, providers }) => [entry.path, providers]),
      [['Summer Tour/day 1/beach.txt', [node.peerId]]]
    )
    assert.equal(String(await client.files.fetch(node.address, hits[0]?.entry.cid as string)), 'sand')
  })

  it('lists a sharded folder (SPEC.md, 2)', async () => {
    await using net = await oneNode()
    await using client = await IndependentClient.start(tls(), await generateKeyPair('Ed25519'))
    const node = net.node(0)
    const folder = join(node.folder, 'many')
    // At 294 bytes per link, a single directory node would exceed 262,144 bytes.
    const names = Array.from({ length: 900 }, (_, i) => `${i}`.padStart(250, 'x'))
    await mkdir(folder)
    await Promise.all(names.map((name, i) => writeFile(join(folder, name), `${i}`)))
    await node.share(folder)
    await net.caughtUp(901)
    const { cid } = await node.link(folder)
    const found = await client.files.list(node.address, cid)
    assert.deepEqual([...found.keys()].sort(), names.toSorted())
    assert.equal(found.get(names[7] as string), dagOf(Buffer.from('7')).cid)
  })

  it("obtains every node's count and sum of the numbers stored under a name (SPEC.md, 6)", async () => {
    await using net = await Testnet.start({
      nodes: 2,
      topology: line,
      node: { listen: ['/ip4/127.0.0.1/tcp/0'] }
    })
    await using client = await IndependentClient.start(tls(), await generateKeyPair('Ed25519'))
    const [ann, bob] = [net.node(0), net.node(1)]
    await ann.addValues('temperature', ['20.5', '-3'])
    assert.deepEqual(
      await client.valueSummaries(ann.address, 'temperature'),
      new Map([
        [ann.peerId, { values: 2, sum: '17.5' }],
        [bob.peerId, { values: 0, sum: '' }]
      ])
    )
  })

  it('announces files to a node, which finds, lists and fetches them (SPEC.md, 3)', async () => {
    await using net = await oneNode()
    await using client = await IndependentClient.start(tls(), await generateKeyPair('Ed25519'))
    const node = net.node(0)
    const beach = dagOf(Buffer.from('sand'))
    await client.share({ 'Summer Tour/beach.txt': beach }, Date.UTC(2026, 5, 1))
    await client.pushHead(node.address)
    await net.caughtUp(1)
    const { hits } = await node.search('beach')
    assert.deepEqual(
      hits.map(({ cid, providers }) => [cid, providers.map(({ peerId }) => peerId)]),
      [[beach.cid, [String(client.files.host.peerId)]]]
    )
    const from = String(client.files.host.peerId)
    assert.equal((await node.search({ text: 'beach', from })).hits.length, 1)
    const listed = await node.browse(from)
    assert.deepEqual(
      listed.map(({ path }) => path),
      ['Summer Tour/beach.txt']
    )
    const { path } = await node.get({ target: beach.cid, timeoutMs: 10_000 })
    assert.equal(await readFile(path, 'utf8'), 'sand')
    // A catalog of several pages, announced on the pubsub topic.
    const many = Array.from({ length: 700 }, (_, i) => [`many/${i}.txt`, dagOf(Buffer.from(`file ${i}`))])
    await client.share(Object.fromEntries(many), Date.UTC(2026, 5, 1))
    await client.publish()
    // 700 entries, plus the file that the node has downloaded.
    await net.caughtUp(701)
  })

  for (const [name, encrypter] of Object.entries({ tls: tls(), noise: noise() })) {
    it(`fetches files from a node, over ${name}`, async () => {
      await using net = await oneNode()
      await using peer = await IndependentPeer.start(encrypter)
      const node = net.node(0)
      const files = SIZES.map(size => randomBytes(size))
      for (const [i, bytes] of files.entries()) {
        const path = join(node.folder, `${i}.bin`)
        await writeFile(path, bytes)
        await node.share(path)
      }
      await net.caughtUp(files.length)
      const cids = new Set((await node.shares()).map(share => share.cid))
      for (const bytes of files) {
        const { cid } = dagOf(bytes)
        assert.ok(cids.has(cid))
        assert.ok(bytes.equals(await peer.fetch(node.address, cid)), `${bytes.length} bytes`)
      }
      // The third file is unknown, the fifth is larger than one block, and the last is a duplicate.
      const requested = [files[1], files[0], Buffer.from('unknown'), files[2], files[3], files[1]] as Buffer[]
      const got = await peer.fetchSmall(
        node.address,
        requested.map(bytes => dagOf(bytes).cid)
      )
      assert.deepEqual(
        got.map(bytes => bytes?.length),
        [1, 0, undefined, MIB, undefined, 1]
      )
    })

    it(`fetches a file whose block list spans several DAG nodes, over ${name}`, async () => {
      await using net = await oneNode()
      await using peer = await IndependentPeer.start(encrypter)
      const node = net.node(0)
      const path = join(node.folder, 'hole.bin')
      await writeFile(path, '')
      await truncate(path, LARGE_BYTES)
      await node.share(path)
      await net.caughtUp(1)
      const { cid } = largeFile(0)
      assert.equal((await node.shares())[0]?.cid, cid)
      const { blocks, count, size } = await peer.fetchBlocks(node.address, cid, block => block >= 1_023)
      assert.deepEqual([count, size], [1_026, LARGE_BYTES])
      assert.deepEqual(
        blocks.map(block => block.length),
        [MIB, MIB, 5]
      )
    })

    it(`serves a file whose block list spans several DAG nodes, over ${name}`, async () => {
      await using net = await oneNode()
      await using peer = await IndependentPeer.start(encrypter)
      // A node does not request blocks of zeros.
      const file = largeFile(1)
      peer.share(file)
      const target = `p2p:${file.cid}?p=${encodeURIComponent(peer.address)}`
      const controller = new AbortController()
      const onProgress = ({ bytesDone, size }: Download): void => {
        assert.ok(size === null || size === LARGE_BYTES, `${size}`)
        if (bytesDone >= 8 * MIB) controller.abort(new Error('enough'))
      }
      const options = { signal: controller.signal, onProgress }
      await assert.rejects(net.node(0).get({ target, timeoutMs: 10_000 }, options), /enough/)
      const [{ id, sources }] = (await net.node(0).downloads()) as [Download]
      await net.node(0).cancel(id)
      assert.deepEqual(
        sources.map(({ peerId, state }) => [peerId, state]),
        [[peer.host.peerId.toString(), 'active']]
      )
    })

    it(`serves files to a node, over ${name}`, async () => {
      await using net = await oneNode()
      await using peer = await IndependentPeer.start(encrypter)
      for (const size of SIZES) {
        const bytes = randomBytes(size)
        const file = dagOf(bytes)
        peer.share(file)
        const target = `p2p:${file.cid}?p=${encodeURIComponent(peer.address)}`
        const { path, state } = await net.node(0).get({ target, timeoutMs: 10_000 })
        assert.equal(state, 'done')
        assert.ok(bytes.equals(await readFile(path)), `${size} bytes`)
      }
      assert.equal(peer.sent, 11)
    })

    it(`serves a folder to a node, over ${name}`, async () => {
      await using net = await oneNode()
      await using peer = await IndependentPeer.start(encrypter)
      const names = Array.from({ length: 200 }, (_, i) => `${String(i).padStart(3, '0')}.txt`)
      const files = Object.fromEntries(names.map(each => [each, dagOf(Buffer.from(`the file ${each}`))]))
      const folder = folderOf(files)
      for (const file of [folder, ...Object.values(files)]) peer.share(file)
      const target = `p2p:${folder.cid}?p=${encodeURIComponent(peer.address)}`
      const { path, state } = await net.node(0).get({ target, timeoutMs: 10_000 })
      assert.equal(state, 'done')
      for (const each of names) assert.equal(await readFile(join(path, each), 'utf8'), `the file ${each}`)
      assert.equal(peer.sent, names.length)
    })
  }
})
