/**
 * The schema and settings of an entry store's database, shared by the store and the maintenance thread.
 */
import { DatabaseFile, type DatabaseOptions } from './database-file.ts'

const SCHEMA = `
-- Providers. peer is a PeerId as text; the short number is indexed with the words of each entry.
create table provider (
  id integer primary key,
  peer text not null unique
) strict;

-- Pages, the unit in which entries are added and removed. first_key is the page key of the first entry, so the order and the
-- tree of pages are known without reading an entry. entries holds the entry numbers in page order, as little-endian uint32.
-- bytes is the total size of the files. Dropping a page only sets gone, which is fast; its entries are deleted later, in batches.
create table page (
  id integer primary key,
  provider integer not null references provider,
  hash text not null,
  count integer not null,
  bytes integer not null,
  first_key blob,
  entries blob not null,
  gone integer not null default 0
) strict;
create unique index page_by_hash on page (provider, hash) where gone = 0;
create index page_gone on page (id) where gone = 1;
-- Used to check that a provider has no page before it is deleted.
create index page_by_provider on page (provider);

-- Entries. Numbers increase, so the newest entry has the highest. page is the page with which the entry was last stored: an entry
-- that only moves to another page, as most do when a page splits, keeps its number and its words. owner is the number of its
-- provider, negated for a folder.
create table entry (
  id integer primary key,
  page integer not null,
  cid blob not null,
  path text not null,
  size integer not null,
  mime text not null,
  modified integer not null,
  owner integer not null
) strict;
create index entry_by_entry on entry (cid, path);

-- The words of each entry, under its number. catalog/words.ts splits them, so the tokenizer only has to find spaces. Each
-- searchable part of the media type has the prefix @, and the provider's number has @@. Positions and text are not stored, so
-- phrases are matched against the paths of the results. The maintenance thread merges the index, because a merge during a commit
-- would block the event loop for up to half a second.
create virtual table entry_words using fts5 (
  words, content = '', contentless_delete = 1, detail = none, tokenize = "ascii tokenchars '@/.+-_'"
);
insert into entry_words (entry_words, rank) values ('automerge', 0);
insert into entry_words (entry_words, rank) values ('crisismerge', 1000);
`
/** A covering index for the totals of a folder. */
const PATH_INDEX = 'create index entry_by_path on entry (owner, path, page, size, modified)'
/**
 * The write-ahead log size, in pages (16 MiB), at which a writer checkpoints. The maintenance thread makes
 * most checkpoints, but cannot catch up under constant writes.
 */
const CHECKPOINT_PAGES = 4_096
/**
 * SQLite page cache sizes. The store of member catalogs (those of the other group members) is far larger than
 * any cache, so it relies on the operating system's cache.
 */
const CACHE_KIB = { cached: 8_000, persistent: 1_000 }

export interface OpenOptions {
  /** Whether the database persists across node restarts, so that a schema change needs a migration. */
  isPersistent?: boolean | undefined
  /** The file is on a network disk. */
  onNetwork?: boolean | undefined
  /** How long a write waits for another writer, ms. */
  busyMs?: number | undefined
}

export function entryDatabase(
  path: string | undefined,
  { onNetwork, busyMs, isPersistent }: OpenOptions,
  { onOpen, ...listeners }: Pick<DatabaseOptions, 'onOpen' | 'onCorrupt' | 'onProblem'> = {}
): DatabaseFile {
  return new DatabaseFile(path, {
    ...listeners,
    migrations: isPersistent ? [SCHEMA, PATH_INDEX] : [SCHEMA],
    synchronous: isPersistent ? 'normal' : 'off',
    isRebuildable: true,
    isShared: true,
    isWrittenUnannounced: true,
    lacksSharedMemory: onNetwork,
    busyMs,
    onOpen: connection => {
      connection.exec(`pragma wal_autocheckpoint = ${CHECKPOINT_PAGES}`)
      connection.exec(`pragma cache_size = -${isPersistent ? CACHE_KIB.persistent : CACHE_KIB.cached}`)
      onOpen?.(connection)
    }
  })
}
