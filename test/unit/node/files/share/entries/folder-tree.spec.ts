import assert from 'node:assert/strict'
import { mock } from 'node:test'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { buildDirectory, cidText, sha256 } from '../../../../../../src/content/index.ts'
import { FolderTree } from '../../../../../../src/node/files/share/entries/folder-tree.ts'

const CID = 'bafkreigh2akiscaildcqabsyg3dfr6chu3fgpregiymsck7e7aqa4s52zy'
/** A file that contains `x` and a newline. */
const FILE = { cid: cidText('raw', sha256(Buffer.from('x\n'))), size: 2 }

/** Counts the event-loop ticks that other tasks get until `isOver` aborts. */
async function ticksUntil(isOver: AbortSignal): Promise<number> {
  let ticks = 0
  for (; !isOver.aborted; ticks++) await nextTurn()
  return ticks
}

describe('FolderTree', () => {
  it('splits build() into several steps, whether 2,000 files are in one folder or spread over a hundred', () => {
    for (const folderOf of [(i: number) => `folder ${i % 100}/`, () => '']) {
      const tree = new FolderTree()
      for (let i = 0; i < 2_000; i++) tree.set(`${folderOf(i)}file ${i}`, { cid: CID, size: i })
      assert.ok([...tree.build()].length >= 8)
      assert.ok(tree.cid !== undefined)
    }
  })

  it("yields to the event loop while encoding a large folder's nodes, and shares the result among concurrent callers @slow", async () => {
    const tree = new FolderTree()
    for (let i = 0; i < 4_000; i++) tree.set(`file ${i}`, { cid: CID, size: i })
    for (const _ of tree.build());
    const isOver = new AbortController()
    const ticks = ticksUntil(isOver.signal)
    // Simulates a slow machine, regardless of the real speed.
    let ms = 0
    mock.method(performance, 'now', () => (ms += 5))
    const [one, other] = await Promise.all([1, 2].map(() => tree.find(tree.cid!)!.innerNodes()))
    mock.restoreAll()
    isOver.abort()
    assert.ok((await ticks) > 1)
    assert.equal(one, other)
  })

  it('has the same cid regardless of insertion order', () => {
    const [one, other] = [new FolderTree(), new FolderTree()]
    const paths = Array.from({ length: 50 }, (_, i) => `folder ${i % 7}/file ${i}`)
    for (const path of paths) one.set(path, { cid: CID, size: 1 })
    for (const path of paths.toReversed()) other.set(path, { cid: CID, size: 1 })
    for (const tree of [one, other]) for (const _ of tree.build());
    assert.equal(one.cid, other.cid)
  })

  it('also finds a large folder by the different cid that p2pnode 0.1.0 computed for it @slow', async () => {
    const tree = new FolderTree()
    // More than 256 KiB of links, all to folders, which that version did not count.
    for (let i = 0; i < 5_000; i++) tree.set(`in/folder-${String(i).padStart(5, '0')}/a.txt`, FILE)
    for (const _ of tree.build());
    const earlier = 'bafybeidg2dthwmsd3nuqgfevtmhfvrd4ljio67fljau4fxtiw3le6qe3d4'
    assert.equal(tree.cidAt('in'), 'bafybeidheu5ynihj3wvwrn7v2mxrpuegcd6qdldzb73zh2afmuho7m6xwm')
    const [node, ...more] = await tree.find(earlier)!.innerNodes()
    assert.equal(cidText('dag-pb', sha256(node!)), earlier)
    assert.equal(more.length, 0)
    // The parent folder also had a different cid in that version.
    const parent = buildDirectory([
      {
        name: 'in',
        codec: 'dag-pb',
        digest: sha256(node!),
        dagSize: tree.find(earlier)!.size,
        isFolder: true
      }
    ])
    assert.deepEqual(await tree.find(parent.cid)!.innerNodes(), parent.nodes)
    assert.notEqual(tree.cid, parent.cid)
  })
})
