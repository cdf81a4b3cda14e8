import assert from 'node:assert/strict'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { parseQuery } from '../../../src/catalog/index.ts'
import { openIndex, rowOf, sectionOf } from '../index-fixture.ts'

describe('A file index with the first schema', () => {
  it('is reindexed with the current tokenisation rules, and its music tags are marked for rereading', async () => {
    await using stack = new AsyncDisposableStack()
    const path = join(
      stack.adopt(await mkdtemp(join(tmpdir(), 'p2pnode-')), folder => rm(folder, { recursive: true })),
      'files.db'
    )
    const section = sectionOf('Course')
    {
      await using index = openIndex(path)
      await index.write(
        section,
        [rowOf(section, 'Week 01/Lab3.mp3', { since: 7, isMusic: true, tags: { artist: 'Ana' } })],
        []
      )
    }
    {
      using database = new DatabaseSync(path)
      database.exec('drop index folder_by_since; drop index hashed_by_cid; alter table folder drop since')
      database.exec('alter table folder drop has_audio; alter table folder drop is_media')
      database.exec("insert into words (words) values ('delete-all'); pragma user_version = 1")
    }
    const index = stack.use(openIndex(path))
    assert.deepEqual(index.newestFolders(section.id, 1), [['Week 01', 7]])
    const found: string[] = []
    const query = parseQuery('course week 1 lab 3', 0)
    index.search({
      query,
      cursor: undefined,
      includes: () => true,
      usesTags: false,
      visit: row => found.push(row.path) > 0
    })
    assert.deepEqual([found, index.untaggedRows(section.id, 0, 9).length], [['Week 01/Lab3.mp3'], 1])
  })
})
