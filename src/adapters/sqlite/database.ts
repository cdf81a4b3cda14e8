/**
 * Helpers for SQLite files, transactions and error codes.
 */

import { closeSync, existsSync, mkdirSync, openSync, rmSync } from 'node:fs'
import { dirname } from 'node:path'
import type { DatabaseSync, StatementSync } from 'node:sqlite'
import { quarantineFile } from '../os/atomic-write.ts'
import { DataFolderGuard } from '../os/data-folder-guard.ts'

/** The file name suffixes of a database, its write-ahead log and its shared memory. */
export const DATABASE_FILE_SUFFIXES = ['', '-wal', '-shm']

export function isInMemoryPath(path: string): boolean {
  return path.startsWith('file:')
}

/**
 * Creates the database file with mode 0600, because it lists the user's files. SQLite gives its auxiliary
 * files the same permissions.
 */
export function createDatabaseFile(path: string): void {
  if (isInMemoryPath(path)) return
  DataFolderGuard.checkWritable(path)
  mkdirSync(dirname(path), { recursive: true })
  if (existsSync(path)) return
  try {
    closeSync(openSync(path, 'a', 0o600))
  } catch {
    // The error is ignored: SQLite then fails to open the file too, with an error code that the callers
    // handle.
  }
}

/**
 * Prepares a statement. One that returns no rows reports its changes as bigints: `run` also converts the
 * connection's last row id, which exceeds the safe integers after a deletion from a full-text table.
 */
export function prepareStatement(database: DatabaseSync, sql: string, returnArrays = false): StatementSync {
  const statement = database.prepare(sql, { returnArrays })
  statement.setReadBigInts(statement.columns().length === 0)
  return statement
}

/** Calls `run` in a transaction, which is rolled back if it throws. */
export function inTransaction(database: DatabaseSync, run: () => void): void {
  database.exec('begin immediate')
  try {
    run()
    database.exec('commit')
  } catch (error) {
    if (database.isTransaction) database.exec('rollback')
    throw error
  }
}

/** Like `quarantineFile`, but also deletes the database's write-ahead log and shared-memory files. */
export function quarantineDatabase(path: string): string {
  const aside = quarantineFile(path)
  deleteDatabase(path)
  return aside
}

/** Deletes a database with its log and shared-memory files, if they exist. */
export function deleteDatabase(path: string): void {
  if (isInMemoryPath(path)) return
  for (const suffix of DATABASE_FILE_SUFFIXES) rmSync(path + suffix, { force: true })
}

/**
 * Whether an error while opening means that the database is unusable: damage, or SQLITE_ERROR from an
 * unexpected schema.
 */
export function isCorruptionOrSchemaError(error: unknown): boolean {
  return isCorruptionError(error) || codeOf(error) === 1
}

/** Whether the error is SQLITE_CORRUPT or SQLITE_NOTADB. */
export function isCorruptionError(error: unknown): boolean {
  return [11, 26].includes(codeOf(error))
}

/**
 * Whether an error may be temporary: the disk is full, read-only or failing, or another connection has locked
 * the file.
 */
export function isTransientDiskError(error: unknown): boolean {
  // SQLITE_BUSY, _LOCKED, _READONLY, _IOERR, _FULL, _CANTOPEN
  return [5, 6, 8, 10, 13, 14].includes(codeOf(error))
}

/**
 * SQLITE_IOERR_SHMOPEN, _SHMSIZE, _SHMMAP: the write-ahead log cannot get its shared memory, as on a full
 * disk.
 */
export function isSharedMemoryError(error: unknown): boolean {
  return [4_618, 4_874, 5_386].includes((error as { errcode?: number } | undefined)?.errcode ?? 0)
}

/** SQLITE_FULL. */
export function isDiskFull(error: unknown): boolean {
  return codeOf(error) === 13
}

/** SQLITE_BUSY: another connection held the lock for the entire timeout. */
export function isBusy(error: unknown): boolean {
  return codeOf(error) === 5
}

function codeOf(error: unknown): number {
  const code = Error.isError(error) && 'errcode' in error ? error.errcode : undefined
  return typeof code === 'number' ? code & 0xff : -1
}
