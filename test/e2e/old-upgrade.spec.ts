/**
 * Tests the first start on a data folder from each release. Each fixture's `offered.json` records the files that the release
 * itself shared.
 */
import assert from 'node:assert/strict'
import { readFileSync, watch } from 'node:fs'
import { cp, mkdtemp, readdir, readFile, realpath, rm, stat, truncate } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { eventually, type ProgramRun, type TestApi } from '../../src/testnet/index.ts'
import { remoteApi } from '../../src/testnet/process-node.ts'
import { BLOCK_BYTES } from '../../src/wire/limits.ts'
import { SmallDisk, smallDiskSkipReason } from '../network/torture-disk.ts'
import { type Offered, offeredBy, startIsolated } from '../support/offered.ts'
import { unpackFixture } from '../support/old-data.ts'
import { requires } from '../support/platform.ts'

const WITHIN = { within: 30_000 }
/** The label, fixture and node names of each release. The first node listed has the most downloads. */
const RELEASES = [
  ['0.1.0', 'data-1', ['bob']],
  ['commit b33fc4f', 'data-2', ['author', 'holder']],
  ['0.2.0', 'data-3', ['follower', 'author', 'founder', 'member']],
  ['0.3.0', 'data-4', ['ben', 'ana']],
  ['0.4.0', 'data-5', ['ben', 'ana']],
  ['0.5.0', 'data-6', ['ben', 'ana']]
] as const
/**
 * The number of changes in the data folder after which each start is killed. Each start continues the upgrade of the previous
 * start.
 */
const KILLED_AFTER = [1, 4, 8, 16, 32]
/** The steps in which free space is added until the node starts, in KiB. */
const FREE_SPACE_STEPS_KIB = [0, 32, 64, 128, 256, 512, 1_024, 2_048]

for (const [release, fixture, names] of RELEASES)
  describe(`A data folder of ${release}`, function () {
    requires(this, 'POSIX paths')
    this.timeout(180_000)
    const expected: Record<string, Offered> = JSON.parse(
      readFileSync(new URL(`../fixtures/${fixture}/offered.json`, import.meta.url), 'utf8')
    )
    const [first] = names
    let resources: AsyncDisposableStack
    let folder: string

    beforeEach(async () => {
      resources = new AsyncDisposableStack()
      folder = await realpath(await mkdtemp(join(tmpdir(), 'p2pnode-old-')))
      resources.defer(() => rm(folder, { recursive: true, force: true, maxRetries: 5 }))
      await unpackFixture(fixture, folder)
    })
    afterEach(() => resources.disposeAsync())

    function start(name: string, data = join(folder, name)): ProgramRun {
      return resources.use(
        startIsolated(data, join(folder, name === 'bob' ? 'downloads' : `${name}-downloads`))
      )
    }

    /** Starts a node and waits until it shares the expected files. Fails if any other file is shared, even briefly. */
    async function startAndVerify(name: string, data = join(folder, name)): Promise<ProgramRun> {
      const run = start(name, data)
      await run.line(({ type }) => type === 'ready', WITHIN.within)
      const seen = new Set<string>()
      await eventually(async () => {
        const offered = await offeredBy(data)
        for (const cid of Object.values(offered.files)) seen.add(cid)
        assert.deepEqual(offered, expected[name])
      }, WITHIN)
      assert.deepEqual(seen, new Set(Object.values(expected[name]?.files ?? {})))
      return run
    }

    async function startApi(name: string): Promise<TestApi> {
      return await remoteApi(await startAndVerify(name), join(folder, name))
    }

    async function assertUndamaged(run: ProgramRun, data: string): Promise<TestApi> {
      const api = await remoteApi(run, data)
      assert.doesNotMatch((await api.status()).warnings.join('\n'), /damaged|--confirm/)
      return api
    }

    it('shares and withholds the same files after the upgrade, with the same cids', async () => {
      for (const name of names) {
        const run = await startAndVerify(name)
        await assertUndamaged(run, join(folder, name))
        await run.end('SIGTERM')
      }
      await assertUndamaged(await startAndVerify(first), join(folder, first))
    })

    it('shares the same files after the upgrade was killed repeatedly', async () => {
      const data = join(folder, first)
      for (let changes of KILLED_AFTER) {
        const { promise: isDue, resolve } = Promise.withResolvers<void>()
        const watcher = watch(data, () => --changes <= 0 && resolve())
        const run = start(first)
        await Promise.race([isDue, run.line(({ type }) => type === 'ready', WITHIN.within)]).finally(() =>
          watcher.close()
        )
        await run.end('SIGKILL')
      }
      await assertUndamaged(await startAndVerify(first), data)
    })

    it('exposes no previously unshared file if the disk is full during the upgrade, and shares all its earlier files once space is freed', async function () {
      const why = await smallDiskSkipReason()
      if (why !== undefined) {
        ;(this.test as Mocha.Test).title += ` [skipped: ${why}]`
        this.skip()
      }
      const disk = resources.use(await SmallDisk.mount(join(folder, 'disk'), 0))
      const [data, ballast] = [join(folder, 'disk/data'), join(folder, 'disk/ballast')]
      await cp(join(folder, first), data, { recursive: true })
      await disk.fill()
      for (const kib of FREE_SPACE_STEPS_KIB) {
        await truncate(ballast, (await stat(ballast)).size - kib * 1_024)
        const run = start(first, data)
        const [ready] = await Promise.allSettled([run.line(({ type }) => type === 'ready', WITHIN.within)])
        if (ready.status === 'fulfilled') {
          const { files } = await eventually(() => offeredBy(data), WITHIN)
          assert.partialDeepStrictEqual(expected[first]?.files, files)
          await run.end('SIGKILL')
          break
        }
        assert.equal((await run.ended).code, 6)
      }
      await rm(ballast)
      await assertUndamaged(await startAndVerify(first, data), data)
    })

    if (fixture === 'data-5')
      it('keeps its music tags, its followed folder and its reshared downloads, and shows no private download to an unknown peer', async () => {
        const ben = await startApi('ben')
        const run = start('stranger')
        await run.line(({ type }) => type === 'ready', WITHIN.within)
        const stranger = await remoteApi(run, join(folder, 'stranger'))
        const { addresses, peerId } = await ben.status()
        await stranger.connect(addresses[0] as string)
        const files = (await stranger.browse(peerId)).filter(({ mime }) => mime !== 'inode/directory')
        assert.deepEqual(Object.fromEntries(files.map(({ path, cid }) => [path, cid])), expected.ben?.files)
        const { path } = await stranger.get({ target: expected.ben?.files['river.bin'] as string })
        assert.ok((await readFile(path)).equals(await readFile(join(folder, 'films/river.bin'))))

        await (await startApi('ana')).connect(addresses[0] as string)
        await cp(join(folder, 'maps/north.txt'), join(folder, 'album/north.txt'))
        await eventually(async () => {
          const { hits } = await ben.search('herons')
          assert.deepEqual(hits.flatMap(({ name }) => name.match(/.*\.mp3/) ?? []).sort(), [
            '01.mp3',
            '02.mp3'
          ])
          assert.equal(await readFile(join(folder, 'ben-downloads/album/north.txt'), 'utf8'), 'the north\n')
        }, WITHIN)
      })

    if (fixture === 'data-6')
      it('finishes its downloads when their provider returns, without refetching verified blocks', async () => {
        const ben = await startApi('ben')
        const ana = await startApi('ana')
        await ana.connect((await ben.status()).addresses[0] as string)
        await eventually(async () => {
          const states = (await ben.downloads()).map(({ state }) => state)
          assert.deepEqual(states, ['done', 'done', 'done', 'done'])
        }, WITHIN)

        const originals = {
          'Herons/Estuary/01.txt': 'music/Herons/Estuary/01.txt',
          'Herons/Estuary/02.txt': 'music/Herons/Estuary/02.txt',
          'Meadow/01.txt': 'music/Larks/Meadow/01.txt',
          'Meadow/02.txt': 'music/Larks/Meadow/02.txt',
          'Tides/concert.bin': 'music/Herons/Tides/concert.bin',
          'Tides/programme.txt': 'music/Herons/Tides/programme.txt',
          'river.bin': 'films/river.bin'
        }
        const downloads = join(folder, 'ben-downloads')
        const saved = (await readdir(downloads, { recursive: true })).filter(path => path.includes('.'))
        assert.deepEqual(saved.sort(), Object.keys(originals))
        for (const [path, original] of Object.entries(originals))
          assert.ok(
            (await readFile(join(downloads, path))).equals(await readFile(join(folder, original))),
            path
          )
        // Each of the two large files lacked four of its six blocks.
        const sent = (await ana.stats()).traffic?.['sent /p2pnode/file/1.0.0'] ?? 0
        assert.equal(Math.floor(sent / BLOCK_BYTES), 8)
      })
  })
