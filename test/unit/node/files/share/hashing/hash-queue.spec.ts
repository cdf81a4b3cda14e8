import assert from 'node:assert/strict'
import { mock } from 'node:test'
import { setImmediate as turn } from 'node:timers/promises'
import {
  type HashOutcome,
  HashQueue,
  type HashQueuePorts
} from '../../../../../../src/node/files/share/hashing/hash-queue.ts'
import type { FileMetadata } from '../../../../../../src/node/files/share/share-ports.ts'
import { completeClock, systemClock } from '../../../../../../src/node/timing/system-clock.ts'

const digests = new Uint8Array(32)
const hasher: HashQueuePorts['hasher'] = { hash: async () => digests, pause: () => {}, resume: () => {} }
const clock = completeClock({ now: () => 1_000_000 })
const signal = new AbortController().signal
const old: FileMetadata = { absolute: '/s/old', size: 1, mtimeNs: 0n, inode: 1n, birthtimeNs: 0n }
/** A file that was modified just now. */
const fresh: FileMetadata = { ...old, absolute: '/s/fresh', mtimeNs: 1_000_000n * 1_000_000n }

function outcomeOf(queue: HashQueue, file: FileMetadata): Promise<HashOutcome> {
  return new Promise(done =>
    queue.add({ file, signal, done, onProgress: () => {}, onStabilityChecked: () => {} })
  )
}

describe('HashQueue', () => {
  it('hashes a file at the first check that is at least 200 ms after its last write, regardless of when it was queued', async () => {
    mock.timers.enable({ apis: ['setInterval'] })
    try {
      let now = 1_000_000
      const files = [0, 80, 1_000].map(agoMs => ({
        ...fresh,
        absolute: `/s/${agoMs}`,
        mtimeNs: BigInt(now - agoMs) * 1_000_000n
      }))
      const scanner = { metadata: async (path: string) => files.find(({ absolute }) => absolute === path) }
      const queue = new HashQueue({
        onError: () => {},
        scanner,
        hasher,
        clock: completeClock({ now: () => now, timers: { ...systemClock.timers, uptime: () => now } })
      })
      const hashed: string[] = []
      for (const file of files) void outcomeOf(queue, file).then(() => hashed.push(`${file.absolute} ${now}`))
      for (let check = 0; check < 5; check++) {
        now += 50
        mock.timers.tick(50)
        await turn()
      }
      assert.deepEqual(hashed, ['/s/1000 1000050', '/s/80 1000150', '/s/0 1000200'])
      queue.stop()
    } finally {
      mock.timers.reset()
    }
  })

  it('hashes a file that is marked as complete without a stability check, but checks another version of it', async () => {
    const later = { ...fresh, size: 2 }
    const checked: string[] = []
    const metadata = async (path: string): Promise<FileMetadata> => {
      checked.push(path)
      return later
    }
    const queue = new HashQueue({ scanner: { metadata }, hasher, clock, onError: () => {} })

    const queuedFirst = outcomeOf(queue, fresh)
    using _complete = queue.markComplete(fresh)
    await Promise.all([queuedFirst, outcomeOf(queue, fresh)])
    assert.equal(checked.length, 0)

    await outcomeOf(queue, later)
    assert.equal(checked.length, 1)
    queue.stop()
  })

  it("passes an error from reading a file's metadata to onError, then retries and hashes the file @slow", async () => {
    const errors: unknown[] = []
    const bug = new Error('a bug')
    const checks = [() => Promise.reject(bug), async () => fresh]
    const scanner = { metadata: () => checks[errors.length]!() }
    const queue = new HashQueue({ scanner, hasher, clock, onError: error => errors.push(error) })
    assert.deepEqual(await outcomeOf(queue, fresh), { kind: 'hashed', file: fresh, digests })
    assert.deepEqual(errors, [bug])
    queue.stop()
  })

  it("passes an error from a job's `done` callback to onError, and still runs the next job", async () => {
    const errors: unknown[] = []
    const bug = new Error('a bug')
    const scanner = { metadata: async () => undefined }
    const queue = new HashQueue({ scanner, hasher, clock, onError: error => errors.push(error) })
    const done = (): void => {
      throw bug
    }
    queue.add({ file: old, signal, done, onProgress: () => {}, onStabilityChecked: () => {} })
    assert.equal((await outcomeOf(queue, old)).kind, 'hashed')
    assert.deepEqual(errors, [bug])
    queue.stop()
  })
})
