import assert from 'node:assert/strict'
import { mkdir, rename, rm } from 'node:fs/promises'
import { SqliteHashCache } from '../../src/adapters/sqlite/index.ts'
import { MISSING_GRACE_MS } from '../../src/node/share/scan/share-root.ts'
import type { SharePorts } from '../../src/node/share/share-ports.ts'
import { completeClock } from '../../src/node/timing/system-clock.ts'
import { eventually } from '../../src/testnet/eventually.ts'
import type { Entry } from '../../src/wire/entry.ts'
import { BLOCK_BYTES } from '../../src/wire/limits.ts'
import { temporaryFolder } from './files/temporary.ts'
import { cidOf, only, ShareFixture } from './share-fixture.ts'

describe('Shares after a restart', () => {
  it('hash nothing', async () => {
    const before = await ShareFixture.start()
    await before.folder.write('s/a', 'x')
    await before.folder.write('s/big', Buffer.alloc(3 * BLOCK_BYTES))
    const { id } = await before.shares.share(before.folder.join('s'))
    await before.scan()
    await before.stop()
    await using net = await ShareFixture.start({ folder: before.folder })
    assert.equal(only(net).id, id)
    await net.scan()
    assert.deepEqual(net.paths, ['s/a', 's/big'])
    assert.equal(net.pool.bytesHashed, 0)
  })

  it('have the cache forget what was deleted before, and nothing else', async () => {
    await using folder = await temporaryFolder()
    await folder.write('s/kept')
    await folder.write('s/deleted')
    const first = await ShareFixture.start({ folder })
    await first.shares.share(folder.join('s'))
    await first.scan()
    await first.stop()
    await rm(folder.join('s/deleted'))
    const net = await ShareFixture.start({ folder })
    const cache = new SqliteHashCache(folder.join('data/hashes.db'))
    const known = (): string[] => cache.sharedAfter('').map(({ absolute }) => absolute)
    await eventually(() => known().length === 1)
    assert.deepEqual(known(), [folder.join('s/kept')])
    cache.close()
    await net.stop()
  })

  it('know that an empty folder stands where their drive was', async () => {
    await using folder = await temporaryFolder()
    await folder.write('s/a', 'x')
    const first = await ShareFixture.start({ folder })
    await first.shares.share(folder.join('s'))
    await first.scan()
    await first.stop()
    await rename(folder.join('s'), folder.join('away'))
    await mkdir(folder.join('s'))
    const entry = { cid: cidOf('x'), path: 's/a', name: 'a', size: 1, mime: '', modified: 0 }
    const gone: boolean[] = []
    const sink = {
      changed: () => {},
      reconcile: (isGone: (known: typeof entry) => boolean) => void gone.push(isGone(entry))
    }
    const net = await ShareFixture.start({ folder, ports: { sink } })
    await net.scan()
    assert.deepEqual([only(net).state, gone.at(-1)], ['paused', false])
    await net.stop()
  })

  it('tell which entries are no more, though others come, go and change meanwhile', async () => {
    await using folder = await temporaryFolder()
    await folder.write('s/a', 'x')
    await folder.write('away/b', 'x')
    const first = await ShareFixture.start({ folder })
    await first.shares.share(folder.join('s'))
    await first.shares.share(folder.join('away'))
    await first.scan()
    await first.stop()
    await rename(folder.join('away'), folder.join('elsewhere'))
    const entryAt = (path: string) => ({ cid: cidOf('x'), path, name: '', size: 1, mime: '', modified: 0 })
    let isGone = (_entry: Entry): boolean => false
    const sink: SharePorts['sink'] = {
      changed: () => {},
      reconcile: asked => {
        isGone = asked
      }
    }
    const net = await ShareFixture.start({ folder, ports: { sink } })
    await net.scan()
    assert.deepEqual(['s/a', 's/old', 'away/b'].map(entryAt).map(isGone), [false, true, false])
    await folder.write('t/c', 'x')
    await net.shares.share(folder.join('t'))
    await net.scan()
    net.shares.pauseHashing()
    await folder.write('s/new', 'y')
    await net.until(() => net.shares.list().some(({ pending }) => pending > 0))
    assert.deepEqual(['s/a', 's/old', 't/c'].map(entryAt).map(isGone), [false, true, false])
    isGone = () => false
    await net.shares.unshare(folder.join('away'))
    assert.equal(isGone(entryAt('away/b')), true)
    await net.stop()
  })

  it('go on counting the hour of a missing one, and begin anew when it was back meanwhile', async () => {
    const gone: boolean[] = []
    const entry = { cid: cidOf('x'), path: 's/a', name: 'a', size: 1, mime: '', modified: 0 }
    const sink = {
      changed: () => {},
      reconcile: (isGone: (known: typeof entry) => boolean) => void gone.push(isGone(entry))
    }
    await using folder = await temporaryFolder()
    await folder.write('s/a', 'x')
    const run = async (atMs: number, share = false): Promise<boolean | undefined> => {
      const clock = completeClock({ now: () => Date.now() + atMs })
      const net = await ShareFixture.start({ folder, ports: { sink, clock } })
      try {
        if (share) await net.shares.share(folder.join('s'))
        await net.scan()
        return gone.at(-1)
      } finally {
        await net.stop()
      }
    }
    const minute = MISSING_GRACE_MS / 60
    await run(0, true)
    await rename(folder.join('s'), folder.join('away'))
    assert.equal(await run(0), false)
    assert.equal(await run(40 * minute), false)
    await rename(folder.join('away'), folder.join('s'))
    assert.equal(await run(45 * minute), false)
    await rename(folder.join('s'), folder.join('away'))
    assert.equal(await run(50 * minute), false)
    assert.equal(await run(100 * minute), false)
    assert.equal(await run(111 * minute), true)
  })
})
