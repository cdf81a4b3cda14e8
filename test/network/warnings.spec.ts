import assert from 'node:assert/strict'
import { rm } from 'node:fs/promises'
import { setTimeout as sleep } from 'node:timers/promises'
import { eventually, Testnet } from '../../src/testnet/index.ts'
import { LocalNodes, WITHIN } from './local-nodes.ts'

describe('the warnings of a node', () => {
  it('are cleared when the downloads folder becomes writable', async () => {
    await using nodes = await LocalNodes.onLoopback()
    const obstacle = await nodes.write('disk')
    const { api } = await nodes.join('ana', { downloads: nodes.path('disk/downloads') })
    assert.ok(api.status().warningDetails.some(({ reason }) => reason === 'not-a-folder'))
    await rm(obstacle)
    await eventually(() => assert.deepEqual(api.status().warnings, []), WITHIN)
  })

  it('list 20 missing share paths and a count of the rest, and omit a path once it exists and is shared', async () => {
    await using nodes = await LocalNodes.onLoopback()
    const { api } = await nodes.join('ana', {
      shares: Array.from({ length: 22 }, (_, i) => nodes.path(`missing ${i}`))
    })
    assert.match(api.status().warnings[20] ?? '', /^2 more warnings/)
    for (const i of [0, 1, 2]) await api.share(await nodes.write(`missing ${i}`))
    assert.equal(api.status().warnings.length, 19)
  })
})

describe('a search on a node that stops', () => {
  it('fails with a `stopping` error, rather than blaming a peer', async () => {
    await using net = await Testnet.start({ nodes: 2, link: { delayMs: 300 }, node: { cachedEntries: 0 } })
    await net.shareFile(1, 'song.txt', 'la')
    const failed = assert.rejects(net.node(0).search({ text: 'song', wide: true }), /stopping/)
    await sleep(50)
    await net.node(0).stop()
    await failed
  })
})
