/**
 * Checks which queries match a file name in each `EntryStore`, because each implementation has its own index.
 */
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { SqliteEntryStore } from '../../src/adapters/sqlite/index.ts'
import type { EntryStore } from '../../src/catalog/ports.ts'
import { MemoryEntryStore } from '../support/memory-entry-store.ts'
import { entry } from '../unit/catalog/fixtures.ts'
import { allMatches } from './entry-store.ts'

const NAMES = [
  '我的茶.txt',
  "AC-DC Don't Stop.mp3",
  'ACDC Dont.mp3',
  'SummerPlan S01E02.mkv',
  'کتاب ۱۲.pdf',
  'Lab3.pdf',
  'Lecture 05.pdf',
  'Unit 6.pdf',
  '6 unit hw4.pdf',
  'Simon & Garfunkel.mp3',
  "Guns N' Roses.mp3",
  'MP3/MyHw7.mp3'
]

const QUERIES: Array<{ text: string; finds: number[] }> = [
  { text: '茶', finds: [0] },
  { text: '山', finds: [] },
  { text: 'acdc', finds: [1, 2] },
  { text: "AC/DC - Don't", finds: [1, 2] },
  { text: "don't ext:mp3 stop", finds: [1] },
  { text: 'acdc -stop', finds: [2] },
  { text: 'summer s01', finds: [3] },
  { text: 'summ* -acdc', finds: [3] },
  { text: 'don* acdc', finds: [1, 2] },
  { text: 'acdc -sto*', finds: [2] },
  { text: 'acdc -stop -live -summer', finds: [2] },
  { text: '"summer plan"', finds: [3] },
  { text: 'كتاب 12', finds: [4] },
  { text: 'lab 3', finds: [5] },
  { text: 'lab03', finds: [5] },
  { text: '3', finds: [5] },
  { text: 'lecture 5', finds: [6] },
  { text: 'lecture5', finds: [6] },
  { text: 'unit6', finds: [7] },
  { text: 'hw 4', finds: [8] },
  { text: 'hw 7', finds: [11] },
  { text: 'summer s1e2', finds: [3] },
  { text: 'simon and garfunkel', finds: [9] },
  { text: 'guns and roses', finds: [10] },
  { text: 'simon -and', finds: [9] },
  { text: 'lecture -5', finds: [6] },
  { text: '"lecture 5"', finds: [] }
]

const folder = mkdtempSync(join(tmpdir(), 'p2pnode-'))
const sqlite = new SqliteEntryStore(join(folder, 'catalogue.db'), { tidy: false })
const stores: Record<string, EntryStore> = {
  MemoryEntryStore: new MemoryEntryStore(),
  SqliteEntryStore: sqlite
}

describe('A search by file name', () => {
  before(() => {
    const entries = NAMES.map(name => entry(name))
    for (const store of Object.values(stores)) store.putPage('ana', '01', entries)
  })

  after(async () => {
    await sqlite.close()
    rmSync(folder, { recursive: true })
  })

  for (const [kind, store] of Object.entries(stores)) {
    for (const { text, finds } of QUERIES) {
      it(`returns exactly the expected files for the query ${text} in a ${kind}`, () => {
        const hits = allMatches(store, text).map(({ entry }) => NAMES.indexOf(entry.path))
        assert.deepEqual(hits.sort(), finds)
      })
    }
  }
})
