import assert from 'node:assert/strict'
import { appendFile, rename, unlink } from 'node:fs/promises'
import { HashPool, Scanner } from '../../src/adapters/files/index.ts'
import { NodeError } from '../../src/node/api/errors.ts'
import type { FileHasher, FileMetadata } from '../../src/node/files/share/share-ports.ts'
import { BLOCK_BYTES } from '../../src/wire/limits.ts'
import { zeroManifest } from '../unit/content/files.ts'
import { cidOf, onlyShare, ShareFixture } from './share-fixture.ts'

const unpaused = { pause: () => {}, resume: () => {} }

describe('Hashing of shared files', () => {
  it('rehashes at most two blocks of a renamed file, and nothing in a renamed folder', async () => {
    await using net = await ShareFixture.start()
    await net.folder.write('s/a', Buffer.alloc(8 * BLOCK_BYTES, 1))
    await net.folder.write('s/one/big', Buffer.alloc(BLOCK_BYTES + 1))
    await net.shares.share(net.folder.join('s'))
    await net.scan()
    const hashed = net.pool.bytesHashed
    await rename(net.folder.join('s/a'), net.folder.join('s/b'))
    await rename(net.folder.join('s/one'), net.folder.join('s/two'))
    await net.until(() => net.paths.join() === 's/b,s/two/big')
    assert.ok(net.pool.bytesHashed <= hashed + 2 * BLOCK_BYTES)
    const served = await net.served.find(zeroManifest(BLOCK_BYTES + 1).root, 'ann')
    assert.equal((await served!.innerNodes()).length, 1)
  })

  it('waits for a file that is being written, and announces only the complete file', async () => {
    let writes = 4
    class AppendingScanner extends Scanner {
      /** Appends a byte each time the file's metadata is read, until the writes are used up. */
      override async metadata(absolute: string): Promise<FileMetadata | undefined> {
        if (writes-- > 0) await appendFile(absolute, 'x')
        return await super.metadata(absolute)
      }
    }
    await using net = await ShareFixture.start({ ports: { scanner: new AppendingScanner(async () => []) } })
    await net.folder.write('s/slow', 'x')
    await net.shares.share(net.folder.join('s'))
    await net.scan()
    assert.equal(net.announced.get('s/slow')?.cid, cidOf('xxxxx'))
    assert.deepEqual([net.withdrawn, net.pool.bytesHashed], [[], 5])
  })

  it('retries a file that changes while it is hashed, and drops a file that vanishes', async () => {
    const changes: Array<(path: string) => Promise<void>> = [
      path => appendFile(path, '!'),
      path => unlink(path)
    ]
    for (const change of changes) {
      let calls = 0
      const hasher: FileHasher = {
        ...unpaused,
        hash: async (file, options) => {
          if (calls++ === 0) await change(file.absolute)
          return await net.pool.hash(file, options)
        }
      }
      await using net = await ShareFixture.start({ ports: { hasher } })
      await net.folder.write('s/a', 'x')
      await net.shares.share(net.folder.join('s'))
      await net.scan()
      assert.equal(net.announced.get('s/a')?.cid, calls > 1 ? cidOf('x!') : undefined)
      assert.deepEqual([onlyShare(net).pending, onlyShare(net).state], [0, 'ready'])
    }
  })

  it('reports why a file could not be hashed, and retries it at the next scan', async () => {
    let broken = true
    const hasher: FileHasher = {
      ...unpaused,
      hash: async (file, options) => {
        if (broken) throw new NodeError({ code: 'disk', message: 'the disk reported an I/O error' })
        return await net.pool.hash(file, options)
      }
    }
    await using net = await ShareFixture.start({ ports: { hasher } })
    await net.folder.write('s/a', 'x')
    await net.shares.share(net.folder.join('s'))
    await net.scan()
    assert.deepEqual(onlyShare(net).errors, [{ path: 'a', message: 'the disk reported an I/O error' }])
    assert.deepEqual([onlyShare(net).files, onlyShare(net).hashed, onlyShare(net).pending], [1, 0, 0])
    broken = false
    await net.scan()
    assert.deepEqual([net.paths, onlyShare(net).errors], [['s/a'], []])
  })

  it('rehashes a file that changed before the hasher returned its result', async () => {
    const gate = Promise.withResolvers<void>()
    const begun = Promise.withResolvers<void>()
    const pool = new HashPool({ threads: 1 })
    let isFirst = true
    const hasher: FileHasher = {
      pause: () => pool.pause(),
      resume: () => pool.resume(),
      async hash(file, options) {
        const digests = await pool.hash(file, options)
        if (isFirst) begun.resolve()
        if (isFirst) await gate.promise
        isFirst = false
        return digests
      }
    }
    await using net = await ShareFixture.start({ ports: { hasher } })
    await net.folder.write('s/a', 'old')
    await net.shares.share(net.folder.join('s'))
    await begun.promise
    await net.folder.write('s/a', 'newer')
    // While hashing is paused, a scan ends as soon as it has seen the change.
    net.shares.pauseHashing()
    await net.scan()
    net.shares.resumeHashing()
    gate.resolve()
    await net.until(() => net.announced.has('s/a'))
    assert.equal(net.announced.get('s/a')?.cid, cidOf('newer'))
    await pool.stop()
  })

  it('hashes a queued file that is renamed to another Unicode normalisation of its name', async () => {
    await using net = await ShareFixture.start()
    const written = await net.folder.write('s/\u0065\u0301', 'x')
    net.shares.pauseHashing()
    await net.shares.share(net.folder.join('s'))
    await net.scan()
    await rename(written, net.folder.join('s/\u00e9'))
    await net.scan()
    net.shares.resumeHashing()
    await net.until(() => onlyShare(net).state === 'ready')
    assert.equal(net.announced.get('s/\u00e9')?.cid, cidOf('x'))
  })

  it('hashes a new file although the clock is set back by an hour meanwhile', async () => {
    await using net = await ShareFixture.start()
    await net.folder.write('s/a', 'x')
    await net.shares.share(net.folder.join('s'))
    await net.until(() => onlyShare(net).pending === 1)
    net.clockAheadMs = -60 * 60_000
    await net.scan()
    assert.deepEqual([onlyShare(net).state, net.paths], ['ready', ['s/a']])
  })

  it('hashes the files if the hash cache fails, and reports the failure once', async () => {
    const errors: unknown[] = []
    const onCacheError = (error: unknown): void => void errors.push(error)
    await using net = await ShareFixture.start({ ports: { onCacheError } })
    net.index.lookup = () => {
      throw new Error('the disk fails')
    }
    for (const name of ['a', 'b', 'c']) await net.folder.write(`s/${name}`, 'x')
    await net.shares.share(net.folder.join('s'))
    await net.scan()
    assert.deepEqual([onlyShare(net).state, net.paths], ['ready', ['s/a', 's/b', 's/c']])
    // The error is reported once, not per file, since a share may have 100,000 files.
    assert.equal(errors.length, 1)
  })
})
