/**
 * The tables of `files.db`, and how values are encoded in them. docs/decisions/040 gives the reasons.
 */

import { hash } from 'node:crypto'
import type { DatabaseSync } from 'node:sqlite'
import { cidSortKey, cidToBytes } from '../../../wire/ids.ts'
import { DatabaseFile, type DatabaseOptions } from '../database-file.ts'
import { entryIndexTerms } from '../row-words.ts'
import { summariseAllFolders } from './folder-summary.ts'

/** The upper bits of a file's id are the number of its section, so a section is a range of ids. */
export const IDS_PER_SECTION = 2 ** 32
/** Sentinel ranks for entries that are not in any catalog page. */
export const TOO_LONG_ENTRY_RANK = -1
export const WITHHELD_ENTRY_RANK = -2
/** Value of `file.folder` for an entry without a file on disk. `name` then holds the full path. */
export const NO_FOLDER = 0
/** Value of `file.tags` for a music file whose tags have not been read yet. */
export const TAGS_UNREAD = ''

const SCHEMA = `
  -- id is null once the section is dropped. added: the last row id that the section assigned. is_paged: the pages contain its rows.
  create table section (
    number integer primary key autoincrement, id text unique, name text not null, root text not null,
    added integer not null default 0, files integer not null default 0, bytes real not null default 0,
    withheld integer not null default 0, music integer not null default 0, is_paged integer not null default 0, memo text
  ) strict;

  -- rows, files, size and modified cover everything below; rows also counts withheld files. link_bytes covers its own files.
  -- cid is null after a change, and empty without files. earlier: the cid of version 0.1.0, where that differs.
  create table folder (
    id integer primary key, section integer not null, parent integer, path text not null, name text not null,
    rows integer not null default 0, files integer not null default 0, size real not null default 0,
    modified integer not null default 0, link_bytes integer not null default 0,
    cid text default '', dag_size real, earlier text, earlier_dag_size real, is_sharded integer not null default 0,
    unique (section, path)
  ) strict;
  create index folder_by_name on folder (parent, name);
  create index folder_by_content on folder (parent, name || '/');
  create index folder_named on folder (name, section);
  create index folder_by_cid on folder (cid, section);
  create index folder_by_earlier on folder (earlier) where earlier is not null;

  -- Only for sharded folders: their nodes, and the names that have changed since those were built.
  create table shard (folder integer not null, slots text not null, bytes blob not null, unique (folder, slots)) strict;
  create table stale (
    folder integer not null, slot integer not null, name text not null, primary key (folder, slot, name)
  ) strict, without rowid;

  -- key and rank: the first 48 bits of the cid's digest and of the path's hash, which is the order of the pages.
  -- inode is null if it does not identify the file. absolute is null if it follows from the root and the path.
  -- written: the stamp of a download in placed.db.
  create table file (
    id integer primary key, folder integer not null, name text not null,
    cid text not null, size real not null, mime text not null, modified integer not null,
    key integer not null, rank integer not null,
    stamp text, status text, inode integer, written text, absolute text, place text,
    since integer, tags text, withheld text
  ) strict;
  create index file_by_name on file (folder, name);
  create index file_by_key on file (key, rank);
  create index file_by_inode on file (inode) where inode is not null;
  create index file_linked on file (id) where place is not null;
  create index file_withheld on file (id) where withheld is not null;
  create index file_untagged on file (id) where tags = '${TAGS_UNREAD}';
  create virtual table words using fts5 (
    terms, content = '', contentless_delete = 1, detail = none, tokenize = "ascii tokenchars '@/.+-_'"
  );

  -- Files without a row. at: when the hash was last used; null for a file that a migration has marked as shared.
  create table hashed (
    absolute text not null, stamp text not null, status text, inode integer, cid text not null,
    was_shared integer not null, since integer, tags text, at integer, primary key (absolute, stamp)
  ) strict, without rowid;
  create index hashed_by_inode on hashed (inode) where inode is not null;

  -- The digests of files with several blocks. block.key: the first 48 bits of one digest.
  create table content (id integer primary key, cid text not null unique, key integer not null, digests blob not null) strict;
  create table block (
    key integer not null, content integer not null, number integer not null, primary key (key, content)
  ) strict, without rowid;

  -- prefix: the bits that the keys of its entries begin with; null once it is replaced.
  create table page (
    hash text primary key, prefix text, files integer not null, size real not null, folders integer not null, bytes blob not null
  ) strict;
  create index page_by_prefix on page (prefix, hash, files, size, folders);
  -- The first 16 bits of the keys that have changed since their page was built, and the keys that the pages leave out.
  create table dirty (bucket integer primary key) strict;
  create table blocked (key integer primary key) strict;
`

/**
 * Migration: adds `folder.since`, the time the folder was first shared, as of the last computation of its
 * cid.
 */
const FOLDER_TIMES = `
  alter table folder add since integer;
  update folder set since = (select max(file.since) from file where file.folder = folder.id and withheld is null);
  create index folder_by_since on folder (section, since) where since is not null;
  create index hashed_by_cid on hashed (cid) where inode is null;
`

/**
 * Migration: marks all music tags as unread, because they lack disc and track numbers and may have an
 * extrapolated duration. No file is rehashed.
 */
const REREAD_TAGS = `
  update file set tags = '${TAGS_UNREAD}' where tags is not null;
  update hashed set tags = null where tags is not null;
`

/**
 * A commit of rows with random keys rewrites many index pages, so the checkpoint threshold is well above
 * SQLite's default.
 */
const SETTINGS = `
  pragma wal_autocheckpoint = 8192;
  pragma journal_size_limit = 1048576;
`

export function indexDatabase(
  path: string | undefined,
  options: Pick<DatabaseOptions, 'isShared' | 'onCorrupt' | 'onProblem'>
): DatabaseFile {
  return new DatabaseFile(path, {
    ...options,
    migrations: [SCHEMA, reindexWords, FOLDER_TIMES, REREAD_TAGS, addFolderKinds],
    synchronous: 'normal',
    isRebuildable: true,
    onOpen: connection => connection.exec(SETTINGS)
  })
}

/**
 * Migration: rebuilds the full-text terms of all rows, and marks their music tags as unread. No file is
 * rehashed.
 */
function reindexWords(connection: DatabaseSync): void {
  connection.exec(`insert into words (words) values ('delete-all'); ${REREAD_TAGS}`)
  const names = new Map(
    connection
      .prepare('select number, name from section')
      .all()
      .map(({ number, name }) => [number, name])
  )
  const insert = connection.prepare('insert into words (rowid, terms) values (?, ?)')
  const rows = connection.prepare(
    "select f.id, coalesce(d.path, ''), f.name, f.mime from file f left join folder d on d.id = f.folder where f.withheld is null order by f.id",
    { returnArrays: true }
  )
  for (const [id, folder, name, mime] of rows.iterate() as unknown as Iterable<
    [number, string, string, string]
  >) {
    const path = joinPath(names.get(sectionOf(id)) as string, joinPath(folder, unescapeName(name)))
    insert.run(BigInt(id), entryIndexTerms({ path, mime }))
  }
}

/**
 * Migration: adds `folder.has_audio`, which covers any depth, and `folder.is_media`, which marks albums and
 * photo folders.
 */
function addFolderKinds(connection: DatabaseSync): void {
  connection.exec(`
    alter table folder add has_audio integer;
    alter table folder add is_media integer not null default 0;
    drop index folder_by_since;
  `)
  summariseAllFolders(connection)
  connection.exec('create index folder_by_since on folder (section, is_media, since) where since is not null')
}

/** Returns the first and last possible row id of a section. */
export function rowIdRangeOf(section: number): [first: number, last: number] {
  return [section * IDS_PER_SECTION, (section + 1) * IDS_PER_SECTION - 1]
}

export function sectionOf(id: number): number {
  return Math.floor(id / IDS_PER_SECTION)
}

export function cidKeyOf(cid: string): number {
  return first48Bits(cidSortKey(cidToBytes(cid)))
}

export function pathHashRank(path: string): number {
  return Number.parseInt(hash('sha256', path, 'hex').slice(0, 12), 16)
}

export function first48Bits(bytes: Uint8Array, at = 0): number {
  let bits = 0
  for (let i = at; i < at + 6; i++) bits = bits * 256 + (bytes[i] as number)
  return bits
}

const MISORDERED = /[\ud7ff\u{10000}-\u{10ffff}]/gu
const ESCAPED = /\ud7ff(.)/gsu

/**
 * Escapes a name so that SQLite's UTF-8 order matches the UTF-16 order of listings, in which characters above
 * U+FFFF precede U+E000.
 */
export function escapeName(name: string): string {
  return name.replace(MISORDERED, '\ud7ff$&')
}

export function unescapeName(stored: string): string {
  return stored.includes('\ud7ff') ? stored.replace(ESCAPED, '$1') : stored
}

export function splitPath(path: string): [folder: string, name: string] {
  const slash = path.lastIndexOf('/')
  return [path.slice(0, Math.max(0, slash)), path.slice(slash + 1)]
}

export function joinPath(folder: string, name: string): string {
  return folder === '' || name === '' ? folder + name : `${folder}/${name}`
}
