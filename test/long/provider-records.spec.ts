import assert from 'node:assert/strict'
import { readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { LevelDatastore } from 'datastore-level'
import { base32 } from 'multiformats/bases/base32'
import { CID } from 'multiformats/cid'
import { eventually, line, type TestNode, Testnet } from '../../src/testnet/index.ts'

const node = { dht: true, dial: true, smallNetwork: 0, reshare: false } as const

const provided = async (ann: TestNode): Promise<number> =>
  (await ann.stats())['provider-records']?.provided ?? 0

/** Returns the base32 hashes of the cids that a stopped node would provide again after a restart. */
async function ownRecords({ folder, peerId }: TestNode): Promise<string[]> {
  const datastore = new LevelDatastore(join(folder, 'data', 'peers'))
  await datastore.open()
  try {
    const keys = await Array.fromAsync(datastore.queryKeys({ prefix: '/dht/provider' }))
    return keys
      .map(key => key.list())
      .filter(parts => parts.at(-1) === peerId)
      .map(parts => parts.at(-2) ?? '')
  } finally {
    await datastore.close()
  }
}

const cidOf = async (ann: TestNode, path: string): Promise<string> => (await ann.link(path)).cid

/** Returns a cid's multihash as the DHT encodes it in datastore keys. */
const hashOf = (cid: string): string => base32.encode(CID.parse(cid).multihash.bytes).slice(1)

describe('provider records in the DHT', () => {
  it('let a node find a file whose announcement it never received', async () => {
    let cid = ''
    await using net = await Testnet.start({ nodes: 4, topology: line, node }, async ({ nodes: [ann] }) => {
      assert.ok(ann)
      const path = join(ann.folder, 'unheard.txt')
      await writeFile(path, 'nobody was told')
      await ann.share(path)
      await eventually(async () => (await ann.shares())[0]?.cid != null)
      cid = (await ann.shares())[0]?.cid ?? ''
      const isProvided = async () => ((await ann.stats())['provider-records']?.provided ?? 0) > 0
      await eventually(isProvided, { within: 30_000, what: 'a record' })
    })
    // Without neighbours the late node receives no heads, and it has missed the earlier announcements.
    const late = await net.add([3], { maxNeighbours: 0 })
    await eventually(async () => (await late.status()).peers > 0)
    const done = await late.get({ target: cid, timeoutMs: 30_000 })
    assert.equal(await readFile(done.path, 'utf8'), 'nobody was told')
    assert.equal((await late.status()).catalogue.entries, 0)
  })

  it('are withdrawn by a restarted node for files that were deleted while it was stopped, even if no peer is reachable', async () => {
    await using net = await Testnet.start({ nodes: 2, topology: line, node })
    const ann = net.node(0)
    const paths = ['kept.txt', 'deleted.txt'].map(name => join(ann.folder, name))
    for (const path of paths) {
      await writeFile(path, path)
      await ann.share(path)
    }
    await eventually(async () => (await provided(ann)) === 2, { within: 40_000, what: 'two records' })
    const [kept, deleted] = await Promise.all(paths.map(async path => hashOf(await cidOf(ann, path))))
    await ann.stop()
    await net.node(1).stop()
    assert.deepEqual((await ownRecords(ann)).sort(), [kept, deleted].sort())

    await rm(paths[1] as string)
    const again = await net.restart(0)
    const withdrawn = async () => (await again.stats())['provider-records']?.withdrawn
    await eventually(async () => (await withdrawn()) === 1, { within: 30_000, what: 'one withdrawn' })
    await again.stop()
    assert.deepEqual(await ownRecords(again), [kept])
  })

  it('are not published in a small network, where every node has the complete catalog', async () => {
    const smallNetworkNode = { ...node, smallNetwork: 200 }
    await using net = await Testnet.start({ nodes: 2, topology: line, node: smallNetworkNode })
    const path = join(net.node(0).folder, 'known.txt')
    await writeFile(path, 'known')
    await net.node(0).share(path)
    await net.caughtUp(1)
    assert.equal((await net.node(0).stats())['provider-records']?.provided, undefined)
  })
})
