/**
 * Files that somebody gives to this node by their bytes: kept in one folder among the downloads, which is shared.
 */
import { join } from 'node:path'
import type { AddedFile, FileToAdd } from '../api/api.ts'
import { badInput, NodeError } from '../api/errors.ts'
import { TaskLanes } from '../timing/task-lanes.ts'
import type { Shares } from './shares.ts'

/** Others see this name. */
export const SHARED_FOLDER = 'shared'

export interface FileWriter {
  /**
   * Writes a file whole or not at all, beside what has its name already.
   *
   * @param names - folders in `folder`, then the file; any text
   * @throws NodeError `disk`; the reason of `signal`; what `bytes` throws
   */
  write(file: {
    folder: string
    names: readonly string[]
    bytes: AsyncIterable<Uint8Array>
    size: number | undefined
    signal: AbortSignal
  }): Promise<{ path: string; size: number }>
}

/** All but `remove` throw NodeError `disk`. */
export interface AddedFolders {
  /** False when something other than an empty folder is there. */
  createEmpty(path: string): Promise<boolean>
  /** Creates a folder that other users cannot read and no share includes. @returns its real path */
  createPrivate(path: string): Promise<string>
  /** Creates a folder if necessary, and excludes its content from every share of it or of a folder above. */
  exclude(path: string): Promise<void>
  /** Moves a file or folder into `folder`, numbering its name if that exists or is reserved. @returns its real path */
  move(from: string, folder: string, reserved: ReadonlySet<string>): Promise<string>
  /** Deletes a file or folder that may not exist. */
  remove(path: string): Promise<void>
}

export interface AddedFilesPorts {
  downloads: string
  shares: Pick<Shares, 'around' | 'share' | 'lookAt'>
  writer: FileWriter
  folders: Pick<AddedFolders, 'createEmpty'>
}

export class AddedFiles {
  readonly #ports: AddedFilesPorts
  /** Two first files must not both share the folder. */
  readonly #turns = new TaskLanes(1)

  constructor(ports: AddedFilesPorts) {
    this.#ports = ports
  }

  /** @throws NodeError `bad-input` for no name; `conflict` when the folder is withdrawn meanwhile; as `FileWriter.write` */
  async add({ path, bytes, size }: FileToAdd, { signal }: { signal: AbortSignal }): Promise<AddedFile> {
    const { writer, shares } = this.#ports
    const names = namesOf(path)
    const folder = await this.#turns.run(SHARED_FOLDER, () => this.#sharedFolder())
    const added = await writer.write({ folder, names, bytes, size, signal })
    if ((await shares.around(folder)) === undefined)
      throw new NodeError({
        code: 'conflict',
        message: `${added.path} was saved, but its folder is no longer shared`
      })
    shares.lookAt(added.path)
    return added
  }

  /** Only an empty folder is newly shared: one with files may have been withdrawn, or belong to someone else. */
  async #sharedFolder(): Promise<string> {
    const { downloads, shares, folders } = this.#ports
    for (let number = 1; ; number++) {
      const folder = join(downloads, number === 1 ? SHARED_FOLDER : `${SHARED_FOLDER} (${number})`)
      if ((await shares.around(folder)) !== undefined) return folder
      if (!(await folders.createEmpty(folder))) continue
      await shares.share(folder, { to: 'all' })
      return folder
    }
  }
}

/** The folders of an uploaded file, then its name. @throws NodeError `bad-input` when there is none */
export function namesOf(path: string): string[] {
  const names = path.split('/').filter(name => name !== '')
  if (names.length === 0) throw badInput('path', 'the file needs a name, such as summer.jpg')
  return names
}
