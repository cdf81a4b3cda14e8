import assert from 'node:assert/strict'
import { basename } from 'node:path'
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

const ANA = tracks('cd', 'Larks/Meadow', 'Larks/Hits')
const CLEO = { ...tracks('cd', 'Larks/Meadow', 'Larks/Barn'), ...tracks('vinyl', 'Larks/Hits') }
const MERGED = { ...ANA, ...tracks('cd', 'Larks/Barn'), ...tracks('vinyl', 'Larks/Hits (cleo)') }

async function startPeers(net: LocalNodes, anas: Files = ANA, cleos: Files = CLEO) {
  const [ana, cleo] = [await startOwner(net, 'ana', anas, SLOW), await startOwner(net, 'cleo', cleos, SLOW)]
  const ben = await net.join('ben')
  return { ana, ben, cleo, saved: () => net.read('ben/downloads') }
}

describe('A folder download that overlaps an earlier download', () => {
  for (const parents of [true, false]) {
    const how = parents ? 'with its parents' : 'without its parents @long'

    it(`adds the provider's name only to the album folder whose content differs from the album saved earlier, ${how}`, async () => {
      await using net = await LocalNodes.inVirtualTime()
      const { ben, saved } = await startPeers(net)
      for (const album of ['Meadow', 'Hits'])
        await ben.get({ target: `ana/Music/Larks/${album}`, parents: true })
      const { renamed } = await ben.get({ target: 'cleo/Music/Larks', parents })
      assert.deepEqual(await saved(), MERGED)
      assert.deepEqual(renamed, [
        { name: 'Hits', path: net.path('ben/downloads/Larks/Hits (cleo)'), reason: 'exists' }
      ])
    })

    it(`merges two peers' folders for the same artist, and reshares both editions of an album that differs between them, ${how}`, async () => {
      await using net = await LocalNodes.inVirtualTime()
      const { ana, ben, cleo, saved } = await startPeers(net)
      for (const owner of ['ana', 'cleo']) await ben.get({ target: `${owner}/Music/Larks`, parents })
      assert.deepEqual(await saved(), MERGED)

      const { link } = await cleo.link(net.path('cleo/Music/Larks'))
      await Promise.all([ana.kill(), cleo.kill()])
      const dan = await net.join('dan')
      const paths = Object.keys(MERGED).map(path => (parents ? path : path.replace('Larks/', '')))
      await eventually(async () => assert.deepEqual(await sharedPaths(ben, dan), paths.sort()), WITHIN)
      await dan.get({ target: link })
      assert.deepEqual(await net.read('dan/downloads'), CLEO)
    })

    it(`writes to the same directories when the user repeats it, updates it, or requests one of its albums or tracks, ${how}`, async () => {
      await using net = await LocalNodes.inVirtualTime()
      const { ana, ben, cleo, saved } = await startPeers(net)
      const target = 'cleo/Music/Larks'
      await ben.get({ target: 'ana/Music/Larks', parents })
      for (const _ of [1, 2]) await ben.get({ target, parents })
      for (const inside of ['Hits/1.mp3', 'Hits'])
        await ben.get({ target: `${target}/${inside}`, parents: true })
      assert.deepEqual(await saved(), MERGED)

      await change(net, cleo, tracks('vinyl', 'Larks/Live'))
      await ben.get({ target: (await cleo.link(net.path('cleo/Music/Larks'))).link, parents })
      await change(net, ana, tracks('cd', 'Larks/Live', 'Larks/Rare'))
      await ben.get({ target: 'ana/Music/Larks', parents })
      await change(net, cleo, tracks('vinyl', 'Larks/Rare'))
      for (const owner of ['cleo', 'ana']) await ben.get({ target: `${owner}/Music/Larks`, update: true })
      assert.deepEqual(await saved(), {
        ...MERGED,
        ...tracks('vinyl', 'Larks/Live', 'Larks/Rare (cleo)'),
        ...tracks('cd', 'Larks/Live (ana)', 'Larks/Rare')
      })
    })
  }

  it('saves a second edition of an album beside the first, and creates no third directory when another peer provides that second edition', async () => {
    await using net = await LocalNodes.inVirtualTime()
    const { ben, saved } = await startPeers(net)
    await startOwner(net, 'dan', CLEO)
    await ben.get({ target: 'ana/Music/Larks', parents: true })
    for (const album of ['Hits', 'Meadow'])
      await ben.get({ target: `cleo/Music/Larks/${album}`, parents: true })
    await ben.get({ target: 'dan/Music/Larks', parents: true })
    assert.deepEqual(await saved(), MERGED)
  })

  for (const [first, second, expected] of [
    ['Larks/Hits', 'Larks', MERGED],
    ['Larks', 'Larks', MERGED],
    ['Larks', 'Larks/Hits', { ...ANA, ...tracks('vinyl', 'Larks/Hits (cleo)') }]
  ] as const)
    it(`keeps ${second} apart from a download of ${first} that is only queued, also after a restart`, async () => {
      await using net = await LocalNodes.inVirtualTime()
      const { ana, ben, cleo, saved } = await startPeers(net)
      const ids = [
        await queuePaused(net, { owner: ana, node: ben }, { target: `ana/Music/${first}`, parents: true }),
        await queuePaused(net, { owner: cleo, node: ben }, { target: `cleo/Music/${second}`, parents: true })
      ].map(({ id }) => id)
      await ben.kill()
      const restarted = await net.join('ben')
      for (const id of ids.reverse()) await finished(restarted, (await restarted.resume(id)).id)
      assert.deepEqual(await saved(), expected)
    })

  it('resolves a name conflict by renaming the deepest folder, except that it renames a multi-disc album rather than CD1 and CD2', async () => {
    await using net = await LocalNodes.inVirtualTime()
    const albums = ['Pop/Larks/Hits', 'Pop/Owls/Live/CD1', 'Pop/Owls/Live/CD2']
    const { ben, saved } = await startPeers(net, tracks('cd', ...albums), tracks('vinyl', ...albums))
    for (const owner of ['ana', 'cleo']) await ben.get({ target: `${owner}/Music/Pop` })
    await ben.get({ target: 'cleo/Music/Pop/Owls/Live/CD2/1.mp3', parents: true })
    await ben.get({ target: 'cleo/Music/Pop/Owls', parents: true })
    assert.deepEqual(await saved(), {
      ...tracks('cd', ...albums),
      ...tracks('vinyl', 'Pop/Larks/Hits (cleo)', 'Pop/Owls/Live (cleo)/CD1', 'Pop/Owls/Live (cleo)/CD2')
    })
  })

  it('merges two shares that have an album in common', async () => {
    await using net = await LocalNodes.inVirtualTime()
    const { ben } = await startPeers(net)
    for (const owner of ['ana', 'cleo']) await ben.get({ target: `${owner}/Music` })
    assert.deepEqual(await net.read('ben/downloads/Music'), MERGED)
  })

  it('uses a separate directory if the two folders have only subfolder names or cover scans in common', async () => {
    await using net = await LocalNodes.inVirtualTime()
    const withScans = (rip: string) => ({ ...tracks(rip, 'Rare'), 'Rare/Scans/front.txt': 'scan' })
    const { ben } = await startPeers(
      net,
      { ...tracks('cd', 'Larks/Hits/CD1', 'Larks/Hits/CD2'), ...withScans('cd') },
      { ...tracks('vinyl', 'Owls/Hits/CD1', 'Owls/Hits/CD2'), ...withScans('vinyl') }
    )
    const get = async (target: string) => basename((await ben.get({ target })).path)
    assert.deepEqual(
      [await get('ana/Music/Larks/Hits'), await get('cleo/Music/Owls/Hits')],
      ['Hits', 'Hits (Owls)']
    )
    assert.deepEqual([await get('ana/Music/Rare'), await get('cleo/Music/Rare')], ['Rare', 'Rare (cleo)'])
  })

  it('appends a number when the new name for a conflicting subfolder already belongs to another subfolder', async () => {
    await using net = await LocalNodes.inVirtualTime()
    const { ben, saved } = await startPeers(net, ANA, { ...CLEO, ...tracks('tape', 'Larks/Hits (cleo)') })
    for (const owner of ['ana', 'cleo']) await ben.get({ target: `${owner}/Music/Larks` })
    assert.deepEqual(await saved(), {
      ...MERGED,
      ...tracks('tape', 'Larks/Hits (cleo)'),
      ...tracks('vinyl', 'Larks/Hits (cleo) (2)')
    })
  })
})
