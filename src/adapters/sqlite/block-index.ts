/**
 * Finds blocks of hashed files by their digest, for downloads to reuse. It is a part of the hash cache and only a hint: released
 * versions do not maintain it, and whoever uses a block verifies it.
 */
import type { DatabaseSync, StatementSync } from 'node:sqlite'
import type { BlockPlace } from '../../node/holdings/ports.ts'
import { HASH_BYTES } from '../../wire/limits.ts'
import { inTransaction } from './database.ts'

/** `digest`: its first KEY_BYTES as a number. Only files of more than one block are listed. */
const SCHEMA = `
  create table block (
    digest integer not null, path text not null, number integer not null, primary key (digest, path)
  ) strict, without rowid
`
const KEY_BYTES = 6
const MAX_PLACES = 8

export class BlockIndex {
  readonly #sql: Record<'digests' | 'add' | 'remove' | 'locate', StatementSync>

  /** Indexes the files of a cache that a released version wrote. */
  constructor(database: DatabaseSync) {
    const isNew = database.prepare("select 1 from sqlite_schema where name = 'block'").get() === undefined
    if (isNew) database.exec(SCHEMA)
    this.#sql = {
      digests: database.prepare('select digests from file where path = ?'),
      add: database.prepare('insert or replace into block values (?, ?, ?)'),
      remove: database.prepare('delete from block where digest = ? and path = ?'),
      locate: database.prepare(
        `select root, number from block join file using (path) where digest = ? and gone_at is null limit ${MAX_PLACES}`
      )
    }
    if (!isNew) return
    const large = database.prepare('select path from file where digests is not null').all()
    inTransaction(database, () => {
      for (const { path } of large) this.add(path as string)
    })
  }

  locate(digest: Uint8Array): BlockPlace[] {
    const rows = this.#sql.locate.all(keysOf(digest)[0] as number)
    return rows.map(({ root, number }) => ({ cid: root as string, block: number as number }))
  }

  /** Call it before the row of a file is replaced or deleted. */
  remove(path: string): void {
    for (const key of this.#keysAt(path)) this.#sql.remove.run(key, path)
  }

  /** Call it after the row of a file was written. */
  add(path: string): void {
    for (const [block, key] of this.#keysAt(path).entries()) this.#sql.add.run(key, path, block)
  }

  #keysAt(path: string): number[] {
    const digests = this.#sql.digests.get(path)?.digests
    return digests instanceof Uint8Array ? keysOf(digests) : []
  }
}

function keysOf(digests: Uint8Array): number[] {
  const bytes = Buffer.from(digests.buffer, digests.byteOffset, digests.length)
  return Array.from({ length: digests.length / HASH_BYTES }, (_, i) =>
    bytes.readUIntBE(i * HASH_BYTES, KEY_BYTES)
  )
}
