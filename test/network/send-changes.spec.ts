/**
 * A file that changes during a send fails alone.
 */
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { mkdir, readFile, rename, rm, stat, utimes, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { seededRandom } from '../../src/base/random.ts'
import type { RunningNode } from '../../src/daemon.ts'
import type { GetRequest } from '../../src/node/api/api.ts'
import { eventually } from '../../src/testnet/index.ts'
import { awaitDownload } from '../../src/testnet/test-node.ts'
import { perTest } from '../support/per-test.ts'
import { LocalNodes } from './local-nodes.ts'
import { receiverOf, type Sent, send } from './send-nodes.ts'

const MIB = 1024 * 1024
const SIZES = {
  '.DS_Store': 20,
  'a.txt': 300,
  'empty.txt': 0,
  'sub/b.txt': 70_000,
  'sub/1.mov': 2 * MIB,
  '2.mov': 3 * MIB
}
const FIRST_SEED = Number(process.env.P2PNODE_FUZZ_SEED ?? 1)
const RUNS = Number(process.env.P2PNODE_SEND_RUNS ?? 9)

const EDITS: Record<string, (path: string, old: Buffer) => Promise<unknown>> = {
  append: (path, old) => writeFile(path, Buffer.concat([old, Buffer.from('more')])),
  delete: path => rm(path),
  overwrite: (path, old) => writeFile(path, randomBytes(old.length || 1)),
  'overwrite and restore the date': async (path, old) => {
    await writeFile(path, randomBytes(old.length || 1))
    await utimes(path, 1e9, 1e9)
  },
  'same bytes': (path, old) => writeFile(path, old),
  'same bytes in a new file': async (path, old) => {
    await rm(path)
    await writeFile(path, old)
  }
}

describe('A file that changes during a send', () => {
  const test = perTest()
  let net: LocalNodes
  let ana: RunningNode
  let ben: RunningNode
  let originals: Map<string, Buffer>

  const saved = (path: string) => net.path(`ben/downloads/Trip/${path}`)
  const get = ({ code }: Sent, more: Partial<GetRequest> = {}, node = ben) =>
    awaitDownload(
      node.node.get({ target: code, ...more }, { signal: AbortSignal.timeout(50_000) }),
      undefined
    )
  const hashed = (sent: Sent) => eventually(() => Boolean((sent.last() as { size?: number }).size))
  const failureOf = (ending: Promise<unknown>) =>
    ending.then(
      () => undefined,
      (error: Error & { fault: { code: string } }) => error
    )

  async function assertArrived(except: readonly string[]) {
    for (const [path, bytes] of originals)
      if (!except.includes(path) || existsSync(saved(path)))
        assert.ok((await readFile(saved(path))).equals(bytes), path)
    assert.ok((await stat(saved('nothing'))).isDirectory())
  }

  beforeEach(async () => {
    net = test.use(await LocalNodes.inVirtualTime())
    ana = await net.start('ana', [], { rates: { upload: MIB } })
    ben = await net.start('ben', [ana])

    originals = new Map(Object.entries(SIZES).map(([path, size]) => [path, randomBytes(size)]))
    originals.set('copy.mov', originals.get('2.mov') as Buffer)
    for (const [path, bytes] of originals) await utimes(await net.write(`Trip/${path}`, bytes), 1e9, 1e9)
    await mkdir(net.path('Trip/nothing'))
  })

  for (let seed = FIRST_SEED; seed < FIRST_SEED + RUNS; seed++)
    it(`is named on both sides, while every other file arrives (seed ${seed})`, async () => {
      const random = seededRandom(seed)
      const pick = <T>(all: readonly T[]) => all[Math.floor(random.next() * all.length)] as T
      const moment = (['before the download', 'during the download', 'before hashing'] as const)[seed % 3]
      // Before hashing, a file of the same size is sent as it is then.
      const kinds = Object.keys(EDITS).filter(
        kind => moment !== 'before hashing' || !kind.startsWith('overwrite')
      )
      const edits = new Map(Array.from({ length: 3 }, () => [pick([...originals.keys()]), pick(kinds)]))
      const changed = [...edits].flatMap(([path, kind]) => (kind.startsWith('same') ? [] : path)).sort()
      const edit = async () => {
        for (const [path, kind] of edits)
          await EDITS[kind]?.(net.path(`Trip/${path}`), originals.get(path) as Buffer)
      }

      if (moment === 'before hashing') ana.node.pauseHashing()
      const sent = await send(ana, [net.path('Trip')])
      if (moment !== 'before hashing') await hashed(sent)
      if (moment !== 'during the download') await edit()
      ana.node.resumeHashing()

      const endings = Promise.all([failureOf(get(sent)), failureOf(sent.ended)])
      if (moment === 'during the download') await receiverOf(sent, ({ bytes }) => bytes >= MIB).then(edit)

      const names = `${changed.map(path => `Trip/${path}`).join(', ')} changed or`
      const expected = changed.length === 0 ? undefined : ['incomplete', names]
      for (const error of await endings)
        assert.deepEqual(
          error && [error.fault.code, error.message.slice(0, names.length)],
          expected,
          `${moment}: ${[...edits]}: ${error}`
        )
      await assertArrived(changed)
    })

  it('leaves the code of a kept send working', async () => {
    const cleo = await net.start('cleo', [ana])
    const sent = await send(ana, [net.path('Trip')], true)
    await hashed(sent)
    await rm(net.path('Trip/sub/1.mov'))

    for (const node of [ben, cleo])
      await assert.rejects(get(sent, {}, node), /1.mov changed.*the other files have arrived/)
    await assertArrived(['sub/1.mov'])
    await eventually(() =>
      Boolean((sent.last() as { receivers: Array<{ problem?: string }> }).receivers[1]?.problem)
    )
    assert.deepEqual((sent.last() as { changed?: string[] }).changed, ['Trip/sub/1.mov'])
  })

  it('arrives in the same folder when it is sent again', async () => {
    const first = await send(ana, [net.path('Trip')])
    await hashed(first)
    await writeFile(net.path('Trip/a.txt'), 'edited')
    await assert.rejects(get(first), /a.txt changed/)
    assert.partialDeepStrictEqual(ben.node.downloads(), [{ state: 'failed', reason: 'sent-file-changed' }])

    originals.set('a.txt', Buffer.from('edited'))
    assert.equal((await get(await send(ana, [net.path('Trip')]))).path, join(saved('')).slice(0, -1))
    await assertArrived([])
  })

  it('keeps its earlier version during an update, even if it was never hashed', async () => {
    await get(await send(ana, [net.path('Trip')]))
    originals.set('a.txt', Buffer.from('edited'))
    await writeFile(net.path('Trip/a.txt'), 'edited')
    await writeFile(net.path('Trip/sub/1.mov'), randomBytes(2 * MIB))

    ana.node.pauseHashing()
    const sent = await send(ana, [net.path('Trip')])
    await rename(net.path('Trip/sub/1.mov'), net.path('1.mov'))
    ana.node.resumeHashing()

    await assert.rejects(get(sent, { update: true }), /1.mov changed/)
    await assertArrived([])
  })
})
