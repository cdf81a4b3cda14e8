import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { appendFile, unlink } from 'node:fs/promises'
import { mock } from 'node:test'
import { HashPool } from '../../../../src/adapters/files/index.ts'
import { ContentError, sha256 } from '../../../../src/content/index.ts'
import { NodeError } from '../../../../src/node/api/errors.ts'
import { systemClock } from '../../../../src/node/timing/system-clock.ts'
import { BLOCK_BYTES } from '../../../../src/wire/limits.ts'
import { requires } from '../../../support/platform.ts'
import { stopPretending } from '../../../support/pretend.ts'
import { currentMetadata, temporaryFolder } from '../temporary.ts'

const signal = new AbortController().signal

describe('HashPool', () => {
  let pool: HashPool
  beforeEach(() => {
    pool = new HashPool({ threads: 2 })
  })
  afterEach(() => pool.stop())

  for (const size of [0, 1, BLOCK_BYTES - 1, BLOCK_BYTES, BLOCK_BYTES + 1, 3 * BLOCK_BYTES]) {
    it(`hashes the blocks of a ${size}-byte file`, async () => {
      await using folder = await temporaryFolder()
      const bytes = Buffer.alloc(size, 'p2pnode')
      const digests = await pool.hash(await currentMetadata(await folder.write('a', bytes)), { signal })
      const expected = Array.from({ length: Math.max(1, Math.ceil(size / BLOCK_BYTES)) }, (_, i) =>
        sha256(bytes.subarray(i * BLOCK_BYTES, (i + 1) * BLOCK_BYTES))
      )
      assert.deepEqual(Buffer.from(digests), Buffer.concat(expected))
      assert.equal(pool.bytesHashed, size)
    })
  }

  it('hashes the ranges of a large file on several threads and reports progress', async () => {
    await using folder = await temporaryFolder()
    const bytes = Buffer.alloc(130 * BLOCK_BYTES)
    for (let i = 0; i < 130; i++) bytes[i * BLOCK_BYTES] = i
    const file = await currentMetadata(await folder.write('a', bytes))
    const progress: number[] = []
    const digests = await pool.hash(file, { signal, onProgress: count => progress.push(count) })
    for (const i of [0, 63, 64, 129]) {
      const block = bytes.subarray(i * BLOCK_BYTES, (i + 1) * BLOCK_BYTES)
      assert.deepEqual(Buffer.from(digests.subarray(i * 32, i * 32 + 32)), Buffer.from(sha256(block)))
    }
    assert.equal(progress.length, 3)
    assert.equal(pool.bytesHashed, bytes.length)
    assert.equal(pool.threadCount, 2)
  })

  it('hashes many small files', async () => {
    await using folder = await temporaryFolder()
    const names = Array.from({ length: 500 }, (_, i) => `f${i}`)
    const files = await Promise.all(names.map(async name => currentMetadata(await folder.write(name))))
    const digests = await Promise.all(files.map(file => pool.hash(file, { signal })))
    assert.deepEqual(
      digests.map(digest => Buffer.from(digest).toString('hex')),
      names.map(name => Buffer.from(sha256(Buffer.from(name))).toString('hex'))
    )
  })

  it('rejects a file that has changed or vanished since its metadata was read', async () => {
    await using folder = await temporaryFolder()
    const file = await currentMetadata(await folder.write('a'))
    await appendFile(file.absolute, 'x')
    await assert.rejects(pool.hash(file, { signal }), isContentFault('changed'))
    await unlink(file.absolute)
    await assert.rejects(pool.hash(file, { signal }), isContentFault('vanished'))
  })

  it('does not block on a named pipe that has replaced a file', async function () {
    requires(this, 'POSIX tools')
    await using folder = await temporaryFolder()
    const file = await currentMetadata(await folder.write('a'))
    await unlink(file.absolute)
    execFileSync('mkfifo', [file.absolute])
    await assert.rejects(pool.hash(file, { signal }), isContentFault('changed'))
  })

  it('rejects with a NodeError if a file cannot be read', async () => {
    await using folder = await temporaryFolder()
    const file = await currentMetadata(folder.path)
    await assert.rejects(pool.hash({ ...file, absolute: `${folder.path}\0` }, { signal }), NodeError)
  })

  it('rejects a cancelled job, and continues with other files', async () => {
    await using folder = await temporaryFolder()
    const big = await currentMetadata(await folder.write('big', Buffer.alloc(130 * BLOCK_BYTES)))
    const small = await currentMetadata(await folder.write('small'))
    const controller = new AbortController()
    const hashing = pool.hash(big, { signal: controller.signal })
    controller.abort(new Error('not wanted'))
    await assert.rejects(hashing, /not wanted/)
    assert.equal((await pool.hash(small, { signal })).length, 32)
  })

  it('rejects in-flight jobs when it stops', async () => {
    await using folder = await temporaryFolder()
    const file = await currentMetadata(await folder.write('big', Buffer.alloc(130 * BLOCK_BYTES)))
    const hashing = assert.rejects(pool.hash(file, { signal }), NodeError)
    await pool.stop()
    await hashing
    assert.equal(pool.threadCount, 0)
  })

  describe('while yielding to interactive work', () => {
    let now = 0
    beforeEach(() => {
      now = 0
      pool = new HashPool({ threads: 1 })
      // Time is frozen, so that a pause lasts until the test ends it.
      mock.method(performance, 'now', () => now)
      pool.throttle()
    })
    afterEach(stopPretending)

    /** Hashes a file in 10 ms of simulated time, and starts hashing it again. */
    async function hashTwice(path: string): Promise<{ second: Promise<unknown> }> {
      const file = await currentMetadata(path)
      const first = pool.hash(file, { signal })
      setImmediate(() => {
        now += 10
      })
      await first
      return { second: pool.hash(file, { signal }) }
    }

    it('pauses for a limited time after a large file', async () => {
      await using folder = await temporaryFolder()
      const [paused, over] = [Promise.withResolvers<number>(), Promise.withResolvers<void>()]
      mock.method(systemClock.timers, 'after', (ms: number, task: () => void) => {
        paused.resolve(ms)
        void over.promise.then(task)
        return () => undefined
      })
      const { second } = await hashTwice(await folder.write('a', Buffer.alloc(8 * BLOCK_BYTES)))
      assert.equal(await paused.promise, 90)
      assert.equal(pool.bytesHashed, 8 * BLOCK_BYTES)
      now += 90
      pool.throttle()
      over.resolve()
      await second
    })

    it('does not pause after a small file', async () => {
      await using folder = await temporaryFolder()
      const { second } = await hashTwice(await folder.write('a', Buffer.alloc(100)))
      await second
      assert.equal(pool.bytesHashed, 200)
    })
  })
})

function isContentFault(code: string): (error: unknown) => boolean {
  return error => error instanceof ContentError && error.fault.code === code
}
