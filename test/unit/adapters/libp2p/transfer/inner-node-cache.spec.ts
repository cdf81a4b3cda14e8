import assert from 'node:assert/strict'
import {
  InnerNodeCache,
  MAX_CACHED_ENTRIES
} from '../../../../../src/adapters/libp2p/transfer/inner-node-cache.ts'
import type { ServedFile } from '../../../../../src/swarm/index.ts'

/** Returns a file with one inner node of `bytes` bytes. Each build of its nodes appends `root` to `built`. */
function fileOf(root: string, bytes: number, built: string[], fails = false): ServedFile {
  return {
    root,
    name: root,
    size: 1,
    blocks: 1,
    has: () => true,
    read: async () => new Uint8Array(),
    innerNodes: async () => {
      built.push(root)
      if (fails) throw new Error('the file has changed')
      return [new Uint8Array(bytes)]
    }
  }
}

describe('InnerNodeCache', () => {
  it('builds the hash tree nodes of a file once for concurrent requests, one file at a time', async () => {
    const [cache, built] = [new InnerNodeCache(100), [] as string[]]
    const requests = ['a', 'b', 'a', 'b', 'a'].map(root => cache.innerNodesOf(fileOf(root, 10, built)))
    assert.deepEqual(built, [])
    const [first, , third] = await Promise.all(requests)
    assert.equal(first, third)
    assert.deepEqual(built, ['a', 'b'])
    assert.equal(await cache.innerNodesOf(fileOf('a', 10, built)), first)
    assert.deepEqual(built, ['a', 'b'])
  })

  it('evicts the least recently used file when full, but retains the newest file even if it alone exceeds the capacity', async () => {
    const [cache, built] = [new InnerNodeCache(100), [] as string[]]
    for (const root of ['a', 'b', 'a', 'c', 'a', 'b']) await cache.innerNodesOf(fileOf(root, 40, built))
    assert.deepEqual(built, ['a', 'b', 'c', 'b'])
    await cache.innerNodesOf(fileOf('huge', 1_000, built))
    await cache.innerNodesOf(fileOf('huge', 1_000, built))
    assert.deepEqual(built, ['a', 'b', 'c', 'b', 'huge'])
  })

  it('retains no more memory than it counts, if the nodes are views of a larger buffer', async () => {
    const cache = new InnerNodeCache()
    const view = new Uint8Array(65_536).subarray(100, 5_100)
    const file = { ...fileOf('a', 0, []), innerNodes: async () => [view], directoryNode: async () => view }
    await cache.innerNodesOf(file)
    await cache.directoryNodeAt(file, [])

    const cached = [...(await cache.innerNodesOf(file)), await cache.directoryNodeAt(file, [])]
    assert.deepEqual(
      cached.map(node => node?.buffer.byteLength),
      [5_000, 5_000]
    )
  })

  it('limits the number of small entries', async () => {
    const [cache, built] = [new InnerNodeCache(), [] as string[]]
    for (let i = 0; i <= MAX_CACHED_ENTRIES; i++) await cache.innerNodesOf(fileOf(String(i), 1, []))
    for (const root of ['1', '0']) await cache.innerNodesOf(fileOf(root, 1, built))
    assert.deepEqual(built, ['0'])
  })

  it('does not cache a failure, and continues with other files', async () => {
    const [cache, built] = [new InnerNodeCache(100), [] as string[]]
    const failed = cache.innerNodesOf(fileOf('a', 10, built, true))
    const other = cache.innerNodesOf(fileOf('b', 10, built))
    await assert.rejects(failed, /changed/)
    assert.equal((await other).length, 1)
    assert.equal((await cache.innerNodesOf(fileOf('a', 10, built))).length, 1)
    assert.deepEqual(built, ['a', 'b', 'a'])
  })
})
