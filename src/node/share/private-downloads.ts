/**
 * Keeps private downloads out of a share that they are saved in: files received with a code, from a restricted share, or decrypted.
 * This works by path; private-files.ts follows the finished files when they move.
 */
import type { SavedShare } from './share-ports.ts'

/** The suffix of a download that is saved beside an existing name. */
const NUMBER = / \(\d+\)/g

export class PrivateDownloads {
  readonly #saved: SavedShare
  readonly #paths: Set<string>
  /** Destinations of unfinished downloads, each with the cids that were shared there before. */
  readonly #pending: Map<string, { path: string; shared: Set<string> }>

  /** @param saved - kept up to date */
  constructor(saved: SavedShare) {
    this.#saved = saved
    this.#paths = new Set(saved.withheld)
    this.#pending = new Map(
      saved.incoming?.map(({ id, path, shared }) => [id, { path, shared: new Set(shared) }])
    )
  }

  /** All paths are inside the share. */
  isAt(path: string): boolean {
    return this.#paths.has(path)
  }

  mayBeIncoming(path: string, cid: string): boolean {
    return this.#pending.values().some(each => mayLandAt(each.path, path) && !each.shared.has(cid))
  }

  /** Withholds all new content at a destination, because the final names are not known yet. */
  begin(
    id: string,
    path: string,
    current: Iterable<{ path: string; entry: { cid: string } | undefined }>
  ): void {
    if (this.#pending.has(id)) return
    const shared = [...current].flatMap(file => (mayLandAt(path, file.path) ? (file.entry?.cid ?? []) : []))
    this.#pending.set(id, { path, shared: new Set(shared) })
    this.#save()
  }

  /** Narrows that to the files that the download wrote. */
  finish(id: string, paths: readonly string[]): void {
    this.#pending.delete(id)
    for (const path of paths) this.#paths.add(path)
    this.#save()
  }

  #save(): void {
    this.#saved.withheld = [...this.#paths]
    this.#saved.incoming = [...this.#pending].map(([id, { path, shared }]) => ({
      id,
      path,
      shared: [...shared]
    }))
  }
}

function mayLandAt(destination: string, path: string): boolean {
  return (
    destination === '' || `${path}/`.replace(NUMBER, '').startsWith(`${destination}/`.replace(NUMBER, ''))
  )
}
