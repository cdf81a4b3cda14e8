/**
 * A file index with synthetic rows, not backed by shares or files on disk.
 */
import assert from 'node:assert/strict'
import type { FileIndexOptions } from '../../src/adapters/sqlite/files/file-index.ts'
import { SqliteFileIndex } from '../../src/adapters/sqlite/index.ts'
import type { NewRow, SectionKey } from '../../src/node/network/library/ports.ts'
import { cidOf } from '../unit/catalog/fixtures.ts'

let inodes = 0n

/** @param path - the database file; if undefined, the index is kept in memory */
export function openIndex(path?: string, options: Partial<FileIndexOptions> = {}) {
  const index = new SqliteFileIndex(path, {
    now: Date.now,
    onError: assert.ifError,
    onCorrupt: assert.fail,
    ...options
  })
  return Object.assign(index, { [Symbol.asyncDispose]: () => index.close() })
}

export function sectionOf(name: string, id = name): SectionKey {
  return { id, name, root: `/${id}` }
}

/** Returns the row of a two-byte file. Its cid is derived from its path, unless `more` specifies a cid. */
export function rowOf({ root }: SectionKey, path: string, more: Partial<NewRow> = {}, modified = 0): NewRow {
  const file = {
    absolute: `${root}/${path}`,
    size: 2,
    mtimeNs: BigInt(modified) * 1_000_000n,
    inode: ++inodes,
    birthtimeNs: 1n
  }
  return { path, cid: cidOf(path), mime: 'text/plain', file, since: null, isMusic: false, ...more }
}
