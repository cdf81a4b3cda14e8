import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { readdir, rm } from 'node:fs/promises'
import { eventually } from '../../src/testnet/index.ts'
import { LocalNodes, WITHIN } from './local-nodes.ts'
import {
  change,
  type Files,
  finished,
  queuePaused,
  SLOW,
  sharedPaths,
  startOwner,
  tracks
} from './saving-nodes.ts'

const NAMES = ['1.mp3', '2.mp3', '[1].txt', 'Caf\u00e9.mp3', 'Live/1.mp3', 'Live/Encore/2.mp3']
const BARN: Files = Object.fromEntries(NAMES.map(name => [`Larks/Barn/${name}`, `barn ${name}`]))
const target = 'ana/Music/Larks/Barn'

const selection = (names: string[], more: { parents?: boolean; update?: boolean } = {}) => ({
  target,
  names,
  ...more
})

describe('A download of selected files from a folder', () => {
  for (const parents of [true, false])
    it(`fetches and reshares exactly the selected files, ${parents ? 'with' : 'without'} parent folders`, async () => {
      await using net = await LocalNodes.inVirtualTime()
      const ana = await startOwner(net, 'ana', BARN)
      await change(net, ana, {
        'Larks/Barn/a.bin': randomBytes(2_000_000),
        'Larks/Barn/b.bin': randomBytes(2_000_000)
      })
      const [ben, cleo] = [await net.join('ben'), await net.join('cleo')]
      const present = ['1.mp3', 'Caf\u00e9.mp3', '[1].txt', 'a.bin']
      const unmatched = ['2.TXT', '?.txt', 'Live']
      const download = await ben.get(selection([...present, ...unmatched], { parents }))
      assert.partialDeepStrictEqual(download, { filtered: true, unmatched, error: null })
      assert.deepEqual((await readdir(download.path)).sort(), present)
      const paths = present.map(name => (parents ? `Larks/Barn/${name}` : name))
      await eventually(async () => assert.deepEqual(await sharedPaths(ben, cleo), paths), WITHIN)
      await assert.rejects(ben.get(selection(['Live', 'typo'])), /none of the selected files/)
    })

  it('saves into the same directory as other downloads of that folder, and stays out of a same-named directory with different content', async () => {
    await using net = await LocalNodes.inVirtualTime()
    await startOwner(net, 'ana', BARN)
    await startOwner(net, 'cleo', tracks('vinyl', 'Larks/Barn'))
    const ben = await net.join('ben')
    await ben.get({ target: 'cleo/Music/Larks/Barn', parents: true })
    const ids: string[] = []
    for (const names of [
      ['1.mp3', '2.mp3'],
      ['2.mp3', '1.mp3'],
      ['1.mp3,2.mp3', '[1].txt'],
      ['2.mp3', '[1].txt']
    ])
      ids.push((await ben.get(selection(names, { parents: true }))).id)
    ids.push((await ben.get({ target, parents: true })).id)
    assert.deepEqual(
      ids.map(id => ids.indexOf(id)),
      [0, 0, 2, 3, 4]
    )
    assert.deepEqual(await readdir(net.path('ben/downloads/Larks')), ['Barn', 'Barn (ana)'])
    assert.deepEqual(
      Object.values(await net.read('ben/downloads/Larks/Barn (ana)')).sort(),
      Object.values(BARN).sort()
    )
  })

  it('remembers which files were selected across a restart', async () => {
    await using net = await LocalNodes.inVirtualTime()
    const owner = await startOwner(net, 'ana', BARN, SLOW)
    const node = await net.join('ben')
    const { id } = await queuePaused(net, { owner, node }, selection(['2.mp3']))
    await node.kill()
    const ben = await net.join('ben')
    await finished(ben, (await ben.resume(id)).id)
    assert.deepEqual(await net.read('ben/downloads'), { 'Barn/2.mp3': 'barn 2.mp3' })
  })

  it('also fetches the unselected files when the user later requests the folder with the `update` option', async () => {
    await using net = await LocalNodes.inVirtualTime()
    const ana = await startOwner(net, 'ana', tracks('old', 'Larks/Barn', 'Larks/Barn/Live'))
    const ben = await net.join('ben')
    const saved = async () =>
      Object.entries(await net.read('ben/downloads/Barn'))
        .flatMap(([path, text]) => (path.startsWith('.') ? [] : text))
        .sort()
    await ben.get(selection(['1.mp3']))
    await ben.get({ target, update: true })
    assert.deepEqual(await saved(), ['old Barn 1', 'old Barn 2', 'old Live 1', 'old Live 2'])

    await rm(net.path('ana/Music/Larks/Barn/Live'), { recursive: true })
    await change(net, ana, tracks('new', 'Larks/Barn'))
    await ben.get({ target, update: true })
    assert.deepEqual(await saved(), ['new Barn 1', 'new Barn 2'])
  })
})
