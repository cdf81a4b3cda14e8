/**
 * Detects that another program has deleted, replaced or overwritten the files of an open database, which
 * SQLite does not notice.
 *
 * The files are never opened here, because closing a descriptor would release SQLite's locks.
 */
import { type BigIntStats, existsSync, realpathSync, statSync } from 'node:fs'
import { dirname } from 'node:path'
import { diskGateOfRealPath } from '../os/disks.ts'
import { DATABASE_FILE_SUFFIXES } from './database.ts'

export class ExternalChangeDetector {
  readonly #paths: string[]
  readonly #trustsTimes: boolean
  #last: Array<BigIntStats | undefined>

  /** @param isWrittenUnannounced - whether another thread may write at any time */
  constructor(path: string, isWrittenUnannounced: boolean) {
    this.#paths = existsSync(`${path}-wal`)
      ? DATABASE_FILE_SUFFIXES.map(suffix => path + suffix).filter(existsSync)
      : [path]
    // Windows and network disks may update the mtime long after the write.
    this.#trustsTimes =
      !isWrittenUnannounced &&
      process.platform !== 'win32' &&
      diskGateOfRealPath(realpathSync.native(dirname(path))) === undefined
    this.#last = this.#read()
  }

  /**
   * Compares the files' metadata with that of the previous call.
   *
   * @param isOwnChange - whether SQLite may have changed the database (0), its log (1) or its shared memory
   * (2) since then
   */
  detectChange(isOwnChange: (file: number) => boolean): 'deleted' | 'replaced' | 'overwritten' | undefined {
    const earlier = this.#last
    this.#last = this.#read()
    for (const [file, before] of earlier.entries()) {
      const now = this.#last[file]
      if (before === undefined) continue
      if (now === undefined) return 'deleted'
      // On FAT, an empty file may get a new inode number when its first byte is written.
      if (now.ino !== before.ino && before.size > 0n) return 'replaced'
      // A shorter file is legitimate only for the write-ahead log, which SQLite truncates. The shared
      // memory's mtime is ignored, because readers also write to it.
      if (now.size < before.size && (file !== 1 || !isOwnChange(file))) return 'overwritten'
      if (this.#trustsTimes && file !== 2 && now.mtimeNs !== before.mtimeNs && !isOwnChange(file))
        return 'overwritten'
    }
    return undefined
  }

  #read(): Array<BigIntStats | undefined> {
    return this.#paths.map(path => statSync(path, { bigint: true, throwIfNoEntry: false }))
  }
}
