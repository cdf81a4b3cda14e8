import assert from 'node:assert/strict'
import { rm } from 'node:fs/promises'
import { HOLDER, LocalNodes } from '../network/local-nodes.ts'
import { IS_SOAK } from './soak.ts'

const PUTS = IS_SOAK ? 1_000 : 300

describe('a node that uses replicas as a backup', () => {
  it(`replicates ${PUTS} files concurrently, and restores them with only its identity key`, async () => {
    await using net = await LocalNodes.onLoopback()
    await net.join('ben', HOLDER)
    const ana = await net.join('ana')
    const paths = await Promise.all(Array.from({ length: PUTS }, (_, i) => net.write(`ana/notes/${i}.txt`)))
    const puts = await Promise.all(paths.map(path => ana.put({ path, replicas: 1 })))
    assert.deepEqual(
      puts.filter(({ state }) => state !== 'safe'),
      []
    )
    const notes = await net.read('ana/notes')
    await net.loseDisk(ana)
    const { code } = await (await net.join('ana')).cli('replicas', '--restore', net.path('back'))
    assert.deepEqual([code, await net.read('back')], [0, notes])
  })

  it('restores the intact files of a folder whose only replica is damaged, and reports that the restore is incomplete', async () => {
    await using net = await LocalNodes.onLoopback()
    const ben = await net.join('ben', HOLDER)
    const ana = await net.join('ana')
    for (const name of ['box/rotten.txt', 'box/intact.txt']) await net.write(name)
    await ana.backUp(net.path('box'))
    await ana.unshare(net.path('box'))
    await rm(net.path('box'), { recursive: true })
    net.rot(ben.held('rotten.txt')[0])
    const { code, err } = await ana.cli('replicas', '--restore', net.path('back'))
    assert.equal(code, 9)
    assert.match(err, /not restored: box/)
    assert.equal((await net.read('back'))['box/intact.txt'], 'box/intact.txt')
  })
})
