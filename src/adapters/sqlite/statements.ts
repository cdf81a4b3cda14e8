/**
 * The prepared statements of the entry store, and the conversion of its rows to domain objects.
 */

import type { DatabaseSync, StatementSync } from 'node:sqlite'
import type { Entry } from '../../wire/entry.ts'
import { cidFromBytes } from '../../wire/ids.ts'
import { prepareStatement } from './database.ts'

/** id, page, cid, path, size, mime, modified. Rows are read as arrays, because objects take twice as long. */
export type EntryRow = [number, number, Uint8Array, string, number, string, number]

const ENTRY = 'e.id, e.page, e.cid, e.path, e.size, e.mime, e.modified'

/** SQL fragment for the files that match a full-text query within a range of paths. */
const BELOW = `from entry_words w cross join entry e on e.id = w.rowid cross join page p on p.id = e.page
  where entry_words match ? and e.path > ? and e.path < ? and p.gone = 0 and e.mime <> 'inode/directory'`

/** SQL fragment for the entries with a given `owner` in a range of paths. */
const BETWEEN = `from entry e where e.owner = ? and e.path >= ? and e.path < ?
  and e.page not in (select id from page where gone = 1)`

export type PreparedStatements = ReturnType<typeof prepareStatements>

export function prepareStatements(database: DatabaseSync) {
  const prepare = (sql: string): StatementSync => prepareStatement(database, sql)
  const rows = (sql: string): StatementSync => prepareStatement(database, sql, true)

  database.exec(
    'create virtual table if not exists temp.occurrence using fts5vocab (main, entry_words, instance)'
  )

  return {
    pages: prepare(
      'select p.id, v.peer, p.hash, p.count, p.bytes, p.first_key from page p join provider v on v.id = p.provider where p.gone = 0'
    ),
    allEntries: prepare('select count(*) as n from entry'),
    entriesByPage: rows('select page, count(*) from entry group by page'),
    goneEntries: prepare('select coalesce(sum(count), 0) as n from page where gone = 1'),
    providers: prepare('select id, peer from provider'),
    forgetProviders: prepare('delete from provider where id not in (select provider from page)'),
    lastEntry: prepare('select coalesce(max(id), 0) as n from entry'),
    lastPage: prepare('select coalesce(max(id), 0) as n from page'),

    addProvider: prepare('insert into provider (peer) values (?)'),
    addPage: prepare(
      'insert into page (id, provider, hash, count, bytes, first_key, entries) values (?, ?, ?, ?, ?, ?, ?)'
    ),
    // Also stores the page's remaining entry count, so that the entries need not be counted at startup.
    dropPage: prepare('update page set gone = 1, count = ? where id = ?'),
    renumberPage: prepare('update page set id = ? where id = ?'),
    deletePage: prepare('delete from page where id = ?'),
    entriesOf: prepare('select entries from page where id = ?'),
    addEntry: prepare('insert into entry values (?, ?, ?, ?, ?, ?, ?, ?)'),
    addWords: prepare('insert into entry_words (rowid, words) values (?, ?)'),
    pagesOf: rows('select e.id, e.page from json_each(?) n cross join entry e on e.id = n.value'),
    moveEntries: prepare('update entry set page = ? where id in (select value from json_each(?))'),

    // Reads all entries of a page in one query, a third cheaper than one by one. Rows are in the order of the
    // given ids.
    entries: rows(`select ${ENTRY} from json_each(?) n cross join entry e on e.id = n.value order by n.key`),
    // `+?`: with a bare parameter as the limit, SQLite would compile the query again for every call.
    byCid: rows(`select ${ENTRY} from entry e where e.cid = ? limit +?`),
    firstsByCid: rows(
      `select ${ENTRY} from entry e where e.id in (
         select min(c.id) from entry c cross join page p on p.id = c.page where c.cid = ? and p.gone = 0 group by p.provider
       )`
    ),
    ids: rows('select id from entry where id < ? order by id desc limit +?'),
    idsByCid: rows('select id from entry where cid = ? and +id < ? order by +id desc limit +?'),
    // The cast is needed because JavaScript numbers are bound as floats, and FTS5 ignores a rowid limit that
    // is not an integer.
    idsByWords: rows(
      'select rowid from entry_words where entry_words match ? and rowid < cast(? as integer) order by rowid desc limit +?'
    ),

    totalsBelow: prepare(
      `select count(*) as files, total(e.size) as size, max(e.modified) as modified ${BELOW}`
    ),
    filesBelow: rows(`select ${ENTRY} ${BELOW} limit +?`),
    between: rows(`select ${ENTRY} ${BETWEEN} order by e.path limit +?`),
    totalsBetween: prepare(
      `select count(*) as files, total(e.size) as size, coalesce(max(e.modified), 0) as modified ${BETWEEN}`
    ),
    // The vocabulary table returns occurrences in term order.
    occurrence: prepare('select term from temp.occurrence where term >= ? and term <= ? limit 1 offset +?'),
    fitting: rows(
      `select ${ENTRY} from json_each(?) n cross join entry e on e.id = n.value
       where e.size between ? and ? and e.modified >= ? order by n.key`
    )
  }
}

export function entryOf([, , cid, path, size, mime, modified]: EntryRow): Entry {
  return {
    cid: cidFromBytes(cid),
    name: path.slice(path.lastIndexOf('/') + 1),
    path,
    size,
    mime,
    modified
  }
}
