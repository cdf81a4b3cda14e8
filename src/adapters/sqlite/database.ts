/**
 * A SQLite file: opened, brought up to date by numbered migrations, and set aside when it is damaged.
 */

import { closeSync, existsSync, mkdirSync, openSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { DatabaseSync } from 'node:sqlite'
import { NodeError } from '../../node/api/errors.ts'
import { setAside } from '../os/atomic-write.ts'
import { HeldFolder } from '../os/held-folder.ts'
import { connect } from './connection.ts'
import { rowWords } from './row-words.ts'

const MIGRATIONS = join(import.meta.dirname, 'migrations')
/** The maintenance thread writes in slices of a few ms; who comes between waits for one, on a busy machine for longer. */
const BUSY_MS = 2_000
/**
 * Pages of 4 KiB in the log, 16 MiB, from which on whoever writes brings them into the file. Mostly the maintenance thread did so before; but
 * while others write all the time it never comes to the end of the log, and only there the log begins anew.
 */
const MAX_LOG_PAGES = 4_096
/** Beside the file, which is named without them. */
const SUFFIXES = ['-wal', '-shm']

export interface OpenOptions {
  /** Survive a power cut. False for what is begun anew at every start. */
  durable: boolean
  /** The file lies on a network disk. */
  onNetwork?: boolean
  /** How long a write waits for another writer, ms. */
  busyMs?: number | undefined
}

/**
 * How changes become whole. Connections to one file share memory about the write-ahead log, which a network disk may not have:
 * there the old pages are kept instead. A log that is there already can be read without it by who is alone with the file.
 */
const LOG = 'pragma journal_mode = wal;'
const OLD_PAGES = `
  pragma locking_mode = exclusive;
  pragma journal_mode = truncate;
  pragma locking_mode = normal;
`

/** Opens the file, or makes it. */
export function openDatabase(
  path: string,
  { durable, onNetwork = false, busyMs = BUSY_MS }: OpenOptions
): DatabaseSync {
  makeFile(path)
  const database = connect(path, { timeout: busyMs })
  try {
    database.exec(`
      ${onNetwork ? OLD_PAGES : LOG}
      pragma synchronous = ${durable ? 'normal' : 'off'};
      pragma wal_autocheckpoint = ${MAX_LOG_PAGES};
      pragma cache_size = -8000;
    `)
    migrate(database)
  } catch (error) {
    database.close()
    throw error
  }
  return database
}

/** It names the user's files: nobody else may read it. SQLite gives the files beside it the same rights. */
export function makeFile(path: string): void {
  // An address, of what is in memory.
  if (path.startsWith('file:')) return
  HeldFolder.checkWritable(path)
  mkdirSync(dirname(path), { recursive: true })
  if (existsSync(path)) return
  try {
    closeSync(openSync(path, 'a', 0o600))
  } catch {
    // SQLite fails, too, and with the codes that its callers know.
  }
}

/** Brings the schema up to date; `user_version` is the number of the last migration. */
function migrate(database: DatabaseSync): void {
  const version = database.prepare('pragma user_version').get()?.user_version as number
  // For migrations that fill the full-text index again.
  database.function('row_words', (path, mime, provider) =>
    rowWords({ path: path as string, mime: mime as string }, provider as number)
  )
  const names = readdirSync(MIGRATIONS).filter(name => name.endsWith('.sql'))
  for (const name of names.sort()) {
    const number = Number.parseInt(name, 10)
    if (number <= version) continue
    const sql = readFileSync(join(MIGRATIONS, name), 'utf8')
    database.exec(`begin; ${sql}; pragma user_version = ${number}; commit`)
  }
}

/** All that `run` writes, or nothing of it. */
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

/** SQLite does not say which file it is about. */
export function cannotOpen(path: string, cause: Error): NodeError {
  return new NodeError({ code: 'disk', message: `cannot open ${path}: ${cause.message}` }, { cause })
}

/** As `setAside`, and deletes the files beside it. */
export function setDatabaseAside(path: string): string {
  const aside = setAside(path)
  deleteDatabase(path)
  return aside
}

/** Deletes the file, if there is one. */
export function deleteDatabase(path: string): void {
  for (const suffix of ['', ...SUFFIXES]) rmSync(path + suffix, { force: true })
}

/** While opening also SQLITE_ERROR: tables that are not ours. */
export function isUnusable(error: unknown): boolean {
  return isDamage(error) || codeOf(error) === 1
}

/** SQLITE_CORRUPT, SQLITE_NOTADB. */
export function isDamage(error: unknown): boolean {
  return [11, 26].includes(codeOf(error))
}

/** The disk is full or read-only, or failed, or somebody holds the file: what may be over later. */
export function isDiskTrouble(error: unknown): boolean {
  // SQLITE_BUSY, _LOCKED, _READONLY, _IOERR, _FULL, _CANTOPEN
  return [5, 6, 8, 10, 13, 14].includes(codeOf(error))
}

/** SQLITE_FULL. */
export function isDiskFull(error: unknown): boolean {
  return codeOf(error) === 13
}

/** Somebody else was writing all the time. */
export function isBusy(error: unknown): boolean {
  return codeOf(error) === 5
}

function codeOf(error: unknown): number {
  const code = error instanceof Error && 'errcode' in error ? error.errcode : undefined
  return typeof code === 'number' ? code & 0xff : -1
}
