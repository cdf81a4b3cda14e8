import assert from 'node:assert/strict'
import { SqliteTagStore } from '../../../src/adapters/sqlite/index.ts'
import { parseQuery } from '../../../src/catalog/index.ts'
import { temporaryFolder } from '../files/temporary.ts'

describe('SqliteTagStore', () => {
  it('visits each track of the given shares once, until it is swept', async () => {
    await using folder = await temporaryFolder()
    const store = new SqliteTagStore(folder.join('tags.db'))
    using _ = { [Symbol.dispose]: () => store.close() }
    const tracks = Array.from({ length: 1_800 }, (_, i) => ({
      share: 'abc'.charAt(i % 3),
      path: `${i}.mp3`,
      cid: `${i}`,
      mime: 'audio/mpeg',
      tags: { artist: 'Nina' }
    }))
    store.put(tracks)
    const visited = (perStep: number): string[] => {
      const paths: string[] = []
      let cursor: string | undefined
      do {
        const end = paths.length + perStep
        cursor = store.search(
          parseQuery('artist:nin*', 0),
          ['c', 'a'],
          cursor,
          ({ path }) => paths.length < end && paths.push(path) > 0
        )
      } while (cursor !== undefined)
      return paths.sort()
    }
    const pathsOf = (shares: string): string[] =>
      tracks.flatMap(({ share, path }) => (shares.includes(share) ? path : [])).sort()
    assert.deepEqual(visited(70), pathsOf('ac'))
    assert.deepEqual(visited(1_000), pathsOf('ac'))
    Array.from(store.sweep(({ share }) => share === 'a'))
    assert.deepEqual(visited(1_000), pathsOf('c'))
  })
})
