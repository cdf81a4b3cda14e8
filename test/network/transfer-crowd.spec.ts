import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { multiaddr } from '@multiformats/multiaddr'
import type { DownloadsOptions } from '../../src/node/download/download-ports.ts'
import { eventually } from '../../src/testnet/index.ts'
import { perTest } from '../support/per-test.ts'
import { fetched, folderOf, MIB, numbered, servedFolder } from './transfer-folders.ts'
import { BlockGate, content, served, startGetter, startSeed } from './transfer-hosts.ts'

const FILE = content(3 * MIB)
const PHOTOS = numbered(4, 100_000)
const FOLDER = folderOf(PHOTOS)

describe('A downloader in a crowd', () => {
  const test = perTest()

  it('asks other downloaders for sources while the original source delivers nothing', async () => {
    const { root } = FILE.manifest
    const gate = new BlockGate(0)
    const stalled = test.use(await startSeed([gate.guard(served(FILE))]))
    test.use({ [Symbol.asyncDispose]: async () => gate.open() })
    const unknown = test.use(await startSeed([served(FILE)]))
    const addresses = unknown.host.getMultiaddrs().map(String)
    const other = test.use(
      await startSeed([served(FILE, { has: () => false })], {
        knownSources: async () => [{ peer: unknown.peer, addresses }]
      })
    )
    const getter = test.use(
      await startGetter([stalled], {
        introduce: async (_peer, named) => void (await getter.host.dial(named.map(each => multiaddr(each))))
      })
    )
    await getter.host.dial(other.host.getMultiaddrs())
    const fetching = fetched(getter, root)
    await eventually(() => getter.downloads.follow(root, other.peer) !== undefined)
    const done = await fetching
    assert.ok((await readFile(done.path)).equals(FILE.bytes))
    assert.equal(done.sources.find(({ peerId }) => peerId === unknown.peer)?.bytes, FILE.bytes.length)
  })

  for (const [kind, root, file] of [
    ['file', FILE.manifest.root, FILE],
    ['folder', FOLDER.cid, PHOTOS['1.bin']!]
  ] as const)
    describe(`that has finished a ${kind} whose share is still being scanned`, () => {
      async function finish(isFollowed: boolean, options: Partial<DownloadsOptions> = {}) {
        const gate = new BlockGate(0)
        const files = [FILE, ...Object.values(PHOTOS)].map(each => gate.guard(served(each)))
        const seed = test.use(await startSeed([servedFolder(FOLDER), ...files]))
        const scan = Promise.withResolvers<void>()
        const getter = test.use(
          await startGetter([seed], {
            hold: async () => ({ id: 'share' }),
            scanned: () => scan.promise,
            ...options
          })
        )
        const fetching = fetched(getter, root)
        if (isFollowed) await eventually(() => getter.downloads.follow(root, seed.peer) !== undefined)
        gate.open()
        assert.equal((await fetching).state, 'done')
        return { scan, find: (cid: string) => getter.downloads.find(cid, seed.peer) }
      }

      it('serves the other downloaders until the scan ends', async () => {
        const { scan, find } = await finish(true)
        assert.equal((await find(root))?.root, root)
        const block = await (await find(file.manifest.root))?.read(0)
        assert.ok(block && Buffer.from(block).equals(file.bytes.subarray(0, MIB)))
        scan.resolve()
        await nextTurn()
        assert.deepEqual([await find(root), await find(file.manifest.root)], [undefined, undefined])
      })

      it('serves nothing if it was the only downloader', async () => {
        assert.equal(await (await finish(false)).find(root), undefined)
      })

      it('serves nothing if the result cannot be shared', async () => {
        const { find } = await finish(true, { hold: async () => assert.fail('the share was refused') })
        await eventually(async () => (await find(root)) === undefined)
      })
    })
})
