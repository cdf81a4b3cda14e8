/**
 * What a reshared download may offer: the files that were fetched from a public source, each for as long as it is what was
 * fetched. Once other bytes are in its place they are the user's own, and nothing from there is offered until it is fetched again.
 */
import { join, relative, sep } from 'node:path'
import { type Copy, isFolderRow, type PlacedIndex, placeOf, type Row } from '../placed/placed-index.ts'
import type { SavedShare } from './share-ports.ts'
import { isInside } from './share-refusals.ts'

export class FinishedFiles {
  readonly #saved: SavedShare
  readonly #placed: PlacedIndex

  /** @param saved - of kind `download` */
  constructor(saved: SavedShare, placed: PlacedIndex) {
    this.#saved = saved
    this.#placed = placed
  }

  /** Whether a file was fetched to this path inside, whatever is there now. A file by itself has the empty path. */
  has(path: string): boolean {
    return this.#rowsAt(path).length > 0
  }

  hasBelow(folder: string): boolean {
    return this.#copiesAt(folder).some(({ copy, inside }) =>
      Iterator.from(this.#placed.below(copy.id, inside)).some(isFetched)
    )
  }

  /** `changed`: other bytes have been there since. Undefined if nothing was fetched to this path. */
  stateAt(path: string): 'fetched' | 'changed' | undefined {
    const rows = this.#rowsAt(path)
    if (rows.length === 0) return undefined
    return rows.every(({ row }) => row.origin === 'changed') ? 'changed' : 'fetched'
  }

  /** Absolute. */
  *paths(): Iterable<string> {
    for (const { id, root, share } of this.#placed.copies({ share: this.#saved.id }))
      for (const row of this.#placed.rows(id))
        if (isFetched(row)) yield join(share?.real ?? root, placeOf(row))
  }

  /** Whether the file at a path is what was fetched. If it is not, that is remembered. */
  onHashed(path: string, cid: string): boolean {
    const rows = this.#rowsAt(path).filter(({ row }) => row.origin === 'public')
    if (rows.some(({ row }) => row.written?.cid === cid)) return true
    // Version 0.1.0 did not save what was fetched: then it is this.
    const unknown = rows.find(({ row }) => row.written?.cid === '')
    for (const { copy, row } of unknown === undefined ? rows : [unknown]) {
      const written = row.written && { ...row.written, cid }
      this.#placed.write(copy.id, { rows: [unknown ? { ...row, written } : { ...row, origin: 'changed' }] })
    }
    return unknown !== undefined
  }

  #rowsAt(path: string): Array<{ copy: Copy; row: Row }> {
    return this.#copiesAt(path).flatMap(({ copy, inside }) =>
      this.#placed
        .at(copy.id, inside)
        .flatMap(row => (isFetched(row) && placeOf(row).normalize() === inside ? { copy, row } : []))
    )
  }

  #copiesAt(path: string): Array<{ copy: Copy; inside: string }> {
    const { id, path: root } = this.#saved
    return this.#placed.copies({ share: id }).flatMap(copy => {
      const real = copy.share?.real ?? copy.root
      if (real === root) return { copy, inside: path }
      const absolute = join(root, path)
      return isInside(real, absolute)
        ? { copy, inside: relative(real, absolute).replaceAll(sep, '/').normalize() }
        : []
    })
  }
}

/** What the author has withdrawn is not offered, even if it stays on this disk. */
export function isFetched(row: Row): boolean {
  const isPublic = row.origin === 'public' || row.origin === 'changed'
  return isPublic && row.written !== null && row.wanted !== null && !isFolderRow(row)
}
