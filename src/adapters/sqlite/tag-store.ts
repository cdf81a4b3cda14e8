/**
 * The tags of shared music, and an index of their words. A database of its own, which is created when a share first needs it.
 */
import { randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import type { DatabaseSync, SQLOutputValue } from 'node:sqlite'
import { type ParsedQuery, requiredTags, stepSearch, wordsOf } from '../../catalog/index.ts'
import type { TagStore, Track } from '../../node/share/tags/ports.ts'
import { TAG_FIELDS, type TagField, type Tags, tagTexts } from '../../wire/tags.ts'
import { connect } from './connection.ts'
import { inTransaction, isDamage, isUnusable, makeFile, setDatabaseAside } from './database.ts'
import { cheapPrefixes } from './prefixes.ts'
import { matchText, rowWords } from './row-words.ts'

/** Tracks examined in one step. */
const STEP = 500

/**
 * The upper 32 bits of a track's id are the number of its share, and the rest counts within the share, so that a cursor says
 * nothing about the tracks of other shares. Tracks without tags have no words.
 */
const SCHEMA = `
  pragma journal_mode = wal;
  pragma synchronous = normal;
  pragma cache_size = -8000;
  create table if not exists share (number integer primary key, id text not null unique, added integer not null) strict;
  create table if not exists track (
    id integer primary key, share text not null, path text not null, cid text not null, tags text not null, unique (share, path)
  ) strict;
  create index if not exists track_by_cid on track (substr(cid, -12));
  create virtual table if not exists track_words using fts5 (
    words, content = '', contentless_delete = 1, detail = none, tokenize = "ascii tokenchars '@/.+-_'"
  );
  create virtual table temp.occurrence using fts5vocab (main, track_words, instance);
`
const IDS_PER_SHARE = 2 ** 32
/** Of every track, so that a query which the index cannot narrow visits them all. */
const PROVIDER = 0

type Row = Record<string, SQLOutputValue>
type Statements = ReturnType<typeof prepare>

export interface TagStoreOptions {
  /** The file is on a network disk. */
  onNetwork?: boolean
  /** Receives the path to which a damaged database was moved. The store is empty afterwards. */
  onCorrupt?(path: string, error: unknown): void
}

export class SqliteTagStore implements TagStore {
  readonly #path: string
  readonly #options: TagStoreOptions
  #sql: Statements | undefined
  /** Prefix of cursors. */
  #run = ''

  constructor(path: string, options: TagStoreOptions = {}) {
    this.#path = path
    this.#options = options
  }

  tagsOf(cid: string): Tags | undefined {
    const row = this.#use(sql => sql.byCid.get({ cid }))
    return row && trackOf(row).tags
  }

  has({ share, path, cid }: Omit<Track, 'tags'>): boolean {
    return this.#use(sql => sql.byPath.get(share, path))?.cid === cid
  }

  put(tracks: ReadonlyArray<Track & { mime: string }>): void {
    this.#write(tracks, (sql, track) => {
      const { share, path, cid, tags } = track
      const old = sql.byPath.get(share, path)
      if (old !== undefined) remove(sql, old)
      if (sql.countTrack.run(share).changes === 0) sql.addShare.run(share)
      const { base, added } = idsOf(sql, share)
      sql.add.run(base + added, share, path, cid, JSON.stringify(tags))
      if (tagTexts(tags).length > 0) sql.addWords.run(base + added, trackWords(track))
    })
  }

  /** Each step reads one share, in the order of their ids. The cursor is that id and the position in the share. */
  search(
    query: ParsedQuery,
    shares: readonly string[],
    cursor: string | undefined,
    take: (track: Track) => boolean
  ): string | undefined {
    const [current = '', position] = cursor?.split('.') ?? []
    const [share, nextShare] = shares.filter(id => id >= current).sort()
    if (share === undefined) return undefined
    const rest = this.#use(sql => {
      const { base, added } = idsOf(sql, share)
      return stepSearch(
        { run: this.#run, nextId: added + 1 },
        share === current ? position : undefined,
        ({ floor, below }) => {
          const rows = sql.matching.all(
            tagMatchText(sql, query),
            BigInt(base + floor),
            BigInt(base + Math.min(below, added + 1))
          )
          const next = rows.find((row, i) => i === STEP || !take(trackOf(row)))
          return next && (next.id as number) - base + 1
        }
      )
    })
    return rest === undefined ? nextShare : `${share}.${rest}`
  }

  *sweep(isGone: (track: Track) => boolean): Generator<void> {
    if (!existsSync(this.#path)) return
    for (let after: SQLOutputValue | undefined = 0; after !== undefined; yield) {
      const rows: Row[] = this.#use(sql => sql.after.all(after as number))
      this.#write(
        rows.filter(row => isGone(trackOf(row))),
        remove
      )
      after = rows.at(-1)?.id
    }
  }

  /** It is opened again on its next use. */
  close(): void {
    this.#sql?.database.close()
    this.#sql = undefined
  }

  #write<Item>(items: readonly Item[], write: (sql: Statements, item: Item) => void): void {
    if (items.length === 0) return
    this.#use(sql =>
      inTransaction(sql.database, () => {
        for (const item of items) write(sql, item)
      })
    )
  }

  /** If the database is damaged, runs once more on a new one. */
  #use<Result>(run: (sql: Statements) => Result): Result {
    try {
      return run(this.#open())
    } catch (error) {
      if (!(this.#sql === undefined ? isUnusable(error) : isDamage(error))) throw error
      this.close()
      const aside = setDatabaseAside(this.#path)
      this.#options.onCorrupt?.(aside, error)
      return run(this.#open())
    }
  }

  #open(): Statements {
    if (this.#sql !== undefined) return this.#sql
    makeFile(this.#path)
    using opened = new DisposableStack()
    const database = opened.use(connect(this.#path))
    // A network disk may lack the shared memory that the log otherwise needs.
    if (this.#options.onNetwork) database.exec('pragma locking_mode = exclusive')
    database.exec(SCHEMA)
    this.#sql = prepare(database)
    this.#run = randomBytes(4).toString('hex')
    opened.move()
    return this.#sql
  }
}

/** A share's tracks have the ids from `base + 1` to `base + added`. */
function idsOf(sql: Statements, share: string): { base: number; added: number } {
  const { number = 0, added = 0 } = sql.share.get(share) ?? {}
  return { base: Number(number) * IDS_PER_SHARE, added: Number(added) }
}

function remove(sql: Statements, { id }: Row): void {
  sql.remove.run(id as number)
  sql.removeWords.run(BigInt(id as number))
}

function trackOf({ share, path, cid, tags }: Row): Track {
  return { share, path, cid, tags: JSON.parse(tags as string) } as Track
}

/** Each word of a tag is also indexed with the tag's name. A column filter would read its occurrences in all columns. */
function trackWords(track: Track & { mime: string }): string {
  const words = TAG_FIELDS.flatMap(field =>
    wordsOf(track.tags[field] ?? '').flatMap(word => [word, inTag(field, word)])
  )
  return [rowWords(track, PROVIDER), ...words].join(' ')
}

function tagMatchText(sql: Statements, query: ParsedQuery): string {
  const filters = [...requiredTags(query)].map(([field, all]) =>
    all.map(({ value }) => ({
      ...value,
      words: value.words.map(word => inTag(field, word)),
      joined: new Map(
        value.joined.entries().map(([word, whole]) => [inTag(field, word), inTag(field, whole)])
      )
    }))
  )
  const choices = [[query], ...filters]
  const prefixes = cheapPrefixes(
    sql,
    choices.flat().flatMap(({ words }) => words)
  )
  const terms = choices
    .map(choice => [...new Set(choice.map(each => matchText(each, undefined, prefixes)))])
    .filter(texts => !texts.includes(undefined))
    .map(texts => `((${texts.join(') OR (')}))`)
  return terms.join(' AND ') || (matchText(query, PROVIDER, prefixes) as string)
}

function inTag(field: TagField, word: string): string {
  return `@${field}@${word}`
}

function prepare(database: DatabaseSync) {
  return {
    database,
    share: database.prepare('select number, added from share where id = +?'),
    addShare: database.prepare('insert into share (id, added) values (?, 1)'),
    countTrack: database.prepare('update share set added = added + 1 where id = +?'),
    byCid: database.prepare(
      'select * from track where substr(cid, -12) = substr(:cid, -12) and +cid = :cid limit 1'
    ),
    byPath: database.prepare('select id, cid from track where share = +? and path = +?'),
    after: database.prepare(`select * from track where id > ? order by id limit ${STEP}`),
    matching: database.prepare(`
      select track.* from track_words words cross join track on track.id = words.rowid
      where track_words match ? and words.rowid >= ? and words.rowid < ? order by words.rowid desc limit ${STEP + 1}`),
    occurrence: database.prepare(
      'select term from temp.occurrence where term >= ? and term <= ? limit 1 offset +?'
    ),
    add: database.prepare('insert into track values (?, ?, ?, ?, ?)'),
    addWords: database.prepare('insert into track_words (rowid, words) values (?, ?)'),
    remove: database.prepare('delete from track where id = ?'),
    removeWords: database.prepare('delete from track_words where rowid = ?')
  }
}
