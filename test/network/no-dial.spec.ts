import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { eventually, line, Testnet } from '../../src/testnet/index.ts'

describe('A node with dialling disabled', () => {
  it('explains why it cannot reach a distant provider, without naming a flag that the user did not pass', async () => {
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
      message: /^(?!.*--no-dial).*does not dial the peers that have .*test network/
    })
    const { link } = await ann.link(path)
    assert.equal((await cid.get({ target: link })).name, 'recipe.txt')
  })
})
