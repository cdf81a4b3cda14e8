import assert from 'node:assert/strict'
import { readdir, rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import type { GuestApi } from '../../src/node/api/api.ts'
import { eventually } from '../../src/testnet/index.ts'
import { perTest } from '../support/per-test.ts'
import { type LocalNode, LocalNodes, WITHIN } from './local-nodes.ts'

describe('the list of folders that peers have recently added', function () {
  this.timeout(90_000)
  const test = perTest()
  const options = { signal: new AbortController().signal }
  let nodes: LocalNodes
  let ana: LocalNode
  let ben: LocalNode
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
    nodes = test.use(await LocalNodes.onLoopback())
    ana = await nodes.join('ana')
    ben = await nodes.join('ben')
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
    ana = await nodes.join('ana')
    assert.deepEqual(
      (await expectFolders(ben.api, 'Music/New', 'Music/Oldest')).map(({ since }) => since),
      times
    )

    await ana.kill()
    for (const name of await readdir(ana.data))
      if (name.startsWith('files.db')) await rm(join(ana.data, name))
    ana = await nodes.join('ana')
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

  it('hides a restricted folder from peers outside its audience, and from non-admin accounts, which cannot see its uploads either', async () => {
    const cleo = await nodes.join('cleo')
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
    assert.deepEqual(folders(ana.api.asGuest('dan')), ['Music/Old'])
  })

  const expectRows = (...expected: string[]): Promise<unknown> =>
    eventually(async () => {
      const { folders, rows } = await ben.api.news(options)
      const shown = rows.map(
        ({ copies: [first = 0], kind, have = 'none' }) =>
          `${kind} ${folders[first]?.path} ${folders[first]?.files} ${have}`
      )
      assert.deepEqual(shown.sort(), expected)
    }, WITHIN)

  it('lists a large source tree as one folder, beside older albums, photo folders and shares', async () => {
    for (const path of ['Lab/Flow/CD4/a.fcs', 'Lab/Flow/CD8/gate.png']) await nodes.write(path)
    await ana.cli('share', '--wait', nodes.path('Lab'))
    const modules = Array.from({ length: 120 }, (_, i) => `Music/tcp/lib/${i}/index.ts`)
    await add(...modules, 'Music/tcp/assets/img/logo.png', 'Music/tcp/sounds/beep.wav')

    await expectRows(
      'album Music/Old 1 none',
      'other Lab/Flow/CD4 1 none',
      'other Music/tcp 122 none',
      'photos Lab/Flow/CD8 1 none'
    )
  })

  it('keeps projects apart that have only a sound in common', async () => {
    const cleo = await nodes.join('cleo')
    for (const [name, node] of Object.entries({ Ana: ana, Ben: ben, Cleo: cleo })) {
      await nodes.write(`${name}/game/beep.wav`, 'beep')
      await nodes.write(`${name}/game/main.py`)
      await node.cli('share', '--wait', nodes.path(name))
    }

    await expectRows('album Music/Old 1 none', 'other Ana/game 2 some', 'other Cleo/game 2 some')
  })

  it('reports which folders of a listing have audio at any depth', async () => {
    const expectAudio = (...expected: boolean[]): Promise<unknown> =>
      eventually(async () => {
        const listing = await ben.api.list({ place: ana.peerId, path: 'Music' }, options)
        assert.deepEqual(
          [listing, ...listing.items].map(({ hasAudio }) => hasAudio),
          expected
        )
      }, WITHIN)
    await add('Music/Artist/Live/CD1/1.mp3', 'Music/Artist/bio.txt', 'Music/Code/CD4/list.m3u')
    await expectAudio(true, true, false, true)

    await rm(nodes.path('Music/Artist/Live'), { recursive: true })
    await add()
    await expectAudio(true, false, false, true)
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
