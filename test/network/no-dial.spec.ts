import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { eventually, line, Testnet } from '../../src/testnet/index.ts'

describe('A node with dialling disabled', () => {
  it('reports --no-dial as the cause when it would have to dial every provider of a file', async () => {
    await using net = await Testnet.start({ nodes: 3, topology: line })
    const [ann, cid] = [net.node(0), net.node(2)]
    const path = join(ann.folder, 'recipe.txt')
    await writeFile(path, 'recipe')
    await ann.share(path)
    const hit = await eventually(async () => {
      const [found] = (await cid.search('recipe')).hits
      assert.ok(found !== undefined)
      return found
    })
    await assert.rejects(cid.get({ target: hit.cid }), {
      reason: 'dialling-disabled',
      message: /does not dial the peers that have .*--no-dial/
    })
    const { link } = await ann.link(path)
    assert.equal((await cid.get({ target: link })).name, 'recipe.txt')
  })
})
