/**
 * The statements of the entry store, and its rows as domain objects.
 */
import type { DatabaseSync, StatementSync } from 'node:sqlite'
import type { Entry } from '../../wire/entry.ts'
import { cidFromBytes } from '../../wire/ids.ts'
import { MAX_CID_BYTES } from '../../wire/limits.ts'

/** id, page, cid, path, size, mime, modified. An array: a row as an object takes twice the time. */
export type EntryRow = [number, number, Uint8Array, string, number, string, number]

/** The place of a key among those asked for, then page, size, mime and modified. */
export type LocatedRow = [number, number, number, string, number]

const ENTRY = 'e.id, e.page, e.cid, e.path, e.size, e.mime, e.modified'
const FITS = 'e.size between ? and ? and e.modified >= ?'

export type Statements = ReturnType<typeof prepareStatements>

export function prepareStatements(database: DatabaseSync) {
  const prepare = (sql: string): StatementSync => database.prepare(sql)
  const rows = (sql: string): StatementSync => {
    const statement = database.prepare(sql)
    statement.setReturnArrays(true)
    return statement
  }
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
    // With how many entries it still has: so a start need not count them all.
    dropPage: prepare('update page set gone = 1, count = ? where id = ?'),
    renumberPage: prepare('update page set id = ? where id = ?'),
    deletePage: prepare('delete from page where id = ?'),
    entriesOf: prepare('select entries from page where id = ?'),
    addEntry: prepare('insert into entry values (?, ?, ?, ?, ?, ?, ?)'),
    addWords: prepare('insert into entry_words (rowid, words) values (?, ?)'),
    pagesOf: rows('select e.id, e.page from json_each(?) n cross join entry e on e.id = n.value'),
    moveEntries: prepare('update entry set page = ? where id in (select value from json_each(?))'),
    // All of a page at once: a third cheaper than one by one. In the order of the numbers given.
    entries: rows(`select ${ENTRY} from json_each(?) n cross join entry e on e.id = n.value order by n.key`),
    // `+?`: with a bare parameter as the limit, SQLite would compile the query again for every call.
    byCid: rows(`select ${ENTRY} from entry e where e.cid = ? limit +?`),
    // ?1: the length of each cid, and the path. ?2: the cids, at equal distances. The rows of one key come oldest first.
    withKeys: rows(
      `select n.key, e.page, e.size, e.mime, e.modified from json_each(?1) n cross join entry e
       on e.cid = substr(?2, n.key * ${MAX_CID_BYTES} + 1, n.value ->> 0) and e.path = n.value ->> 1`
    ),
    // `cross` in this and the next ones, or SQLite goes through all entries by their time.
    byWords: rows(
      `select ${ENTRY} from (select rowid as id from entry_words where entry_words match ? order by rowid desc limit ?) c
       cross join entry e on e.id = c.id where ${FITS} limit ?`
    ),
    // The largest ones of a size, and the newest ones since a time: 0 of those that are not asked for.
    bySizeOrTime: rows(
      `select ${ENTRY} from (
         select id from (select id from entry where size between ? and ? order by size desc limit ?)
         union select id from (select id from entry where modified >= ? order by modified desc limit ?)
       ) c cross join entry e on e.id = c.id where ${FITS} order by e.modified desc limit ?`
    ),
    newest: rows(
      `select ${ENTRY} from (select id from entry order by id desc limit ?) c cross join entry e on e.id = c.id where ${FITS} limit ?`
    ),
    // Whether there are more than so many; counted in an index alone.
    moreWithWords: prepare('select 1 from entry_words where entry_words match ? limit 1 offset ?'),
    moreOfSize: prepare('select 1 from entry where size between ? and ? limit 1 offset ?'),
    moreOfTime: prepare('select 1 from entry where modified >= ? limit 1 offset ?')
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
