import assert from 'node:assert/strict'
import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { eventually, line, Testnet } from '../../src/testnet/index.ts'
import { writeTree } from '../support/file-tree.ts'
import { LocalNodes } from './local-nodes.ts'

const { signal } = new AbortController()

describe('A download without the DHT', () => {
  it('gets the address of its provider from a neighbour', async () => {
    await using net = await Testnet.start({
      nodes: 3,
      topology: line,
      time: 'virtual',
      link: { delayMs: 20 },
      node: { dial: true }
    })
    // Node 0 has finished its search for peers when node 2 returns.
    await net.partition([2])
    await net.node(0).libp2p.peerStore.delete(net.node(2).libp2p.peerId)
    await net.sleep(10_000)
    // The word index would supply the address, but this name has no word for it.
    const { cid } = await net.shareFile(2, 'a.txt')
    await net.heal()
    await net.known(cid)

    assert.equal((await net.node(0).get({ target: cid })).state, 'done')
  })
})

describe('Downloads from an offline peer', function () {
  this.timeout(90_000)

  it('do not block other downloads, even after a restart, and resume when the peer returns @long', async () => {
    await using nodes = await LocalNodes.inVirtualTime()
    const at = (path: string): string => join(nodes.folder, 'own', path)
    const songs = Array.from({ length: 60 }, (_, i) => `Songs/${i}`)
    await writeTree(at(''), Object.fromEntries([...songs, 'Notes/a', 'Notes/b'].map(path => [path, path])))
    const ben = await nodes.start('ben')
    const [ana, cy] = [await nodes.start('ana', [ben]), await nodes.start('cy', [ben])]
    await ana.node.share(at('Notes'))
    await cy.node.share(at('Songs'))
    for (const { node } of [ana, cy]) await node.scan(undefined, { signal })
    const links = await Promise.all(songs.map(path => cy.node.link(at(path))))
    await cy.stop()
    for (const { link } of links)
      for await (const _ of ben.node.get({ target: link, output: `${at('got')}/` }, { signal })) break

    for (const note of ['Notes/a', 'Notes/b']) {
      await Array.fromAsync(ben.node.get({ target: (await ana.node.link(at(note))).link }, { signal }))
      const waiting = ben.node.downloads().filter(({ state }) => state !== 'done')
      assert.ok(
        waiting.some(({ sources }) => sources.length === 0),
        'it did not wait until all were tried'
      )
      assert.deepEqual(new Set(waiting.map(({ state }) => state)), new Set(['finding']))
      await ben.node.restart()
    }

    await nodes.start('cy', [ben])
    await eventually(() => ben.node.downloads().every(({ state }) => state === 'done'), { within: 60_000 })
    assert.equal((await readdir(at('got'))).length, songs.length)
  })
})
