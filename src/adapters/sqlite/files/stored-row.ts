/**
 * A row of the table `file`. Its derived values are computed only when they are needed.
 */
import { sep } from 'node:path'
import type { FileRow, SectionKey, WithholdReason } from '../../../node/network/library/ports.ts'
import { fileStampOf } from '../../../node/network/local-content/file-stamp.ts'
import type { FileMetadata } from '../../../node/network/local-content/ports.ts'
import type { Entry } from '../../../wire/entry.ts'
import type { MusicMetadata } from '../../../wire/tags.ts'
import { joinPath, unescapeName } from './schema.ts'

/**
 * Selects rows of the `file` table, aliased as `f`; the caller appends `where …`. With a join instead of the
 * subquery, SQLite would recompile the statement for each new parameter.
 */
export const SELECT_ROWS = `
  select f.id, (select path from folder where id = f.folder), f.name, f.cid, f.size, f.mime, f.modified, f.stamp, f.status,
    f.written, f.absolute, f.since, f.tags, f.withheld, f.folder, f.key
  from file f`

export type FileRowColumns = [
  id: number,
  folderPath: string | null,
  name: string,
  cid: string,
  size: number,
  mime: string,
  modified: number,
  stamp: string | null,
  status: string | null,
  written: string | null,
  absolute: string | null,
  since: number | null,
  tags: string | null,
  withheld: WithholdReason | null,
  folder: number,
  key: number
]

/** Parses the output of `fileStampOf`. */
const STAMP = /^\d+-(-?\d+)(?:-(-?\d+)-(-?\d+))?$/

export class StoredRow implements FileRow {
  readonly columns: FileRowColumns
  readonly path: string
  readonly #section: SectionKey

  constructor(section: SectionKey, columns: FileRowColumns) {
    this.#section = section
    this.columns = columns
    this.path = joinPath(columns[1] ?? '', unescapeName(columns[2]))
  }

  get id(): number {
    return this.columns[0]
  }

  get section(): string {
    return this.#section.id
  }

  get cid(): string {
    return this.columns[3]
  }

  get size(): number {
    return this.columns[4]
  }

  get since(): number | null {
    return this.columns[11]
  }

  get tags(): MusicMetadata | undefined {
    return parseStoredTags(this.columns[12])
  }

  get withheld(): WithholdReason | undefined {
    return this.columns[13] ?? undefined
  }

  get absolute(): string {
    return this.columns[10] ?? absolutePathOf(this.#section.root, this.path)
  }

  get entry(): Entry {
    const [, , , cid, size, mime, modified] = this.columns
    const path = joinPath(this.#section.name, this.path)
    return { cid, name: path.slice(path.lastIndexOf('/') + 1), path, size, mime, modified }
  }

  get file(): FileMetadata | undefined {
    const [, , , cid, size, , , stamp, status, written] = this.columns
    const [, mtimeNs, inode, birthtimeNs = 0] = STAMP.exec(stamp ?? '') ?? []
    if (mtimeNs === undefined) return undefined
    return {
      absolute: this.absolute,
      size,
      mtimeNs: BigInt(mtimeNs),
      inode: BigInt.asUintN(64, BigInt(inode ?? 0)),
      birthtimeNs: BigInt(birthtimeNs),
      ...(inode === undefined && { isRenumbered: true }),
      ...(status !== null && { status }),
      ...(written !== null && { written: { cid, stamp: written, digests: null } })
    }
  }

  matchesFile(file: FileMetadata): boolean {
    const [, , , cid, , , , stamp, status, written] = this.columns
    if (this.absolute !== file.absolute) return false
    if (file.written !== undefined) return written === file.written.stamp && cid === file.written.cid
    return stamp === fileStampOf(file) && status === (file.status ?? null)
  }
}

export function absolutePathOf(root: string, path: string): string {
  if (path === '') return root
  return (root.endsWith(sep) ? root : root + sep) + (sep === '/' ? path : path.replaceAll('/', sep))
}

export function parseStoredTags(stored: string | null): MusicMetadata | undefined {
  return stored ? JSON.parse(stored) : undefined
}
