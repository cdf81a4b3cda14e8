import assert from 'node:assert/strict'
import { rm } from 'node:fs/promises'
import { LocalNodes } from './local-nodes.ts'
import { startOwner, tracks } from './saving-nodes.ts'

const ALBUM = tracks('cd', 'Larks/Hits')

describe('A file that is already at its destination', () => {
  it('is not duplicated when the user downloads the file, its album folder and its artist folder one after another', async () => {
    await using net = await LocalNodes.onLoopback()
    await startOwner(net, 'ana', ALBUM)
    const ben = await net.join('ben')
    for (const path of ['Larks/Hits/1.mp3', 'Larks/Hits', 'Larks', 'Larks/Hits/2.mp3', 'Larks/Hits'])
      await ben.get({ target: `ana/Music/${path}`, parents: true })
    assert.deepEqual(await net.read('ben/downloads'), ALBUM)
  })

  for (const deleted of ['1.mp3', '1 (2).mp3'])
    it(`is not duplicated by later downloads when it was saved as "1 (3).mp3" and the conflicting ${deleted} has since been deleted`, async () => {
      await using net = await LocalNodes.onLoopback()
      await startOwner(net, 'ana', ALBUM)
      const ben = await net.join('ben')
      for (const name of ['1.mp3', '1 (2).mp3']) await net.write(`ben/downloads/Larks/Hits/${name}`)
      await ben.get({ target: 'ana/Music/Larks/Hits', parents: true })
      await rm(net.path(`ben/downloads/Larks/Hits/${deleted}`))
      const before = await net.read('ben/downloads')
      const { path } = await ben.get({ target: 'ana/Music/Larks/Hits/1.mp3', parents: true })
      await ben.get({ target: 'ana/Music/Larks', parents: true })
      assert.deepEqual(await net.read('ben/downloads'), before)
      assert.equal(path, net.path('ben/downloads/Larks/Hits/1 (3).mp3'))
    })
})
