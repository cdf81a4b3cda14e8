/**
 * Which hit a person most likely means, by its names and tags alone. The integer part of a score is its class; hits of one class
 * count as similar.
 */
import { compareNames } from '../base/hit-folders.ts'
import { artistsOf, type TaggedEntry } from '../wire/tags.ts'
import { comparedPieces, joinPiece, keyOf, splitExtension, withoutTrackNumber } from './name-pieces.ts'
import type { ParsedQuery } from './query-text.ts'
import { queryWordsOf } from './words.ts'

const EQUAL_FILE = 6
/** Also an album or an artist. */
const EQUAL_FOLDER = 5
const EQUAL_WITHOUT_NUMBER = 4
const IN_ORDER = 3
/** Scattered over names that have no other words, as `cure love song` in `Cure/07 Love Song.mp3`. */
const WHOLE_NAMES = 2
const SCATTERED = 1
/** Within a class. */
const FILE_WEIGHT = 0.99
const FOLDER_WEIGHT = 0.9
const SAME_SPELLING = 0.5
/** A folder with a thousand subfolders must not hide a small one of the same name. */
const DIRECTLY_INSIDE = 0.01

/** How one name fits the query. */
interface Fit {
  /** 0 unless it has all pieces in order. */
  score: number
  /** For each piece of the query: 0 if the name lacks it, or else the part of the name that the query covers. */
  shares: number[]
  weight: number
}

/** The hits, best first; equal ones in the order of their paths. For a query of filters alone, the order stays. */
export function rank<H extends { entry: TaggedEntry }>(
  query: ParsedQuery,
  hits: readonly H[]
): Array<H & { score: number }> {
  const scorer = new Scorer(query)
  const scored = hits.map(hit => ({ ...hit, score: scorer.score(hit.entry) }))
  if (query.pieces.length === 0) return scored
  return scored.sort((a, b) => b.score - a.score || compareNames(a.entry.path, b.entry.path))
}

/**
 * Many files are called `readme`. If several have the name of the query, none of them is a more likely target than a folder of that
 * name, so one hit of that folder comes first.
 *
 * @param ranked - by class
 */
export function withEqualFolderFirst<Ranked extends { score: number }>(
  ranked: readonly Ranked[],
  mayLead: (hit: Ranked) => boolean = () => true
): readonly Ranked[] {
  const at = ranked.findIndex(({ score }) => score < EQUAL_FILE)
  const folder = ranked[at]
  const isMoved = at > 1 && folder !== undefined && folder.score >= EQUAL_FOLDER && mayLead(folder)
  return isMoved ? [folder, ...ranked.toSpliced(at, 1)] : ranked
}

export class Scorer {
  readonly #pieces: readonly string[]
  readonly #key: string
  readonly #words: number
  readonly #typed: string
  readonly #endings = new Map<string, string[]>()
  readonly #noFit: Fit
  readonly #folders = new Map<string, Fit>()

  constructor({ pieces, words, terms, filters }: ParsedQuery) {
    this.#pieces = pieces
    this.#key = keyOf(pieces)
    this.#noFit = { score: 0, shares: pieces.map(() => 0), weight: 0 }
    this.#words = words.length
    this.#typed = terms
      .filter(term => !filters.includes(term) && !term.startsWith('-'))
      .join(' ')
      .replaceAll('"', '')
      .toLowerCase()
  }

  score({ name, path, mime, tags }: TaggedEntry): number {
    if (this.#pieces.length === 0) return 0
    const folders = [
      ...path.split('/').slice(0, -1),
      ...artistsOf(tags),
      ...(tags?.album ? [tags.album] : [])
    ]
    const fits = [
      ...folders.map(folder => this.#ofFolder(folder)),
      // The entry of a shared folder comes before its files.
      ...(mime === 'inode/directory'
        ? [this.#fit(name, EQUAL_FOLDER + 0.1, FILE_WEIGHT)]
        : this.#ofFile(name)),
      ...(tags?.title ? [this.#fit(tags.title, EQUAL_FILE, FILE_WEIGHT)] : [])
    ]
    const best = Math.max(...fits.map(({ score }) => score))
    const parent = fits[path.split('/').length - 2]
    if (best > 0) return best >= EQUAL_FOLDER && best === parent?.score ? best + DIRECTLY_INSIDE : best
    const isWhole = this.#pieces.every((_, i) => fits.some(({ shares }) => shares[i] === 1))
    const sum = this.#pieces.reduce(
      (total, _, i) => total + Math.max(...fits.map(({ shares, weight }) => (shares[i] as number) * weight)),
      0
    )
    return (isWhole ? WHOLE_NAMES : SCATTERED) + sum / this.#pieces.length
  }

  #ofFolder(name: string): Fit {
    const fit = this.#folders.get(name) ?? this.#fit(name, EQUAL_FOLDER, FOLDER_WEIGHT)
    this.#folders.set(name, fit)
    return fit
  }

  #ofFile(name: string): Fit[] {
    const [stem, extension] = splitExtension(name)
    const pieces = comparedPieces(stem)
    const title = withoutTrackNumber(pieces)
    const ending = this.#endings.get(extension) ?? comparedPieces(extension)
    this.#endings.set(extension, ending)
    const fits = [this.#fit(stem, EQUAL_FILE, FILE_WEIGHT, pieces)]
    if (title !== undefined && fits[0] !== this.#noFit)
      fits.push(this.#fit(stem, EQUAL_WITHOUT_NUMBER, FILE_WEIGHT, title))
    if (ending.length === 0 || !this.#key.includes(keyOf(ending))) return fits
    // An extension by itself says nothing about a name.
    fits.push({ ...this.#fit(extension, 0, FILE_WEIGHT, ending), score: 0 })
    if (this.#pieces.length > ending.length)
      fits.push({
        ...this.#fit(name, EQUAL_FILE + 0.1, FILE_WEIGHT, [...pieces, ...ending]),
        shares: this.#noFit.shares
      })
    return fits
  }

  #fit(name: string, ifEqual: number, weight: number, pieces = comparedPieces(name)): Fit {
    const isRelated = (piece: string): boolean =>
      this.#key.startsWith(piece) || this.#pieces.some(wanted => fitsPiece(piece, wanted))
    if (!pieces.some(isRelated)) return this.#noFit
    const covered = pieces.filter(piece => this.#pieces.some(wanted => fitsPiece(piece, wanted))).length
    const shares = this.#pieces.map(wanted =>
      pieces.some(piece => fitsPiece(piece, wanted)) ? covered / pieces.length : 0
    )
    if (keyOf(pieces) === this.#key)
      return { score: ifEqual + (name.toLowerCase() === this.#typed ? SAME_SPELLING : 0), shares, weight }
    if (!pieces.some((_, start) => this.#startsAt(pieces, start))) return { score: 0, shares, weight }
    const otherWords = Math.max(0, queryWordsOf(name).length - this.#words)
    return { score: IN_ORDER + weight / (1 + otherWords), shares, weight }
  }

  /** The query may split a word that the name joins, or the reverse. */
  #startsAt(pieces: readonly string[], start: number): boolean {
    if (this.#pieces.every((wanted, i) => fitsPiece(pieces[start + i] ?? '', wanted))) return true
    for (let key = '', i = start; i < pieces.length && this.#key.startsWith(key); i++) {
      key = joinPiece(key, pieces[i] as string)
      if (key === this.#key) return true
    }
    return false
  }
}

function fitsPiece(piece: string, wanted: string): boolean {
  return piece === wanted || (wanted.endsWith('*') && piece.startsWith(wanted.slice(0, -1)))
}
