/**
 * Deleting downloads, their folders or their part files is no disk fault.
 */
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { mkdir, readdir, readFile, rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import type { Download, GetRequest } from '../../src/node/api/api.ts'
import { systemClock } from '../../src/node/timing/system-clock.ts'
import { sleep } from '../../src/node/timing/timers.ts'
import { eventually } from '../../src/testnet/index.ts'
import { perTest } from '../support/per-test.ts'
import { type LocalNode, LocalNodes, WITHIN } from './local-nodes.ts'

const never = { signal: new AbortController().signal }
const MIB = 1024 * 1024

describe('Tidying up', function () {
  this.timeout(120_000)
  const test = perTest()
  let net: LocalNodes
  let ana: LocalNode
  let ben: LocalNode

  const settle = () => sleep(systemClock, 25_000)
  const requestFor = (path: string, more: Partial<GetRequest> = {}) => ({
    target: `${ana.peerId}/${path}`,
    ...more
  })
  const get = (path: string, more: Partial<GetRequest> = {}) => ben.get(requestFor(path, more))
  const remove = (path: string) => rm(net.path(path), { recursive: true })

  async function assertNoWarning(): Promise<void> {
    const checks = await ben.api.doctor(never)
    assert.deepEqual(ben.api.status().warnings, [])
    assert.deepEqual(
      ben.api.shares().flatMap(({ errors, warning }) => [...errors, ...(warning ? [warning] : [])]),
      []
    )
    assert.deepEqual(
      checks.filter(({ ok, detail }) => !ok && detail.includes(net.path('ben'))),
      []
    )
  }

  async function restart(): Promise<void> {
    await ben.kill()
    ben = await net.join('ben')
    await settle()
  }

  beforeEach(async () => {
    net = test.use(await LocalNodes.inVirtualTime())
    ana = await net.join('ana', { rates: { upload: 4 * MIB } })
    ben = await net.join('ben')
    for (const path of ['manual.txt', 'Course/exam.txt', 'Course/marks.txt', 'Old/Labs/1.txt'])
      await net.write(`Uni/${path}`)
    await ana.share(net.path('Uni'))
    await settle()
  })

  const tidyings: Record<string, { output?: string; tidy(): Promise<unknown> }> = {
    'their folder': { output: 'ben/scratch/today', tidy: () => remove('ben/scratch') },
    'the downloads folder': { tidy: () => remove('ben/downloads') },
    'the downloads folder, which is then recreated': {
      tidy: () => remove('ben/downloads').then(() => mkdir(net.path('ben/downloads')))
    },
    'a folder, of which an empty directory is recreated': {
      tidy: () =>
        remove('ben/downloads').then(() => mkdir(net.path('ben/downloads/Course'), { recursive: true }))
    }
  }

  for (const [what, { output, tidy }] of Object.entries(tidyings))
    it(`causes no warning if downloads are deleted with ${what}`, async () => {
      const into = output === undefined ? {} : { output: `${net.path(output)}/` }
      const getAll = async (): Promise<void> => {
        await get('Uni/manual.txt', into)
        await get('Uni/Course', into)
        await get('Uni/Old/Labs', { ...into, parents: true })
        await settle()
      }
      const states = () => ben.api.shares().map(({ state }) => state)

      await getAll()
      await tidy()
      await settle()
      await assertNoWarning()
      await restart()
      await assertNoWarning()

      await ben.api.clearDownloads()
      assert.deepEqual(ben.api.downloads(), [])
      assert.ok(ben.api.shares().every(({ name, state }) => name === 'Downloads' && state === 'ready'))

      await getAll()
      assert.deepEqual(states(), ['ready', 'ready', 'ready'])
    })

  it('reshares a download again when its folder returns', async () => {
    await get('Uni/Course', { output: `${net.path('ben/disk')}/` })
    await rename(net.path('ben/disk'), net.path('away'))
    await settle()
    assert.partialDeepStrictEqual(ben.api.shares(), [{ state: 'paused', errors: [] }])

    await rename(net.path('away'), net.path('ben/disk'))
    await settle()
    assert.partialDeepStrictEqual(ben.api.shares(), [{ state: 'ready', files: 2 }])
  })

  it('drops only the reshares of missing downloads, even if they were cleared earlier', async () => {
    await get('Uni/Course')
    await get('Uni/manual.txt', { output: `${net.path('ben/scratch')}/` })
    await ben.api.clearDownloads()
    await remove('ben/scratch')

    await ben.api.clearDownloads()
    assert.deepEqual(
      ben.api.shares().map(({ name }) => name),
      ['Course']
    )
  })

  it('loses no origin and no rule of a cleared download whose folder returns', async () => {
    const { path } = await get('Uni/Course', { output: `${net.path('ben/disk')}/` })
    await ben.api.unshare(join(path, 'marks.txt'))
    await rename(net.path('ben/disk'), net.path('away'))
    await settle()
    await ben.api.clearDownloads()
    await restart()
    assert.deepEqual(ben.api.shares(), [])

    await rename(net.path('away'), net.path('ben/disk'))
    await net.write('Uni/Course/exam.txt', 'moved to May')
    await settle()
    const { updated } = await ben.get({ target: path, update: true })
    await settle()

    assert.partialDeepStrictEqual(updated, { replaced: [join(path, 'exam.txt')] })
    const offered = (await ana.browse(ben.peerId)).filter(({ mime }) => mime !== 'inode/directory')
    assert.deepEqual(
      offered.map(each => each.path),
      ['Course/exam.txt']
    )
  })

  const transfers = {
    'a file': { path: 'Uni/Films/a.mp4', folder: 'ben/downloads', sizeMib: 12 },
    'a folder': { path: 'Uni/Films', folder: 'ben/downloads/Films', sizeMib: 12 },
    'an update': { path: 'Uni/Films', folder: 'ben/downloads/Films', sizeMib: 12, update: true },
    'a large file, before its end': { path: 'Uni/Films/a.mp4', folder: 'ben/downloads', sizeMib: 48 }
  }

  for (const [what, { path, folder, sizeMib, ...more }] of Object.entries(transfers))
    it(`reports a deleted part file, and fetches it again without a pause: ${what}`, async () => {
      if ('update' in more) {
        await net.write('Uni/Films/a.mp4', 'the first version')
        await settle()
        await get(path)
      }
      const content = randomBytes(sizeMib * MIB)
      await net.write('Uni/Films/a.mp4', content)
      await settle()

      const seen: Download[] = []
      const getting = (async () => {
        for await (const event of ben.api.get(requestFor(path, more), never)) seen.push(event)
      })()
      await eventually(() => seen.some(({ bytesDone }) => bytesDone > 2 * MIB), WITHIN)
      for (const name of await readdir(net.path(folder)))
        if (name.endsWith('.part')) await remove(`${folder}/${name}`)
      await getting

      const report = seen.find(({ reason }) => reason === 'part-deleted')
      assert.match(report?.error ?? '', /unfinished file .*a\.mp4\.\w+\.part was deleted/)
      assert.ok(sizeMib < 48 || seen.slice(0, seen.indexOf(report!)).every(each => each.bytesDone < 44 * MIB))
      assert.ok(seen.every(({ state }) => state !== 'paused'))
      assert.partialDeepStrictEqual(seen.at(-1), { state: 'done', error: null })
      assert.ok(content.equals(await readFile(net.path(`${folder}/a.mp4`))))
    })

  it('pauses a download whose part file is deleted again and again', async () => {
    await net.write('Uni/a.mp4', randomBytes(8 * MIB))
    await settle()
    const getting = Promise.allSettled([get('Uni/a.mp4')])

    await eventually(async () => {
      await rm(net.path('ben/downloads'), { recursive: true, force: true })
      assert.partialDeepStrictEqual(ben.api.downloads(), [{ state: 'paused', reason: 'part-deleted' }])
    }, WITHIN)
    await ben.kill()
    await getting
  })
})
