import assert from 'node:assert/strict'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { eventually, Testnet, type Topology } from '../../src/testnet/index.ts'

/**
 * A topology without connections, because a neighbour would find the file without the address in the link.
 */
const unconnected: Topology = () => []

describe('Share links passed between nodes that do not know each other', () => {
  it('let the recipient download the file even if they are cut off after the source address, quoted in an email or HTML-escaped', async () => {
    await using net = await Testnet.start({ nodes: 4, topology: unconnected })
    const [ann, ...others] = net.nodes
    assert.ok(ann !== undefined)
    const path = join(ann.folder, 'the recipe.txt')
    await writeFile(path, 'recipe')
    await ann.share(path)
    const { plainLink, link } = await eventually(() => ann.link(path))
    const truncated = plainLink.slice(0, plainLink.indexOf('+size') + 3)
    const targets = [
      truncated,
      `> <${plainLink.slice(0, 76)}\r\n> ${plainLink.slice(76)}>.`,
      link.replaceAll('&', '&amp;')
    ]
    for (const [i, target] of targets.entries()) {
      const node = others[i]
      assert.ok(node !== undefined)
      const done = await node.get({ target })
      assert.equal(await readFile(done.path, 'utf8'), 'recipe')
      if (target !== truncated) assert.equal(done.name, 'the recipe.txt')
    }
  })

  it('report a missing source when truncated inside the PeerId', async () => {
    await using net = await Testnet.start({ nodes: 2, topology: unconnected })
    const path = join(net.node(0).folder, 'recipe.txt')
    await writeFile(path, 'recipe')
    await net.node(0).share(path)
    const { plainLink } = await eventually(() => net.node(0).link(path))
    const target = plainLink.slice(0, plainLink.indexOf('/p2p/') + 25)
    await assert.rejects(net.node(1).get({ target, timeoutMs: 200 }), { code: 'no-source' })
  })

  it('can be used as the text of a search or a saved search', async () => {
    await using net = await Testnet.start({ nodes: 2 })
    const [ann, bob] = [net.node(0), net.node(1)]
    const path = join(ann.folder, 'recipe.txt')
    await writeFile(path, 'recipe')
    await ann.share(path)
    const { plainLink, cid } = await eventually(() => ann.link(path))
    const found = await eventually(async () => {
      const { hits } = await bob.search(plainLink)
      assert.equal(hits.length, 1)
      return hits
    })
    assert.equal(found[0]?.cid, cid)
    const want = await bob.addWant(plainLink)
    assert.equal(want.text, `cid:${cid}`)
    // The search may have overtaken the announcement.
    await eventually(async () => assert.equal((await bob.wants())[0]?.count, 1))
  })
})
