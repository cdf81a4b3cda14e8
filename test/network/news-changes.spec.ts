/**
 * Home names the files that have changed in a saved or followed folder.
 */
import assert from 'node:assert/strict'
import { mkdir, rm, utimes, writeFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import type { FolderChanges } from '../../src/node/api/listing-shapes.ts'
import { systemClock } from '../../src/node/timing/system-clock.ts'
import { sleep } from '../../src/node/timing/timers.ts'
import { eventually } from '../../src/testnet/index.ts'
import { perTest } from '../support/per-test.ts'
import { type LocalNode, LocalNodes, WITHIN } from './local-nodes.ts'

const never = { signal: new AbortController().signal }
const [FIRST, SECOND, THIRD] = [Date.UTC(2020, 0, 1), Date.UTC(2020, 1, 1), Date.UTC(2020, 2, 1)]
const CHANGED = [{ path: 'exam.txt' }, { path: 'week 2/chord.txt' }, { path: 'old.txt', isGone: true }]

describe('The changes that Home names', function () {
  this.timeout(120_000)
  const test = perTest()
  let net: LocalNodes
  let ana: LocalNode
  let ben: LocalNode

  const settle = () => sleep(systemClock, 25_000)
  const target = (): string => `${ana.peerId}/Course`

  async function write(name: string, modified: number): Promise<void> {
    const path = net.path(`Course/${name}`)
    await mkdir(dirname(path), { recursive: true })
    await writeFile(path, `${name} ${modified}`)
    await utimes(path, modified / 1_000, modified / 1_000)
  }

  async function change(): Promise<void> {
    await write('exam.txt', THIRD)
    await write('week 2/chord.txt', SECOND)
    await rm(net.path('Course/old.txt'))
    await settle()
  }

  async function changesAt(node: LocalNode, publicOnly = false): Promise<FolderChanges | undefined> {
    const { rows } = await node.api.news({ ...never, publicOnly })
    assert.equal(rows.length, 1)
    return rows[0]?.changes
  }

  const expectChanges = (expected: Partial<FolderChanges>): Promise<void> =>
    eventually(async () => assert.partialDeepStrictEqual(await changesAt(ben), expected), WITHIN)

  beforeEach(async () => {
    net = test.use(await LocalNodes.inVirtualTime())
    ana = await net.join('ana')
    ben = await net.join('ben')
    for (const name of ['exam.txt', 'old.txt', 'same.txt']) await write(name, FIRST)
    await ana.share(net.path('Course'))
    await settle()
  })

  it('are those of an available update, and then those that it has brought, but not for accounts', async () => {
    await ben.get({ target: target() })
    assert.equal(await changesAt(ben), undefined)

    await change()
    await expectChanges({ files: 3, named: CHANGED, at: THIRD })
    assert.equal(await changesAt(ben, true), undefined)

    const before = systemClock.now()
    await ben.get({ target: target(), update: true })
    await ben.get({ target: target(), update: true })
    await expectChanges({ files: 3, named: CHANGED })
    assert.ok(((await changesAt(ben))?.at ?? 0) >= before)
    assert.equal(await changesAt(ben, true), undefined)
  })

  it('have no date if a file was only removed', async () => {
    await ben.get({ target: target() })
    await rm(net.path('Course/old.txt'))
    await settle()

    assert.deepEqual(await changesAt(ben), { files: 1, named: [{ path: 'old.txt', isGone: true }] })
  })

  it('are counted beyond the first ten, also in a folder that Home does not list by itself @long', async () => {
    await ben.get({ target: target() })
    for (let i = 0; i < 210; i++) await write(`${i}.txt`, SECOND)
    await settle()

    await expectChanges({ files: 210 })
    assert.equal((await changesAt(ben))?.named.length, 10)
  })

  it('count each file of a followed folder once, and survive a restart', async () => {
    await ben.api.follows.add({ target: target() })
    await settle()
    assert.equal(await changesAt(ben), undefined)

    await write('exam.txt', SECOND)
    await settle()
    await change()
    await ben.kill()
    ben = await net.join('ben')
    await settle()

    await expectChanges({ files: 3 })
    assert.deepEqual(new Set((await changesAt(ben))?.named), new Set(CHANGED))
  })

  it("come from a classmate's copy while the owner is offline", async () => {
    const cleo = await net.join('cleo')
    await ben.get({ target: target() })
    await change()
    await cleo.get({ target: target() })
    await settle()
    await ana.kill()
    await settle()

    await expectChanges({ files: 3, named: CHANGED })
  })
})
