/**
 * `restricted.db`: the cids that other nodes share privately with this node. It is created by the first
 * write.
 */
import { stoppingError } from '../../node/api/errors.ts'
import type { RestrictedCid, RestrictedCidStore } from '../../node/network/restricted/ports.ts'
import { DatabaseFile } from './database-file.ts'

/**
 * `peers` is a space-separated list. The `select` fails if an existing table of that name has other columns.
 */
const SCHEMA = `
  create table if not exists restricted (cid text primary key, name text, peers text not null) strict;
  select cid, name, peers from restricted limit 0;
`

export class SqliteRestrictedCidStore implements RestrictedCidStore {
  readonly #file: DatabaseFile
  #isClosed = false

  /** @param onCorrupt - receives the path to which a damaged file was moved */
  constructor(path: string, onCorrupt?: (path: string, error: unknown) => void) {
    // Creates the schema in `onOpen`, because a migration would write to existing files, which must stay
    // readable on a full disk.
    this.#file = new DatabaseFile(path, {
      migrations: [],
      synchronous: 'full',
      onOpen: connection => connection.exec(SCHEMA),
      onCorrupt
    })
  }

  get(cid: string): RestrictedCid | undefined {
    const file = this.#file
    if (!file.exists) return undefined
    if (this.#isClosed) throw stoppingError()
    const row = file.runWithRecovery(() =>
      file.sql('select name, peers from restricted where cid = +?').get(cid)
    ) as { name: string | null; peers: string } | undefined
    return row && { cid, name: row.name ?? undefined, peers: row.peers.match(/\S+/g) ?? [] }
  }

  put(cids: readonly RestrictedCid[]): void {
    if (this.#isClosed) throw stoppingError()
    this.#file.write(() => {
      const put = this.#file.sql('insert or replace into restricted values (?, ?, ?)')
      for (const { cid, name, peers } of cids) put.run(cid, name ?? null, peers.join(' '))
    })
  }

  close(): void {
    this.#isClosed = true
    this.#file.close()
  }
}
