import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { Testnet } from '../../src/testnet/index.ts'

describe('a search on a node without neighbours', () => {
  it('waits for the bootstrap peer and finds its file', async () => {
    await using net = await Testnet.start({ nodes: 1, node: { listen: ['/ip4/127.0.0.1/tcp/0'] } })
    const path = join(net.folder, 'blue danube.txt')
    await writeFile(path, 'waltz')
    await net.node(0).share(path)
    await net.caughtUp(1)
    const { hits } = await (await net.add([0])).search('blue danube')
    assert.equal(hits[0]?.name, 'blue danube.txt')
  })

  it('ends at its timeout when the bootstrap peer never answers', async () => {
    await using net = await Testnet.start({ nodes: 1, node: { bootstrap: ['/memory/nobody'] } })
    assert.deepEqual((await net.node(0).search({ text: 'danube', timeoutMs: 50 })).hits, [])
  })

  it('lets timers run when it is repeated in a loop', async () => {
    await using net = await Testnet.start({ nodes: 1 })
    let hasTicked = false
    setTimeout(() => {
      hasTicked = true
    })
    for (let i = 0; i < 1_000 && !hasTicked; i++) await net.node(0).search('danube')
    assert.ok(hasTicked)
  })
})
