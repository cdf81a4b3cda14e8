/**
 * `versions.db`: the signed versions of saved folders. It is created by the first write.
 *
 * It is a database because a JSON file would be rewritten for each of thousands of folders.
 */
import { stoppingError } from '../../node/api/errors.ts'
import type { FolderRecord, FolderRecordStore } from '../../node/files/versions/ports.ts'
import { folderKeyOf, type OwnedFolder } from '../../node/files/versions/version-rules.ts'
import { DatabaseFile } from './database-file.ts'

const SCHEMA = 'create table folders (key text primary key, json text not null) strict'

export class SqliteFolderRecordStore implements FolderRecordStore {
  readonly #file: DatabaseFile
  #isClosed = false

  /** @param onCorrupt - receives the path to which a damaged file was moved */
  constructor(path: string, onCorrupt?: (path: string, error: unknown) => void) {
    this.#file = new DatabaseFile(path, { migrations: [SCHEMA], synchronous: 'normal', onCorrupt })
  }

  load(): FolderRecord[] {
    const file = this.#file
    const rows = file.exists ? file.runWithRecovery(() => file.sql('select json from folders').all()) : []

    const revive = (key: string, value: string): unknown =>
      key === 'envelope' ? new Uint8Array(Buffer.from(value, 'base64')) : value
    return rows.map(({ json }) => JSON.parse(json as string, revive))
  }

  save(records: readonly FolderRecord[], isDurable: boolean): void {
    const replace = (key: string, value: Uint8Array): unknown =>
      key === 'envelope' ? Buffer.from(value).toString('base64') : value

    this.#write(isDurable, () => {
      const put = this.#file.sql('insert or replace into folders values (?, ?)')
      for (const record of records) put.run(folderKeyOf(record), JSON.stringify(record, replace))
    })
  }

  delete(folders: readonly OwnedFolder[]): void {
    this.#write(false, () => {
      for (const folder of folders)
        this.#file.sql('delete from folders where key = ?').run(folderKeyOf(folder))
    })
  }

  close(): void {
    this.#isClosed = true
    this.#file.close()
  }

  #write(isDurable: boolean, run: () => void): void {
    if (this.#isClosed) throw stoppingError()

    const file = this.#file
    file.runWithRecovery(() => file.connection.exec(`pragma synchronous = ${isDurable ? 'full' : 'normal'}`))
    file.write(run)
  }
}
