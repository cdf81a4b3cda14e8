import assert from 'node:assert/strict'
import { cp, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import type { RunningNode } from '../../src/daemon.ts'
import type { Hit } from '../../src/node/api/api.ts'
import { eventually } from '../../src/testnet/index.ts'
import { VirtualTime } from '../../src/testnet/time/virtual-time.ts'
import { writeTree } from '../support/file-tree.ts'
import { LocalNodes } from './local-nodes.ts'
import { getSent } from './send-nodes.ts'

const never = { signal: new AbortController().signal }

async function hits(node: Pick<RunningNode['node'], 'search'>, text: string): Promise<Hit[]> {
  const events = await Array.fromAsync(node.search({ text, timeoutMs: 500 }, never))
  return events.filter(event => event.type === 'hit')
}

describe("A downloaded copy of a peer's folder", () => {
  let nodes: LocalNodes
  let ana: RunningNode
  let ben: RunningNode
  let folder: string
  let copy: string

  const link = async (): Promise<string> => (await ana.node.link(folder)).plainLink
  const sharedFileCounts = (): number[] => ben.node.shares().map(({ files }) => files)
  const arrives = (text: string): Promise<unknown> =>
    eventually(async () => {
      assert.equal(await readFile(join(copy, 'note'), 'utf8'), text)
      assert.equal(ben.node.follows.list()[0]?.state, 'up-to-date')
    })
  const follow = async (): Promise<void> => {
    await ben.node.follows.add({ target: await link() })
    await arrives('first')
  }
  const update = async (note: string): Promise<void> => {
    await writeTree(folder, { note })
    await ana.node.scan(undefined, never)
    await arrives(note)
  }

  beforeEach(async () => {
    nodes = await LocalNodes.inVirtualTime()
    ana = await nodes.start('ana')
    ben = await nodes.start('ben', [ana])
    folder = join(nodes.folder, 'Docs')
    copy = join(nodes.folder, 'ben/downloads/Docs')
    await writeTree(folder, { note: 'first', 'sub/plan': 'plan', 'sub/map': 'map' })
    await ana.node.share(folder)
    await ana.node.scan(undefined, never)
  })
  afterEach(() => nodes[Symbol.asyncDispose]())

  it('is listed among the shares as soon as it has arrived', async () => {
    assert.equal((await ben.node.list({ place: 'shares' }, never)).total, 0)
    await getSent(ben, await link())
    await ben.node.scan(undefined, never)
    assert.equal((await ben.node.list({ place: 'shares' }, never)).total, 1)
  })

  it("appears in the local user's searches while the owner is offline, but is hidden from peers and non-admin accounts if the folder is restricted", async () => {
    await ana.node.setAudience(folder, [ben.peerId])
    await ana.node.scan(undefined, never)
    await follow()
    await ana.stop()
    await rm(join(copy, 'sub/map'))
    const found = await hits(ben.node, 'sub')
    assert.deepEqual(
      found.map(({ path, restricted }) => [path, restricted]),
      [['Docs/sub/plan', true]]
    )
    const cai = await nodes.start('cai', [ben])
    for (const other of [cai.node, ben.node.asGuest('guest')]) assert.deepEqual(await hits(other, 'sub'), [])
  })

  it('stops serving a file that the user edited, so a peer must fetch that file elsewhere or report the folder as incomplete', async () => {
    await getSent(ben, await link())
    await writeTree(copy, { 'sub/plan': 'edited' })
    await ben.node.scan(undefined, never)
    const seesEdit = ({ node }: RunningNode): Promise<unknown> =>
      eventually(async () => (await node.list({ place: ben.peerId, path: 'Docs/sub' }, never)).total === 1)
    const cai = await nodes.start('cai', [ana, ben])
    await seesEdit(cai)
    for (const [path, file] of [
      ['Docs/sub', 'plan'],
      ['Docs', 'sub/plan']
    ] as const) {
      const saved = await getSent(cai, `${ben.peerId}/${path}`)
      assert.equal(await readFile(join(saved.path, file), 'utf8'), 'plan')
    }
    await Promise.all([ana.stop(), cai.stop()])
    const dan = await nodes.start('dan', [ben])
    await seesEdit(dan)
    await eventually(() =>
      assert.rejects(getSent(dan, `${ben.peerId}/Docs`, 2_000), /1 of 3 files .* sub\/plan/)
    )
    await ben.stop()
    await eventually(async () => (await hits(dan.node, 'map'))[0]?.providers[0]?.peerId === dan.peerId)
  })

  it('is unshared together with its enclosing share, and `unshare` reports this', async () => {
    const parent = join(copy, '..')
    await writeTree(parent, { own: 'own' })
    await ben.node.share(parent)
    await follow()
    const { remarks } = await ben.node.unshare(parent)
    await update('second')
    assert.deepEqual(sharedFileCounts(), [])
    assert.match(remarks.join(), /downloads inside it are no longer shared/)
  })

  it('stays unshared when a subfolder is updated after its download was removed from the list', async () => {
    await getSent(ben, await link())
    await ben.node.unshare(copy)
    await ben.node.cancel(ben.node.downloads()[0]!.id)
    await writeTree(folder, { 'sub/new': 'new' })
    await ana.node.scan(undefined, never)
    const target = (await ana.node.link(join(folder, 'sub'))).plainLink
    await Array.fromAsync(ben.node.get({ target, update: true, output: `${copy}/` }, never))
    assert.equal(await readFile(join(copy, 'sub/new'), 'utf8'), 'new')
    assert.deepEqual(sharedFileCounts(), [])
  })

  it('reports an error if its download is paused but the paused state cannot be saved', async () => {
    const target = await link()
    await ana.stop()
    await assert.rejects(Array.fromAsync(ben.node.get({ target, timeoutMs: 1 }, never)))
    const records = join(nodes.folder, 'ben/data/downloads')
    await rename(records, `${records}.away`)
    await writeFile(records, '')
    await assert.rejects(ben.node.pause(ben.node.downloads()[0]!.id), /paused only until the node restarts/)
  })

  it('is withheld from peers until the user confirms the shares, if the data folder was restored from a backup older than the download', async () => {
    const [data, backup] = [join(nodes.folder, 'ben/data'), join(nodes.folder, 'backup')]
    await ben.stop()
    // The node compares file timestamps with its clock, so this test needs real time.
    VirtualTime.current?.[Symbol.dispose]()
    // Lets time pass, because file timestamps distinguish a restored data folder from the original.
    await wait(3_100)
    await cp(data, backup, { recursive: true })
    ben = await nodes.start('ben', [ana])
    await ana.node.setAudience(folder, [ben.peerId])
    await ana.node.scan(undefined, never)
    await getSent(ben, await link())
    await ben.stop()
    await rm(data, { recursive: true })
    await rename(backup, data)
    ben = await nodes.start('ben', [ana])
    await ben.node.share(join(copy, '..'))
    await ben.node.scan(undefined, never)
    assert.deepEqual(sharedFileCounts(), [0])
    await ben.node.confirmShares()
    await eventually(() => assert.deepEqual(sharedFileCounts(), [3]))
  })

  it('retains files whose deletion the user declined, even after the user confirms another deletion', async () => {
    await writeTree(folder, Object.fromEntries(Array.from({ length: 30 }, (_, i) => [`old/${i}`, `${i}`])))
    await ana.node.scan(undefined, never)
    await follow()
    await rename(join(folder, 'old'), join(nodes.folder, 'old'))
    await eventually(() => ben.node.follows.decline('Docs'))
    await arrives('first')
    await rm(join(folder, 'sub/map'))
    await eventually(() => ben.node.follows.confirm('Docs'), { within: 30_000 })
    await eventually(() => assert.rejects(readFile(join(copy, 'sub/map'))))
    await update('second')
    assert.equal((await readdir(join(copy, 'old'))).length, 30)
    assert.deepEqual(sharedFileCounts(), [2])
  })

  it('is not reshared while its author restricts it', async () => {
    await follow()
    await ana.node.setAudience(folder, [ben.peerId])
    await eventually(() => assert.deepEqual(sharedFileCounts(), []))
    await ana.node.setAudience(folder, 'all')
    await update('second')
    await eventually(() => assert.deepEqual(sharedFileCounts(), [3]))
  })

  it('stays reshared or unshared, as it was before, when the index of downloaded files is lost', async () => {
    await follow()
    for (const isShared of [true, false]) {
      if (!isShared) await ben.node.unshare(copy)
      await ben.stop()
      await rm(join(nodes.folder, 'ben/data/placed.db'))
      ben = await nodes.start('ben', [ana])
      await update(`shared: ${isShared}`)
      await ben.node.scan(undefined, never)
      assert.deepEqual(sharedFileCounts(), isShared ? [3] : [])
    }
  })
})
