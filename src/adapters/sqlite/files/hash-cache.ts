/**
 * Caches the hashes of files that have no row in the `file` table, and the block digests of all files.
 */

import type { HashedFile } from '../../../node/network/library/ports.ts'
import { fileStampOf } from '../../../node/network/local-content/file-stamp.ts'
import type { FileMetadata } from '../../../node/network/local-content/ports.ts'
import { HASH_BYTES } from '../../../wire/limits.ts'
import type { DatabaseFile } from '../database-file.ts'
import { cidKeyOf, first48Bits } from './schema.ts'
import type { StoredRow } from './stored-row.ts'

const PUT = 'insert or replace into hashed values (?, ?, ?, ?, ?, ?, ?, ?, ?)'

/** The columns of the `hashed` table that derive from a file, plus the file's block digests. */
export interface HashCacheRecord {
  absolute: string
  stamp: string
  status: string | null
  inode: bigint | null
  cid: string
  digests: Uint8Array | undefined
  at: number | null
}

export function toHashCacheRecord({ file, root, digests }: HashedFile, at: number): HashCacheRecord {
  const { absolute, status = null } = file
  return { absolute, stamp: fileStampOf(file), status, inode: inodeKey(file), cid: root, digests, at }
}

/**
 * Returns the inode number as stored. Null if inode numbers are not stable on the file's disk, or for a
 * downloaded file, whose file stamp cannot be compared with one taken by a scan.
 */
export function inodeKey(file: FileMetadata | undefined): bigint | null {
  return file === undefined || file.isRenumbered || file.written ? null : BigInt.asIntN(64, file.inode)
}

export function putHashRecords(database: DatabaseFile, files: readonly HashCacheRecord[]): void {
  for (const { absolute, stamp, status, inode, cid, digests, at } of files) {
    database.sql(PUT).run(absolute, stamp, status, inode, cid, Number(at === null), null, null, at)
    storeBlockDigests(database, cid, digests)
  }
}

/**
 * Caches the hash of a file whose index row is being deleted, because a rename first appears as a deletion.
 */
export function cacheRowHash(database: DatabaseFile, row: StoredRow, now: number): void {
  const { file, cid, since, withheld, columns } = row
  if (file === undefined || file.written !== undefined) return
  const wasShared = Number(withheld === undefined)
  database
    .sql(PUT)
    .run(
      file.absolute,
      fileStampOf(file),
      file.status ?? null,
      inodeKey(file),
      cid,
      wasShared,
      since,
      columns[12],
      now
    )
}

export function storeBlockDigests(
  database: DatabaseFile,
  cid: string,
  digests: Uint8Array | undefined
): void {
  if (digests === undefined || digests.length <= HASH_BYTES) return
  const added = database
    .sql('insert or ignore into content values (null, ?, ?, ?)')
    .run(cid, cidKeyOf(cid), digests)
  if (added.changes === 0n) return
  for (let at = 0; at < digests.length; at += HASH_BYTES)
    database
      .sql('insert or ignore into block values (?, ?, ?)')
      .run(first48Bits(digests, at), added.lastInsertRowid, at / HASH_BYTES)
}

export function deleteHashRecords(
  database: DatabaseFile,
  files: ReadonlyArray<[absolute: string, stamp: string]>
): void {
  for (const key of files) database.sql('delete from hashed where absolute = ? and stamp = ?').run(...key)
}

/** Deletes the block digests that no file references any more. */
export function* deleteUnusedDigests(database: DatabaseFile): Generator<void, void> {
  const unused = database
    .arrayRowStatement(
      `select id from content c where not exists (select 1 from file where key = c.key) and cid not in (select cid from hashed)`
    )
    .all() as unknown as Array<[number]>
  for (const [id] of unused) {
    const digests = database.sql('delete from content where id = ? returning digests').get(id)
      ?.digests as Uint8Array
    for (let at = 0; at < digests.length; at += HASH_BYTES)
      database.sql('delete from block where key = ? and content = ?').run(first48Bits(digests, at), id)
    yield
  }
}
