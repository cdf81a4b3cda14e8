/**
 * By which words the places for entries find a name: each has an index of its own.
 */
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { SqliteEntryStore } from '../../src/adapters/sqlite/index.ts'
import type { EntryStore } from '../../src/catalog/ports.ts'
import { MemoryEntryStore } from '../support/memory-entry-store.ts'
import { entry } from '../unit/catalog/fixtures.ts'
import { offersOf } from './entry-store.ts'

const NAMES = ['我的茶.txt', "AC-DC Don't Stop.mp3", 'ACDC Dont.mp3', 'SummerPlan S01E02.mkv', 'کتاب ۱۲.pdf']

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
  { text: 'كتاب 12', finds: [4] }
]

const folder = mkdtempSync(join(tmpdir(), 'p2pnode-'))
const sqlite = new SqliteEntryStore(join(folder, 'catalogue.db'), { tidy: false })
const stores: Record<string, EntryStore> = {
  MemoryEntryStore: new MemoryEntryStore(),
  SqliteEntryStore: sqlite
}

describe('names in an EntryStore', () => {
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
      it(`are found by ${text} in a ${kind}`, () => {
        const hits = offersOf(store, text).map(({ entry }) => NAMES.indexOf(entry.path))
        assert.deepEqual(hits.sort(), finds)
      })
    }
  }
})
