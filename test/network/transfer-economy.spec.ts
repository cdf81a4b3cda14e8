import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { open, readdir, readFile, stat, utimes } from 'node:fs/promises'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import type { NodeOptions } from '../../src/daemon.ts'
import { eventually } from '../../src/testnet/index.ts'
import { LocalNodes } from './local-nodes.ts'
import { getSent, send } from './send-nodes.ts'

const MIB = 2 ** 20
const DATE = new Date('2020-02-02')

describe('A download from a single source', () => {
  let nodes: LocalNodes
  beforeEach(async () => {
    nodes = await LocalNodes.inVirtualTime()
  })
  afterEach(() => nodes[Symbol.asyncDispose]())

  async function share(files: Record<string, Buffer>, uploadRate = 4e6, receiver: Partial<NodeOptions> = {}) {
    const ana = await nodes.start('ana', [], { uploadRate })
    const ben = await nodes.start('ben', [ana], receiver)
    for (const [name, bytes] of Object.entries(files))
      await utimes(await nodes.write(`Course/${name}`, bytes), DATE, DATE)
    const folder = nodes.path('Course')
    await ana.node.share(folder)
    await eventually(() => ana.node.link(folder))
    await sleep(2_000)

    const sentBytes = () => ana.node.uploads().reduce((sum, { bytes }) => sum + bytes, 0)
    const verify = async ({ path }: { path: string }) => {
      for (const [name, bytes] of Object.entries(files)) {
        assert.ok(bytes.equals(await readFile(join(path, name))), name)
        assert.partialDeepStrictEqual(
          { ...(await stat(join(path, name))) },
          { nlink: 1, mtimeMs: DATE.getTime() }
        )
      }
    }
    return { ana, ben, folder, saved: join(nodes.folder, 'ben', 'downloads', 'Course'), sentBytes, verify }
  }

  for (const by of ['path', 'code'])
    it(`fetches equal files once, and copies them without the rate limit, by ${by}`, async () => {
      const lab = Object.entries({
        'data.bin': randomBytes(3 * MIB),
        'lib.js': randomBytes(300_000),
        empty: Buffer.alloc(0)
      })
      const labs = [1, 2, 3, 4, 5, 10].flatMap(n => lab.map(([name, bytes]) => [`Lab ${n}/${name}`, bytes]))
      const { ana, ben, folder, sentBytes, verify } = await share(Object.fromEntries(labs), 4e6, {
        downloadRate: MIB
      })
      const target = by === 'code' ? (await send(ana, [folder])).code : 'ana/Course'

      const start = performance.now()
      await verify(await getSent(ben, target))
      assert.equal(sentBytes(), 3 * MIB + 300_000)
      assert.ok(performance.now() - start < 8_000)
    })

  const image = () => Buffer.concat([Buffer.alloc(5 * MIB), randomBytes(3 * MIB), Buffer.alloc(12.5 * MIB)])

  it('skips blocks of zeros, and still streams and reshares them', async () => {
    const files = { 'disk.img': image(), 'blank.img': Buffer.alloc(4 * MIB) }
    const { ana, ben, saved, sentBytes, verify } = await share(files)
    await verify(await getSent(ben, 'ana/Course'))
    assert.equal(sentBytes(), 4 * MIB)
    if (process.platform === 'linux') assert.ok((await stat(join(saved, 'disk.img'))).blocks * 512 < 4 * MIB)

    await ana.stop()
    const cleo = await nodes.start('cleo', [ben])
    await sleep(5_000)
    assert.ok(files['disk.img'].equals(await buffer(cleo.node.cat('ben/Course/disk.img'))))
    await verify(await getSent(cleo, 'ben/Course'))
  })

  it('restores the zeros of a part file that was damaged during a pause', async () => {
    const { ben, saved, verify } = await share({ 'disk.img': image() }, 500_000)
    const first = Promise.allSettled([getSent(ben, 'ana/Course')])
    await sleep(3_000)
    const { id } = await ben.node.pause(ben.node.downloads()[0]!.id)

    const part = await open(join(saved, (await readdir(saved))[0]!), 'r+')
    for (const mib of [1, 20.25, 30]) await part.write('damage', mib * MIB)
    await part.close()
    await ben.node.resume(id)
    await verify(await getSent(ben, 'ana/Course'))
    await first
  })

  for (const size of [400_000, 3_500_000])
    it(`saves files of ${size} bytes in natural order`, async () => {
      const names = Array.from({ length: 12 }, (_, i) => `Episode ${i + 1}.mkv`)
      const { ben, saved } = await share(
        Object.fromEntries(names.map(name => [name, randomBytes(size)])),
        size / 2
      )
      const arrived = new Set<string>()
      using _ = setInterval(() => {
        for (const name of names) if (existsSync(join(saved, name))) arrived.add(name)
      }, 100)

      await getSent(ben, 'ana/Course')
      await sleep(100)
      assert.deepEqual([...arrived], names)
    })

  for (const gapMs of [200, 1_000, 3_000])
    it(`starts a track promptly after others were skipped ${gapMs} ms apart`, async () => {
      const tracks = [1, 2, 3, 4, 5].map(n => `${n}.wav`)
      const { ben } = await share(
        Object.fromEntries(tracks.map(name => [name, randomBytes(4 * MIB)])),
        250_000
      )
      for (const [i, name] of tracks.slice(0, 4).entries()) {
        const signal = AbortSignal.timeout(gapMs + (i === 0 ? 4_500 : 0))
        await assert.rejects(buffer(ben.node.cat(`ana/Course/${name}`, { signal })))
      }

      const start = performance.now()
      await buffer(ben.node.cat('ana/Course/5.wav', { end: 1 }))
      assert.ok(performance.now() - start < 5_500, `${performance.now() - start} ms; a block takes 4,200`)
    })
})
