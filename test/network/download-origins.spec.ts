import assert from 'node:assert/strict'
import { rename, rm, utimes } from 'node:fs/promises'
import { relative, sep } from 'node:path'
import type { GetRequest } from '../../src/node/api/api.ts'
import { eventually } from '../../src/testnet/index.ts'
import { perTest } from '../support/per-test.ts'
import { type LocalNode, LocalNodes, WITHIN } from './local-nodes.ts'
import { change, type Files, sharedPaths, startOwner, tracks } from './saving-nodes.ts'

const project = (folder: string, main: string): Files => ({
  [`${folder}/README`]: 'readme',
  [`${folder}/data/rain.csv`]: 'rain',
  [`${folder}/src/main.py`]: main
})

describe('A directory of downloads', function () {
  this.timeout(90_000)
  const test = perTest()
  let net: LocalNodes
  let ben: LocalNode

  const saved = async () =>
    Object.fromEntries(
      Object.entries(await net.read('ben/downloads')).filter(([path]) => !path.includes('.p2pnode-trash'))
    )
  const get = async (target: string, options: Partial<GetRequest> = {}) =>
    relative(net.path('ben/downloads'), (await ben.get({ target, ...options })).path).replaceAll(sep, '/')

  beforeEach(async () => {
    net = test.use(await LocalNodes.onLoopback())
    ben = await net.join('ben')
  })

  it("holds one student's project, and is labelled by what tells the others apart", async () => {
    await startOwner(net, 'ana', { ...project('2026/Work/lab', 'a'), ...project('2027/Work/lab', 'b') })
    await startOwner(net, 'cleo', project('2026/Work/lab', 'c'))
    for (const _ of [1, 2])
      for (const year of ['ana/Music/2026', 'ana/Music/2027', 'cleo/Music/2026'])
        await get(`${year}/Work/lab`)

    assert.deepEqual(await saved(), {
      ...project('lab', 'a'),
      ...project('lab (2027)', 'b'),
      ...project('lab (cleo)', 'c')
    })
  })

  it('is shared by equal folders only while they are equal', async () => {
    const ana = await startOwner(net, 'ana', project('lab', 'template'))
    const cleo = await startOwner(net, 'cleo', project('lab', 'template'))
    assert.deepEqual(
      [await get('ana/Music/lab'), await get('cleo/Music/lab', { update: true })],
      ['lab', 'lab']
    )

    await change(net, cleo, project('lab', 'c'))
    await change(net, ana, project('lab', 'a'))
    for (const owner of ['cleo', 'ana']) await get(`${owner}/Music/lab`, { update: true })
    assert.deepEqual(await saved(), { ...project('lab', 'a'), ...project('lab (cleo)', 'c') })
  })

  for (const added of [{}, { 'lab/notes.md': 'notes' }] as Files[])
    it(`passes from a classmate's download to its original, with ${Object.keys(added).length} more files`, async () => {
      const ana = await startOwner(net, 'ana', project('lab', 'old'))
      await (await net.join('cleo')).get({ target: 'ana/Music/lab' })
      await change(net, ana, added)
      assert.deepEqual([await get('cleo/lab'), await get('ana/Music/lab')], ['lab', 'lab'])

      await ben.kill()
      ben = await net.join('ben')
      await change(net, ana, project('lab', 'new'))
      await get('ana/Music/lab', { update: true })
      assert.deepEqual(await saved(), { ...project('lab', 'new'), ...added })
      assert.equal(await get('cleo/lab'), 'lab (cleo)')
    })

  it("is not the parent of another student's files", async () => {
    await startOwner(net, 'ana', project('lab', 'a'))
    await startOwner(net, 'cleo', project('lab', 'c'))
    await get('ana/Music/lab')
    for (const part of ['lab/README', 'lab/src', 'lab']) await get(`cleo/Music/${part}`, { parents: true })

    assert.deepEqual(await saved(), { ...project('lab', 'a'), ...project('lab (cleo)', 'c') })
  })

  it('is shared by collections unless files outside their albums conflict, pictures aside', async () => {
    for (const [name, notes] of Object.entries({ ana: 'same', cleo: 'same', dan: 'other' }))
      await startOwner(net, name, {
        ...tracks('cd', `Larks/${name}`),
        'Larks/Info/band.jpg': name,
        'Larks/Info/notes.txt': notes
      })
    const paths = [await get('ana/Music/Larks'), await get('cleo/Music/Larks'), await get('dan/Music/Larks')]

    assert.deepEqual(paths, ['Larks', 'Larks', 'Larks (dan)'])
    assert.equal((await saved())['Larks/Info/band (2).jpg'], 'cleo')
  })

  it("keeps the files of its first origin when another origin's update lacks them", async () => {
    await startOwner(net, 'ana', tracks('cd', 'Larks/Meadow'))
    const cleo = await startOwner(net, 'cleo', tracks('cd', 'Larks/Meadow', 'Larks/Barn'))
    for (const owner of ['ana', 'cleo']) await get(`${owner}/Music/Larks`)

    await rm(net.path('cleo/Music/Larks/Meadow'), { recursive: true })
    await change(net, cleo, {})
    await get('cleo/Music/Larks', { update: true, yes: true })
    assert.deepEqual(await saved(), tracks('cd', 'Larks/Meadow', 'Larks/Barn'))
  })

  it('is adopted by a follow after a download with its parents, and is then not saved again', async () => {
    await startOwner(net, 'ana', project('Work/lab', 'a'))
    const target = 'ana/Music/Work/lab'
    await get(target, { parents: true })
    await ben.follow({ target })
    await eventually(() => ben.api.follows.list()[0]?.state === 'up-to-date', WITHIN)

    assert.equal((await ben.get({ target })).alreadySaved, true)
    assert.deepEqual(await saved(), project('Work/lab', 'a'))
  })

  it("is not taken over by a follow of another student's equal folder", async () => {
    for (const name of ['ana', 'cleo']) await startOwner(net, name, project('lab', 'template'))
    await get('ana/Music/lab')
    assert.equal((await ben.follow({ target: 'cleo/Music/lab' })).path, net.path('ben/downloads/lab (2)'))
  })

  it('is labelled with both peer and parent if neither is unique', async () => {
    for (const name of ['ana', 'cleo'])
      await startOwner(net, name, { ...project('2026/lab', `${name}6`), ...project('2027/lab', `${name}7`) })
    const paths = []
    for (const name of ['ana', 'cleo'])
      for (const year of [2027, 2026]) paths.push(await get(`${name}/Music/${year}/lab`))
    assert.deepEqual(paths, ['lab', 'lab (2026)', 'lab (cleo)', 'lab (cleo, 2026)'])
  })

  it('keeps its origin when the user removes its label', async () => {
    for (const name of ['ana', 'cleo']) {
      await startOwner(net, name, project('lab', name))
      await get(`${name}/Music/lab`)
    }
    await rm(net.path('ben/downloads/lab'), { recursive: true })
    await rename(net.path('ben/downloads/lab (cleo)'), net.path('ben/downloads/lab'))

    for (const name of ['ana', 'cleo']) await get(`${name}/Music/lab`, { update: true })
    assert.deepEqual(await saved(), { ...project('lab', 'cleo'), ...project('lab (ana)', 'ana') })
  })

  it('stays unshared for later downloads if it was created as a parent folder', async () => {
    const ana = await startOwner(net, 'ana', project('lab', 'a'))
    await get('ana/Music/lab/src', { parents: true })
    await ben.cli('unshare', net.path('ben/downloads/lab'))
    await get('ana/Music/lab/README', { parents: true })
    assert.deepEqual(await sharedPaths(ben, ana), [])
  })

  for (const isRehashed of [false, true])
    it(`keeps the user's file in a follow, if the user has deleted and recreated it${isRehashed ? ', and it is reshared again' : ''}`, async () => {
      const ana = await startOwner(net, 'ana', project('lab', 'a'))
      await get('ana/Music/lab')
      const isReshared = () => ben.api.entries().some(({ name }) => name === 'README')
      await eventually(isReshared, WITHIN)
      await rm(net.path(isRehashed ? 'ben/downloads/lab/README' : 'ben/downloads/lab'), { recursive: true })
      await eventually(() => (isRehashed ? !isReshared() : ben.api.shares().length === 0), WITHIN)
      await utimes(await net.write('ben/downloads/lab/README', 'readme'), 1e9, 1e9)
      if (isRehashed) await eventually(isReshared, WITHIN)

      await ben.follow({ target: 'ana/Music/lab' })
      const isCurrent = async (main: string) =>
        (await saved())['lab/src/main.py'] === main && ben.api.follows.list()[0]?.state === 'up-to-date'
      await eventually(() => isCurrent('a'), WITHIN)

      await rm(net.path('ana/Music/lab/README'))
      await change(net, ana, { 'lab/src/main.py': 'b' })
      await eventually(() => isCurrent('b'), WITHIN)
      assert.deepEqual(await saved(), project('lab', 'b'))
    })

  it('keeps its origin when the index of downloaded files is lost', async () => {
    for (const name of ['ana', 'cleo']) await startOwner(net, name, project('lab', name))
    await get('ana/Music/lab')
    await ben.kill()
    await rm(net.path('ben/data/placed.db'))
    ben = await net.join('ben')

    assert.deepEqual([await get('cleo/Music/lab'), await get('ana/Music/lab')], ['lab (cleo)', 'lab'])
  })
})
