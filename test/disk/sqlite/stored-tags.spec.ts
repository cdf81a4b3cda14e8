import assert from 'node:assert/strict'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { indexDatabase, TAGS_UNREAD } from '../../../src/adapters/sqlite/files/schema.ts'
import { unpackFixture } from '../../support/old-data.ts'

describe('the music tags stored by version 0.5.0', () => {
  it('are marked to be read again, and their files keep their cids', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'p2pnode-stored-tags-'))
    const path = join(folder, 'ana/files.db')
    const tracks = (index: DatabaseSync) =>
      index.prepare("select cid, tags from file where name = 'a.mp3'").all()
    try {
      await unpackFixture('stored-tags', folder)
      const legacy = new DatabaseSync(path)
      const [{ cid, tags } = {}] = tracks(legacy)
      legacy.close()
      assert.match(String(tags), /Low Tide/)
      using index = indexDatabase(path, {})
      assert.partialDeepStrictEqual(tracks(index.connection), [{ cid, tags: TAGS_UNREAD }])
    } finally {
      await rm(folder, { recursive: true })
    }
  })
})
