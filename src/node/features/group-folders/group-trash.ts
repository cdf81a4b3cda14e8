/**
 * Moves this device's files in a group folder to the trash of its subfolder, and restores them.
 */
import { basename, dirname, join, relative, sep } from 'node:path'
import type { Clock } from '../../../base/ports.ts'
import { badInputError, conflictError, notFoundError } from '../../api/errors.ts'
import type { GroupFolder } from '../../api/group-folder-shapes.ts'
import type { GroupTrashApi, TrashPaths } from '../../api/group-shapes.ts'
import { firstUsable } from '../../files/placement/chooser.ts'
import type { ExpectedFileState, PartFiles } from '../../files/saving/ports.ts'
import { TRASH_FOLDER } from '../../files/saving/trash-rules.ts'
import { pathInside } from '../../paths.ts'
import { KeyedTaskQueue } from '../../timing/keyed-task-queue.ts'
import { timeLimit } from '../../timing/time-limit.ts'
import { findFolderByIdOrName } from './folder-rules.ts'

/** How long a response waits for the rescan that updates the listings, in ms. */
const SCAN_MS = 2_000

export interface GroupTrashPorts {
  folders(): Promise<GroupFolder[]>
  files: Pick<PartFiles, 'lstat' | 'list' | 'move' | 'trash'>
  scan(share: string, signal: AbortSignal): Promise<unknown>
  clock: Clock
  onChange(): void
  onError(error: unknown): void
}

type OwnFile = ExpectedFileState & { path: string }

export class GroupTrash implements GroupTrashApi {
  readonly #ports: GroupTrashPorts
  readonly #queue = new KeyedTaskQueue<'all'>(1)

  constructor(ports: GroupTrashPorts) {
    this.#ports = ports
  }

  add(folder: string, paths: readonly string[]): Promise<TrashPaths> {
    const { files, clock, onError } = this.#ports
    return this.#moveOwnFiles(folder, paths, async (root, found) => {
      const at = clock.now()
      const done: string[] = []
      try {
        for (const { path, ...expected } of found) {
          if (originOf(root, path) !== undefined)
            throw badInputError('paths', `${path} is already in the trash`)
          const trashed = await files.trash.prepare(root, path, { at, size: expected.size })
          if (!(await files.trash.add(root, path, { ...expected, trashed })))
            throw conflictError(`${path} is being modified; try again`, 'file-in-use')
          done.push(trashed)
        }
      } catch (error) {
        for (const trashed of done) await this.#restoreFile(root, trashed).catch(onError)
        throw error
      }
      await files.trash.prune(root, at, at).catch(onError)
      return done
    })
  }

  restore(folder: string, paths: readonly string[]): Promise<TrashPaths> {
    return this.#moveOwnFiles(folder, paths, (root, found) =>
      Array.fromAsync(found, ({ path }) => this.#restoreFile(root, path))
    )
  }

  #moveOwnFiles(
    named: string,
    paths: readonly string[],
    move: (root: string, found: OwnFile[]) => Promise<string[]>
  ): Promise<TrashPaths> {
    const { folders, scan, onChange, onError } = this.#ports
    return this.#queue.run('all', async () => {
      const { name, own } = findFolderByIdOrName(named, await folders())
      if (own === null) throw conflictError(`this device has no subfolder in ${name}`)
      const moved = await move(
        own.path,
        await Array.fromAsync(new Set(paths), path => this.#find(own.path, path))
      )
      using limit = timeLimit(this.#ports.clock, SCAN_MS)
      if (own.share !== null) await scan(own.share, limit.signal).catch(onError)
      onChange()
      return { paths: moved.map(path => pathInside(dirname(own.path), path)) }
    })
  }

  /** Resolves a listed path to a file. Does not follow symlinks, which could lead out of the subfolder. */
  async #find(root: string, listed: string): Promise<OwnFile> {
    const { files } = this.#ports
    const [top = '', ...names] = listed.split('/')
    const isPlain = names.every(name => name === basename(name) && !/^\.{0,2}$|\0/.test(name))
    if (!isPlain || top.normalize() !== basename(root).normalize())
      throw badInputError('paths', `${listed} is not in your own subfolder, ${basename(root)}`)
    let path = root
    let stats = await files.lstat(path)
    for (const name of names) {
      if (stats?.kind !== 'folder') throw notFoundError(`${listed} was not found`, 'path-missing')
      path = join(path, await this.#nameOnDisk(path, name))
      stats = await files.lstat(path)
    }
    if (stats === undefined) throw notFoundError(`${listed} was not found`, 'path-missing')
    if (stats.kind !== 'file') throw badInputError('paths', `${listed} is not a regular file`)
    return { path, stamp: stats.stamp, size: stats.size }
  }

  /** Returns the name as it is spelled on disk. Listings use Unicode NFC, but the file system may not. */
  async #nameOnDisk(folder: string, name: string): Promise<string> {
    const { files } = this.#ports
    if (await files.lstat(join(folder, name))) return name
    return (await files.list(folder)).find(each => each.name.normalize() === name)?.name ?? name
  }

  async #restoreFile(root: string, trashed: string): Promise<string> {
    const { files } = this.#ports
    const origin = originOf(root, trashed)
    if (origin === undefined) throw badInputError('paths', `${trashed} is not in the trash`)
    const to = await firstUsable(origin, async path => !(await files.lstat(path)))
    await files.move(trashed, to)
    return to
  }
}

/** Returns the original path of a trashed file. Undefined if `path` is not in the trash. */
function originOf(root: string, path: string): string | undefined {
  const [top, _time, ...names] = relative(root, path).split(sep)
  return top === TRASH_FOLDER && names.length > 0 ? join(root, ...names) : undefined
}
