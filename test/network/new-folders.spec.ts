import assert from 'node:assert/strict'
import { readdir, rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import type { GuestApi } from '../../src/node/api/api.ts'
import { eventually } from '../../src/testnet/index.ts'
import { perTest } from '../support/per-test.ts'
import { type BackupNode, BackupNodes, WITHIN } from './backup-nodes.ts'

describe('the list of folders that peers have recently added', function () {
  this.timeout(90_000)
  const test = perTest()
  const options = { signal: new AbortController().signal }
  let nodes: BackupNodes
  let ana: BackupNode
  let ben: BackupNode
  const expectFolders = async (api: GuestApi, ...paths: string[]) => {
    await eventually(async () => {
      const { folders, unanswered } = await api.news(options)
      assert.deepEqual([folders.map(({ path }) => path), unanswered], [paths, []])
    }, WITHIN)
    return (await api.news(options)).folders
  }
  const add = async (...paths: string[]) => {
    for (const path of paths) await nodes.write(path)
    await ana.cli('scan')
  }

  beforeEach(async () => {
    nodes = test.use(await BackupNodes.create())
    ana = await nodes.start('ana')
    ben = await nodes.start('ben')
    await nodes.write('Music/Old/1.mp3')
    await ana.cli('share', '--wait', nodes.path('Music'))
  })

  it('keeps the time at which each folder was added across a rescan, rename and restart, but starts empty when the provider rebuilds its file index', async () => {
    await add('Music/New/CD1/1.mp3', 'Music/New/Disc 2/1.mp3')
    const times = (await expectFolders(ben.api, 'Music/New', 'Music/Old')).map(({ since }) => since)
    await rename(nodes.path('Music/Old'), nodes.path('Music/Older'))
    await add()
    await expectFolders(ben.api, 'Music/New', 'Music/Older')
    await ana.kill()
    await expectFolders(ben.api)
    await rename(nodes.path('Music/Older'), nodes.path('Music/Oldest'))
    ana = await nodes.start('ana')
    assert.deepEqual(
      (await expectFolders(ben.api, 'Music/New', 'Music/Oldest')).map(({ since }) => since),
      times
    )

    await ana.kill()
    for (const name of await readdir(ana.data))
      if (name.startsWith('files.db')) await rm(join(ana.data, name))
    ana = await nodes.start('ana')
    await add()
    await add('Music/Newest/1.mp3')
    await expectFolders(ben.api, 'Music/Newest')
  })

  it('does not show a folder as new again when artwork is added, or when its tracks are edited and renamed', async () => {
    await add('Music/New/1.mp3')
    await expectFolders(ben.api, 'Music/New', 'Music/Old')
    await nodes.write('Music/Old/1.mp3', 'with other tags')
    await rename(nodes.path('Music/Old/1.mp3'), nodes.path('Music/Old/01 Dawn.mp3'))
    await add('Music/Old/cover.jpg', 'Music/Old/Scans/back.jpg', 'Music/artist.jpg')
    await add('Music/Newest/Newest CD1/1.mp3', 'Music/Newest/Newest CD2/1.mp3')
    await expectFolders(ben.api, 'Music/Newest', 'Music/New', 'Music/Old')
  })

  it('excludes reshared downloads, and marks folders that this node already has', async () => {
    const [before] = await expectFolders(ben.api, 'Music/Old')
    assert.equal(before?.have, undefined)
    await ben.get({ target: `${ana.peerId}/Music/Old`, parents: true })
    await eventually(async () => (await expectFolders(ben.api, 'Music/Old'))[0]?.have === true, WITHIN)
    await expectFolders(ana.api)
  })

  it('hides a restricted folder from peers outside its audience, and from non-admin accounts, which cannot see its name in the upload list either', async () => {
    const cleo = await nodes.start('cleo')
    await nodes.write('Tax/2025/return.txt')
    await ana.share(nodes.path('Tax'), { to: [ben.peerId] })
    await add()
    await expectFolders(ben.api, 'Tax/2025', 'Music/Old')
    await expectFolders(ben.api.asGuest('dan'), 'Music/Old')
    await expectFolders(cleo.api, 'Music/Old')
    for (const path of ['Music/Old/1.mp3', 'Tax/2025/return.txt'])
      await ben.get({ target: `${ana.peerId}/${path}` })
    const folders = (api: GuestApi) => api.uploads().map(({ folder }) => folder)
    assert.deepEqual(folders(ana.api), ['Music/Old', 'Tax/2025'])
    assert.deepEqual(folders(ana.api.asGuest('dan')), ['Music/Old', undefined])
  })

  for (const [length, count] of [
    [10, 20],
    [240, 9]
  ] as const)
    it(`fits in less than 16 KB with names of ${length} characters`, async () => {
      await add(
        ...Array.from({ length: 60 }, (_, i) => `Music/${`${String(i).padEnd(length, 'x')}/`.repeat(3)}1.mp3`)
      )
      await eventually(async () => assert.equal((await ben.api.news(options)).folders.length, count), WITHIN)
      assert.deepEqual((await ben.api.news(options)).cut, [ana.peerId])
      assert.ok(JSON.stringify(await ben.api.news(options)).length < 16_000)
    })
})
