import assert from 'node:assert/strict'
import { mkdtemp, readdir, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DiskThumbnailCache } from '../../src/adapters/files/index.ts'

describe('the thumbnail cache', () => {
  it('stays within its size limit across restarts, and keeps the newest thumbnail', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'p2pnode-thumbnails-'))
    try {
      for (const run of [1, 2, 3]) {
        const cache = new DiskThumbnailCache(folder, assert.ifError, 20 * 8_192)
        for (let i = 0; i < 15; i++) {
          await cache.put(`${run}-${i}`, 'small', Buffer.alloc(8_000, i))
          assert.ok((await readdir(folder)).length <= 20)
        }
        assert.deepEqual(await cache.get(`${run}-14`, 'small'), Buffer.alloc(8_000, 14))
        assert.equal(await cache.get(`${run}-14`, 'large'), undefined)
      }
    } finally {
      await rm(folder, { recursive: true })
    }
  })
})
