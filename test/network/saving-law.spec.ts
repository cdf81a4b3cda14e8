import assert from 'node:assert/strict'
import { appendFileSync } from 'node:fs'
import { cp, rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { parsePastedLink } from '../../src/content/index.ts'
import type { GetRequest } from '../../src/node/api/api.ts'
import { systemClock } from '../../src/node/timing/system-clock.ts'
import { sleep } from '../../src/node/timing/timers.ts'
import type { FileResult } from '../../src/search/index.ts'
import { eventually } from '../../src/testnet/index.ts'
import { perTest } from '../support/per-test.ts'
import { type LocalNode, LocalNodes } from './local-nodes.ts'
import { checkNamingLaw } from './model/naming-law.ts'
import { checkOfflineLaw } from './model/offline-law.ts'
import { checkOriginLaw } from './model/origin-law.ts'
import { checkSavingLaw } from './model/saving-law.ts'
import { checkScopeLaw } from './model/scope-law.ts'

const never = { signal: new AbortController().signal }
const COURSE = { 'about.txt': 'about', 'Week 1/exam.txt': 'on 12 May', 'Week 1/draft.txt': 'a draft' }

function itHolds(check: (seed: number) => Promise<unknown>, seeds: number[]) {
  for (const seed of seeds)
    it(`holds for the random history ${seed}${seed === seeds[0] ? '' : ' @long'}`, () => check(seed))
}

describe('The law of saving', () => {
  itHolds(checkSavingLaw, [3, 92])
})

describe('The law of scopes', () => {
  itHolds(checkScopeLaw, [1, 8, 20])
})

describe('The law of the offline owner', () => {
  itHolds(checkOfflineLaw, [4, 9, 13])
})

describe('The law of one origin', () => {
  itHolds(checkOriginLaw, [4027])
})

describe('The law of naming', () => {
  itHolds(checkNamingLaw, [1, 2, 8])
})

describe("Ben's copy of Ana's course", () => {
  const test = perTest()
  let net: LocalNodes
  let ana: LocalNode
  let ben: LocalNode

  const settle = () => sleep(systemClock, 15_000)
  const get = (path: string, options: Partial<GetRequest> = {}) =>
    ben.get({ target: `${ana.peerId}/${path}`, ...options })
  const saved = async (folder = 'ben/downloads/Course') =>
    Object.fromEntries(Object.entries(await net.read(folder)).filter(([path]) => !/(^|\/)\./.test(path)))
  const audiences = async () => Object.fromEntries((await ben.shares()).map(({ name, to }) => [name, to]))

  async function publish(node: LocalNode, root: string, files: Record<string, string>): Promise<void> {
    for (const [path, text] of Object.entries(files)) await net.write(`${root}/${path}`, text)
    await node.share(net.path(root))
    await settle()
  }

  async function correct(root = 'Course'): Promise<void> {
    await net.write(`${root}/Week 1/exam.txt`, 'moved to 5 May')
    await rm(net.path(`${root}/Week 1/draft.txt`))
    await settle()
  }

  beforeEach(async () => {
    net = test.use(await LocalNodes.inVirtualTime())
    ana = await net.join('ana')
    ben = await net.join('ben')
    await publish(ana, 'Course', COURSE)
  })

  it('is not called up to date while her folder is missing', async () => {
    await get('Course')
    await rename(net.path('Course'), net.path('Elsewhere'))
    await sleep(systemClock, 5_000)

    assert.equal((await get('Course', { update: true })).updated?.isOwnerUnavailable, true)
    assert.deepEqual(await saved(), COURSE)
  })

  it('loses no file to an update while she does not respond, and nobody presents her version', async () => {
    const cleo = await net.join('cleo')
    await get('Course')
    await correct()
    const { link } = await ana.link(net.path('Course'))
    await cleo.get({ target: parsePastedLink(link).cid })
    await settle()
    await ana.kill()

    assert.equal((await ben.get({ target: link, update: true, yes: true })).updated?.isOwnerUnavailable, true)
    assert.deepEqual(await saved(), { ...COURSE, 'Week 1/exam.txt': 'moved to 5 May' })
  })

  it('stays followed if sameFolder fails', async () => {
    const { path: output, id } = await ben.follow({ target: `${ana.peerId}/Course`, keepDeleted: true })
    await publish(ana, 'Autumn', COURSE)

    // The signal aborts once the former follow has been stopped.
    const stop = new AbortController()
    const throwIfAborted = stop.signal.throwIfAborted.bind(stop.signal)
    stop.signal.throwIfAborted = () => {
      if (new Error().stack?.includes('take-over')) stop.abort(new Error('interrupted'))
      throwIfAborted()
    }
    const request = { target: `${ana.peerId}/Autumn`, output, sameFolder: true }
    await assert.rejects(ben.api.follows.add(request, { signal: stop.signal }), /interrupted/)
    await correct()

    assert.deepEqual(
      (await ben.follows()).map(follow => follow.id),
      [id]
    )
    assert.deepEqual(await saved(), { ...COURSE, 'Week 1/exam.txt': 'moved to 5 May' })
  })

  it('receives a new part in place, and offers updates for the changed ones', async () => {
    await get('Course', { output: net.path('My course') })
    await net.write('Course/Week 1/slides.txt', 'slides')
    await correct()
    assert.equal(
      (await get('Course/Week 1/slides.txt', { inPlace: true })).path,
      net.path('My course/Week 1/slides.txt')
    )

    const offers = async () => {
      const { update, items } = await ben.api.list({ place: ana.peerId, path: 'Course/Week 1' }, never)
      return [update, ...items.map(item => item.update)].filter(each => each !== undefined)
    }
    const [folder, file, ...others] = await offers()
    assert.deepEqual(
      [folder?.path, file?.path, others],
      [net.path('My course/Week 1'), net.path('My course/Week 1/exam.txt'), []]
    )

    for (const { path: _, ...request } of [file!, folder!]) await ben.get({ ...request, update: true })
    assert.deepEqual(await saved('My course'), await saved('Course'))
    assert.deepEqual(await offers(), [])
    assert.deepEqual(
      (await ben.shares()).flatMap(({ errors }) => errors),
      []
    )
  })

  it('has every file in every view after an edit or a resolved conflict, but not after a deletion', async () => {
    const exam = 'ben/downloads/Course/Week 1/exam.txt'
    const views = async () => {
      await settle()
      const rowsOf = async (text: string) => (await ben.search({ text, rows: true })).done.rows ?? []
      const isAnas = ({ holders }: FileResult) => holders.some(({ peerId }) => peerId === ana.peerId)
      const files = (await rowsOf('exam')).flatMap(row => row.matches ?? row).filter(isAnas)
      const top = await ben.api.list({ place: ana.peerId, path: 'Course' }, never)
      const week = await ben.api.list({ place: ana.peerId, path: 'Course/Week 1' }, never)
      return [
        (await ben.api.news(never)).rows[0],
        (await rowsOf('Course')).filter(isAnas).find(({ name }) => name === 'Course'),
        files.find(({ name }) => name === 'exam.txt'),
        top,
        top.items.find(({ isFolder }) => isFolder),
        week.items.find(({ name }) => name === 'exam.txt')
      ].map(row => row!.have === true || row!.have === 'all')
    }

    await get('Course')
    await net.write(exam, 'my answer')
    assert.deepEqual(await views(), Array(6).fill(true))

    await correct()
    assert.deepEqual(await views(), Array(6).fill(false))
    await rm((await get('Course', { update: true })).updated!.conflicts[0]!.savedAs!)
    assert.deepEqual(await views(), Array(6).fill(true))

    await rm(net.path(exam))
    assert.deepEqual(await views(), Array(6).fill(false))
  })

  it('is outdated after an update with only, unless that has fetched every change', async () => {
    const stateAfter = async (pattern: string) => {
      await get('Course', { update: true, only: [pattern] })
      const { have, update } = await ben.api.list({ place: ana.peerId, path: 'Course' }, never)
      return [have, update?.path]
    }

    const { path } = await get('Course')
    await correct()
    assert.deepEqual(await stateAfter('exam.txt'), [undefined, path])
    assert.deepEqual(await stateAfter('Week 1'), [true, undefined])
  })

  it('gives a part no wider audience than the copy has', async () => {
    await ana.api.setAudience(net.path('Course'), [ben.peerId])
    await settle()
    await get('Course')
    await ana.api.setAudience(net.path('Course'), 'all')
    await net.write('Course/Week 2/slides.txt', 'slides')
    await settle()

    assert.equal(
      (await get('Course/Week 2', { inPlace: true })).path,
      net.path('ben/downloads/Course/Week 2')
    )
    assert.deepEqual(await audiences(), {})
  })

  it('never receives a part that is requested by a link', async () => {
    await get('Course')
    await net.write('Course/Week 2/slides.txt', 'slides')
    await settle()

    const { link } = await ana.link(net.path('Course/Week 2'))
    assert.equal((await ben.get({ target: link, inPlace: true })).path, net.path('ben/downloads/Week 2'))
  })

  for (const sameFolder of [false, true])
    it(`is recognised after a rename and a new download to its old path${sameFolder ? ', with sameFolder' : ''}`, async () => {
      const output = net.path('ben/downloads/Renamed')
      await rename((await get('Course')).path, output)
      await correct()
      await get('Course', { update: true })

      const { path, updated } = await get('Course', { update: true, sameFolder, output })
      assert.deepEqual([path, updated?.conflicts], [output, []])
      assert.deepEqual(await saved('ben/downloads/Renamed'), await saved('Course'))
      assert.deepEqual(await saved(), await saved('Course'))
    })

  it('is recognised on another disk only with sameFolder, and stays unshared there', async () => {
    const { path } = await get('Course')
    await ben.unshare(join(path, 'Week 1'))
    await cp(path, net.path('stick/Mine'), { recursive: true })
    await rm(path, { recursive: true })
    await correct()

    await assert.rejects(get('Course', { update: true, sameFolder: true }), { field: 'output' })
    const { updated } = await get('Course', {
      update: true,
      sameFolder: true,
      output: net.path('stick/Mine')
    })
    assert.deepEqual([await saved('stick/Mine'), updated?.conflicts], [await saved('Course'), []])
    await settle()
    assert.deepEqual(
      (await ana.browse(ben.peerId)).filter(({ path }) => path.includes('Week')),
      []
    )
  })

  it('keeps an unshared part unshared when Ana renames and edits it', async () => {
    await ben.unshare(join((await get('Course')).path, 'Week 1'))
    await rename(net.path('Course/Week 1'), net.path('Course/First week'))
    await net.write('Course/First week/exam.txt', 'moved to 5 May')
    await settle()

    await get('Course', { update: true })
    await settle()
    assert.deepEqual(
      (await ana.browse(ben.peerId)).map(({ name }) => name).filter(name => name.endsWith('.txt')),
      ['about.txt']
    )
  })

  it('is repaired by sameFolder after an update without it, which refuses the parent of the copy', async () => {
    const { path } = await get('Course')
    await assert.rejects(get('Course', { update: true, sameFolder: true, output: join(path, '..') }), {
      field: 'output'
    })
    ana = await net.join('reinstalled')
    await publish(ana, 'new/Course', { ...COURSE, 'about.txt': 'corrected' })

    assert.equal((await get('Course', { update: true, output: path })).updated?.conflicts.length, 1)
    await get('Course', { update: true, sameFolder: true, output: path })
    assert.deepEqual(await saved(), await saved('new/Course'))
  })

  for (const method of ['get', 'follow'])
    it(`continues by ${method} from a new owner, and keeps the files that she lacks`, async () => {
      const output = net.path('ben/downloads/Course')
      const isFollowed = async () => (await ben.follows()).map(({ state }) => state).join() === 'up-to-date'
      if (method === 'get') await get('Course')
      else await ben.follow({ target: `${ana.peerId}/Course` }).then(() => eventually(isFollowed))
      await ana.kill()
      ana = await net.join('reinstalled')
      await publish(ana, 'Autumn', COURSE)
      await correct('Autumn')

      const request = { target: `${ana.peerId}/Autumn`, output, sameFolder: true }
      const draft = [join(output, 'Week 1/draft.txt')]
      if (method === 'get')
        assert.deepEqual((await ben.get({ ...request, update: true })).updated?.kept, draft)
      else await ben.follow(request).then(() => eventually(isFollowed))
      if (method === 'follow') assert.deepEqual((await ben.follows())[0]?.extra, draft)
      assert.deepEqual(await saved(), { ...COURSE, 'Week 1/exam.txt': 'moved to 5 May' })

      await rm(net.path('Autumn/about.txt'))
      await settle()
      if (method === 'get') await get('Autumn', { update: true, output })
      assert.deepEqual(Object.keys(await saved()).sort(), ['Week 1/draft.txt', 'Week 1/exam.txt'])
    })

  it('leaves a followed subfolder to its follow', async () => {
    const { path } = await get('Course')
    await ben.follow({ target: `${ana.peerId}/Course/Week 1`, output: path, keepDeleted: true })
    await correct()

    await get('Course', { update: true })
    assert.deepEqual(await saved(), { ...COURSE, 'Week 1/exam.txt': 'moved to 5 May' })
  })

  it('keeps its audience when the row Downloads is limited', async () => {
    await publish(ana, 'Lessons', { 'Term/Lab/a.txt': 'a', 'Term/Quiz/b.txt': 'b' })
    await get('Course')
    await get('Lessons/Term/Lab', { parents: true })
    const { id } = (await ben.shares()).find(({ name }) => name === 'Downloads')!

    await ben.api.setAudience(id, [ana.peerId])
    await get('Lessons/Term/Quiz', { parents: true })
    assert.deepEqual(await audiences(), { Course: 'all', Downloads: [ana.peerId] })
    await ben.api.setAudience(id, 'all')
    await settle()
    assert.deepEqual(await audiences(), { Course: 'all', Downloads: 'all' })
    assert.ok((await ana.browse(ben.peerId)).some(({ name }) => name === 'b.txt'))
  })

  it("never shares a directory with Cleo's project or photos, but does with her music", async () => {
    const cleo = await net.join('cleo')
    const paths: string[] = []
    for (const [node, name, part] of [
      [ana, 'ana', 'src'],
      [cleo, 'cleo', 'docs']
    ] as const) {
      const files = [
        'robot/src/main.c',
        'robot/docs/plan.md',
        `Owls/${name}/01.mp3`,
        '2025/Concert/memo.m4a',
        '2025/Summer/1.jpg',
        '2025/Summer/2.jpg'
      ]
      await publish(node, `${name}/Uni`, Object.fromEntries(files.map(path => [path, name + path])))
      for (const path of [`robot/${part}`, `Owls/${name}`, '2025'])
        paths.push((await ben.get({ target: `${node.peerId}/Uni/${path}`, parents: true })).path)
    }

    const expected = ['robot/src', 'Owls/ana', '2025', 'robot (cleo)/docs', 'Owls/cleo', '2025 (cleo)']
    assert.deepEqual(
      paths,
      expected.map(path => net.path(`ben/downloads/${path}`))
    )
  })
})

describe('A folder in which a program is writing', () => {
  it('keeps that file in an update, and every download says that files wait', async () => {
    await using net = await LocalNodes.inMemory()
    const [ana, ben] = [await net.join('ana'), await net.join('ben')]
    const get = (path: string, options?: Partial<GetRequest>) =>
      ben.get({ target: `${ana.peerId}/${path}`, ...options })
    for (const [path, text] of Object.entries(COURSE)) await net.write(`Course/${path}`, text)
    await ana.share(net.path('Course'))
    await get('Course')

    using _writer = setInterval(() => {
      for (const name of ['about.txt', 'new.csv']) appendFileSync(net.path(`Course/${name}`), '+')
    }, 20)
    await eventually(async () => (await ana.shares())[0]?.waiting?.length === 2)

    const { updated, waitingFiles, path } = await get('Course', { update: true })
    assert.deepEqual([waitingFiles, updated?.unavailable], [2, [join(path, 'about.txt')]])
    assert.deepEqual(await net.read('ben/downloads/Course'), COURSE)
    assert.equal((await get('Course/Week 1')).waitingFiles, undefined)
    const update = await ben.cli('get', '--update', `${ana.peerId}/Course`)
    assert.match(update.err, /files that the owner cannot offer now: 2/)
    const { code, err } = await ben.cli('get', '--quiet', `${ana.peerId}/Course`, '-o', net.path('second'))
    assert.deepEqual([code, /cannot offer them now: 2/.test(err)], [0, true])
  })
})
