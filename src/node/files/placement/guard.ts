/**
 * Keeps received files out of the data folder, where they could replace the node's key or change its
 * settings.
 */
import { badInputError, type NodeError } from '../../api/errors.ts'
import { containsRealPath } from '../../paths.ts'

export interface GuardedFolders {
  /** This node's data folder and, for a temporary node, that of the user's main node. */
  data: readonly string[]
  /** Stays writable if it is below a data folder. */
  downloads: string
}

/** Resolves the symlinks in a path, whether or not the path exists. */
type RealPath = (path: string) => Promise<string>

export class DataFolderGuard {
  readonly #folders: GuardedFolders
  readonly #realPath: RealPath
  /** The real paths of the node's temporary folders that are in use. */
  readonly #scratch = new Set<string>()
  #realData: Promise<string[]> | undefined

  constructor(folders: GuardedFolders, realPath: RealPath) {
    this.#folders = folders
    this.#realPath = realPath
  }

  /**
   * Whether received files must not be saved at a path. The paths below an allowed folder need their own
   * checks.
   *
   * @param owner - the owner of the download; the node stores its replicas and previews in the data folder
   */
  async forbids(path: string, owner?: string): Promise<boolean> {
    if (owner === 'replica' || owner === 'preview') return false

    const real = await this.#realPath(path)
    const enclosing = (await this.#dataFolders()).filter(data => containsRealPath(data, real))
    if (enclosing.length === 0) return false
    if (this.#scratch.values().some(folder => containsRealPath(folder, real))) return false

    const downloads = await this.#realPath(this.#folders.downloads)
    return !containsRealPath(downloads, real) || enclosing.some(data => containsRealPath(downloads, data))
  }

  /** @throws NodeError `bad-input` for the request's `field`, if the guard forbids the path */
  async check(
    path: string,
    { field, owner }: { field?: string; owner?: string | undefined } = {}
  ): Promise<void> {
    if (await this.forbids(path, owner)) throw insideDataFolderError(path, field)
  }

  /**
   * Checks the directory of a follow or a group folder. These manage everything below it, so it must not
   * contain a data folder either.
   *
   * @throws NodeError `bad-input`
   */
  async checkTree(path: string): Promise<void> {
    const real = await this.#realPath(path)
    const containsData = (await this.#dataFolders()).some(data => containsRealPath(real, data))

    if (containsData || (await this.forbids(real)))
      throw badInputError('output', `${path} overlaps the data folder of this node`, 'data-folder')
  }

  /** Allows downloads into a temporary folder that the node has created, until the result is disposed. */
  async allowScratchFolder(path: string): Promise<Disposable> {
    const real = await this.#realPath(path)
    this.#scratch.add(real)
    return { [Symbol.dispose]: () => void this.#scratch.delete(real) }
  }

  /** Resolves the data folders once, because a node stops when its data folder moves. */
  #dataFolders(): Promise<string[]> {
    this.#realData ??= Promise.all(this.#folders.data.map(data => this.#realPath(data)))
    return this.#realData
  }
}

export function insideDataFolderError(path: string, field = 'output'): NodeError {
  return badInputError(field, `${path} is inside the data folder of this node`, 'data-folder')
}
