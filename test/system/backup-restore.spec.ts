import assert from 'node:assert/strict'
import { rm } from 'node:fs/promises'
import { HOLDER, LocalNodes } from '../network/local-nodes.ts'

describe('a backup', () => {
  it('restores every version of every file from the node key alone, including encrypted ones', async () => {
    await using net = await LocalNodes.onLoopback()
    await net.join('ben', HOLDER)
    let ana = await net.join('ana')
    assert.equal((await ana.cli('replicas', '--restore', net.path('none'))).code, 3)
    const { putAt = 0 } = await ana.backUp(await net.write('ana/a/notes.txt', 'first'))
    await ana.backUp(await net.write('ana/a/notes.txt', 'second'))
    await ana.backUp(await net.write('ana/b/notes.txt', 'other'))
    await ana.backUp(await net.write('ana/twin.txt', 'other'))
    await net.write('ana/album/cd/track.mp3', 'la')
    await ana.backUp(net.path('ana/album'))
    await ana.backUp(await net.write('ana/diary.txt', 'secret'), { encrypt: true })
    const expected = {
      'notes.txt': 'other',
      'notes (2).txt': 'second',
      [`notes (old, ${new Date(putAt).toISOString().slice(0, 10)}).txt`]: 'first',
      'twin.txt': 'other',
      'album/cd/track.mp3': 'la',
      'diary.txt': 'secret'
    }
    for (const run of ['first', 'second']) {
      assert.equal((await ana.cli('replicas', '--restore', net.path('all'))).code, 0, run)
      assert.deepEqual(await net.read('all'), expected)
    }
    await rm(net.path('all'), { recursive: true })
    await net.loseDisk(ana)
    ana = await net.join('ana')
    await net.write('back/twin.txt', 'mine')
    for (const run of ['first', 'second']) {
      const { code, err } = await ana.cli('replicas', '--restore', net.path('back'))
      assert.equal(code, 0, `${run}: ${err}`)
      assert.deepEqual(await net.read('back'), { ...expected, 'twin.txt': 'mine', 'twin (2).txt': 'other' })
    }
    assert.match((await ana.cli('replicas')).out, /diary\.txt \(encrypted\)/)
  }).timeout(180_000)
})
