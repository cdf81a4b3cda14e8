import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { createNode } from '../../src/index.ts'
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

  it('ends at its timeout when the bootstrap peer never responds', async () => {
    await using net = await Testnet.start({ nodes: 1, node: { bootstrap: ['/memory/nobody'] } })
    assert.deepEqual((await net.node(0).search({ text: 'danube', timeoutMs: 50 })).hits, [])
  })

  it('waits for a bootstrap peer that starts after the search', async () => {
    await using net = await Testnet.start({ nodes: 1 })
    await net.shareFile(0, 'blue danube.txt')
    await net.node(0).kill()
    const searching = (await net.add([0])).search({ text: 'danube', timeoutMs: 30_000 })
    await net.restart(0)
    assert.equal((await searching).hits[0]?.name, 'blue danube.txt')
  })

  it('stops waiting when its signal aborts', async () => {
    await using net = await Testnet.start({ nodes: 0 })
    const folders = { data: join(net.folder, 'data'), downloads: join(net.folder, 'downloads') }
    await using running = await createNode({
      ...folders,
      lan: false,
      listen: '127.0.0.1:0',
      bootstrap: '/memory/nobody'
    })
    const events = running.node.search({ text: 'danube' }, { signal: AbortSignal.timeout(50) })
    await assert.rejects(Array.fromAsync(events), { name: 'TimeoutError' })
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
