/**
 * Resolving the conflicts of a download that is not followed.
 */
import assert from 'node:assert/strict'
import { readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Download } from '../../src/node/api/api.ts'
import { systemClock } from '../../src/node/timing/system-clock.ts'
import { sleep } from '../../src/node/timing/timers.ts'
import { perTest } from '../support/per-test.ts'
import { type LocalNode, LocalNodes } from './local-nodes.ts'

const never = { signal: new AbortController().signal }

describe('A conflict in a download', function () {
  this.timeout(120_000)
  const test = perTest()
  let net: LocalNodes
  let ana: LocalNode
  let ben: LocalNode
  let saved: Download

  const settle = () => sleep(systemClock, 25_000)
  const update = () => ben.get({ target: `${ana.peerId}/Course`, update: true })
  const resolve = (path: string, keep: 'mine' | 'theirs') => ben.api.resolveConflict(saved.id, { path, keep })

  /** Returns the contents of the files in the saved folder, or in its trash. */
  async function contents(folder = ''): Promise<string[]> {
    const entries = await readdir(join(saved.path, folder), { recursive: folder !== '', withFileTypes: true })
    const files = entries.filter(each => each.isFile() && each.name.endsWith('.txt'))
    const read = files.map(async each => `${each.name}: ${await readFile(join(each.parentPath, each.name))}`)
    return (await Promise.all(read)).sort()
  }

  async function assertSettled(expected: string[]): Promise<void> {
    await settle()
    assert.deepEqual(await contents(), expected)
    assert.deepEqual(
      ben.api.downloads().flatMap(({ updated }) => updated?.conflicts ?? []),
      []
    )
    assert.deepEqual(
      ben.api.downloads().flatMap(({ renamed }) => renamed ?? []),
      []
    )
    const [row] = (await ben.api.news(never)).rows
    assert.deepEqual([row?.have, row?.update], ['all', undefined])

    assert.deepEqual((await update()).updated?.conflicts, [])
    assert.deepEqual(await contents(), expected)
  }

  beforeEach(async () => {
    net = test.use(await LocalNodes.inVirtualTime())
    ana = await net.join('ana')
    ben = await net.join('ben')
    for (const name of ['a.txt', 'gone.txt']) await net.write(`Course/${name}`)
    await ana.share(net.path('Course'))
    await settle()

    const { path } = await ben.get({ target: `${ana.peerId}/Course` })
    for (const name of ['a.txt', 'gone.txt']) await writeFile(join(path, name), 'mine')
    await writeFile(net.path('Course/a.txt'), 'theirs')
    await rm(net.path('Course/gone.txt'))
    await settle()
    saved = await update()
    assert.equal(saved.updated?.conflicts.length, 2)
  })

  it("keeps the user's versions, also after a restart", async () => {
    await Promise.all([resolve('a.txt', 'mine'), resolve(join(saved.path, 'gone.txt'), 'mine')])
    assert.deepEqual(await contents('.p2pnode-trash'), ['a (2).txt: theirs'])
    await ben.kill()
    ben = await net.join('ben')

    await assertSettled(['a.txt: mine', 'gone.txt: mine'])
  })

  it("takes the author's versions, and reshares them", async () => {
    await resolve('a (2).txt', 'theirs')
    await resolve('gone.txt', 'theirs')
    assert.deepEqual(await contents('.p2pnode-trash'), ['a.txt: mine', 'gone.txt: mine'])
    await settle()
    assert.partialDeepStrictEqual(ben.api.shares(), [{ files: 1, errors: [] }])

    await assertSettled(['a.txt: theirs'])
  })

  it('is also resolved for a single file', async () => {
    const request = { target: `${ana.peerId}/Course/a.txt`, output: net.path('single/a.txt') }
    await writeFile((await ben.get(request)).path, 'mine')
    await writeFile(net.path('Course/a.txt'), 'newer')
    await settle()
    saved = await ben.get({ ...request, update: true })

    assert.deepEqual((await resolve(request.output, 'theirs')).updated?.conflicts, [])
    assert.deepEqual((await readdir(net.path('single'))).sort(), ['.p2pnode-trash', 'a.txt'])
    assert.equal(await readFile(request.output, 'utf8'), 'newer')
    assert.equal(ben.api.downloads().find(({ id }) => id === saved.id)?.path, request.output)
  })

  it('discards nothing if the chosen version is gone, or the file has no conflict', async () => {
    await rm(join(saved.path, 'a (2).txt'))
    await assert.rejects(resolve('a.txt', 'theirs'), { code: 'conflict', reason: 'path-missing' })
    await assert.rejects(resolve(net.path('Course/a.txt'), 'theirs'), { code: 'not-found' })

    await resolve('gone.txt', 'mine')
    await assert.rejects(resolve('gone.txt', 'theirs'), { code: 'not-found' })
    assert.deepEqual(await contents(), ['a.txt: mine', 'gone.txt: mine'])
  })
})
