/**
 * Files uploaded from a browser. They wait in a private folder until they are sent from there, or shared item by item.
 */
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { aborted } from '../../base/abort.ts'
import type { Random } from '../../base/ports.ts'
import type { AddedFile, Audience, DropEvent, DropsApi, FileToAdd, SharedDrop } from '../api/api.ts'
import { badInput, NodeError } from '../api/errors.ts'
import { temporaryNode } from '../temporary-node.ts'
import { TaskLanes } from '../timing/task-lanes.ts'
import { type AddedFolders, type FileWriter, namesOf } from './added-files.ts'
import type { ShareScanner } from './share-ports.ts'
import { pathInside } from './share-refusals.ts'
import type { Shares } from './shares.ts'

/** Among the downloads: where shared items are kept. */
const FOLDER = 'dropped'
const MAX_OPEN_DROPS = 64
/** Top-level files and folders of a shared drop. Each becomes a share. */
const MAX_ITEMS = 1_000
const ID_BYTES = 16

export interface DropPorts {
  downloads: string
  /** A hidden folder on the disk of `downloads`. It exists only while a drop is open. */
  staging: string
  shares: Pick<Shares, 'isOffline' | 'list' | 'around' | 'share' | 'lookAt'>
  scanner: Pick<ShareScanner, 'preview'>
  writer: FileWriter
  folders: AddedFolders
  random: Random
  onError(error: unknown): void
}

export class Drops implements DropsApi {
  readonly #ports: DropPorts
  /** Real paths of the open drops, by id. */
  readonly #open = new Map<string, string>()
  /** Work on one drop takes turns, and so do changes of the staging folder. */
  readonly #turns = new TaskLanes(1)

  constructor(ports: DropPorts) {
    this.#ports = ports
  }

  /** Deletes what a crash has left. */
  async start(): Promise<void> {
    await this.#remove(this.#ports.staging)
  }

  async stop(): Promise<void> {
    this.#open.clear()
    await this.#turns.idle()
    await this.#remove(this.#ports.staging)
  }

  async *open({ signal }: { signal: AbortSignal }): AsyncGenerator<DropEvent> {
    const { random, folders, staging } = this.#ports
    const id = Buffer.from(random.bytes(ID_BYTES)).toString('hex')
    await this.#turns.run(staging, async () => {
      if (this.#open.size >= MAX_OPEN_DROPS)
        throw new NodeError({ code: 'busy', message: `${MAX_OPEN_DROPS} drops are open already` })
      this.#open.set(id, join(await folders.createPrivate(staging), id))
    })
    const closed = aborted(signal).then(() => this.#close(id))
    yield { type: 'opened', id }
    await closed
  }

  async add(
    id: string,
    { path, bytes, size }: FileToAdd,
    { signal }: { signal: AbortSignal }
  ): Promise<AddedFile & { item: string }> {
    return await this.#turns.run(id, async () => {
      const folder = this.#folderOf(id)
      const added = await this.#ports.writer.write({ folder, names: namesOf(path), bytes, size, signal })
      return { ...added, item: join(folder, itemOf(pathInside(folder, added.path))) }
    })
  }

  async share(id: string, { to, signal }: { to: Audience; signal: AbortSignal }): Promise<SharedDrop> {
    const { downloads, shares, folders } = this.#ports
    if (shares.isOffline) throw temporaryNode()
    return await this.#turns.run(id, async () => {
      const folder = this.#folderOf(id)
      const destination = join(downloads, FOLDER)
      const { items, ...result } = await this.#survey(folder, signal)
      const around = await shares.around(destination)
      if (around !== undefined && !isDeepStrictEqual(around.to, to))
        throw badInput(
          'to',
          `dropped files are kept in ${destination}, which is part of a share with another audience`
        )
      // A share outlives its deleted file, and would offer a new one at that path to its own audience.
      const reserved = new Set(shares.list().map(({ path }) => path))
      const paths: string[] = []
      for (const item of items) {
        signal.throwIfAborted()
        const path = await folders.move(join(folder, item), destination, reserved)
        if (around === undefined) await shares.share(path, { to })
        else shares.lookAt(path)
        paths.push(path)
      }
      return { paths, ...result }
    })
  }

  /** Applies the rules of a shared folder to the whole drop, because a share of a single file excludes nothing. */
  async #survey(
    folder: string,
    signal: AbortSignal
  ): Promise<Omit<SharedDrop, 'paths'> & { items: Set<string> }> {
    const items = new Set<string>()
    const leftOut: SharedDrop['leftOut'] = []
    let files = 0
    for await (const found of this.#ports.scanner.preview(folder, { signal, leaveOutSecrets: true })) {
      if (found.kind !== 'remark' && /^\.p2pignore/i.test(found.path))
        throw badInput(
          'id',
          'a .p2pignore would not apply to items that are shared one by one: drop its folder instead'
        )
      if (found.kind === 'error') leftOut.push({ path: found.path, message: found.message })
      else if (found.kind === 'ignored')
        leftOut.push({ path: found.path, message: `ignored (${found.reason})` })
      else if (found.kind === 'file') {
        files++
        items.add(itemOf(found.path))
      }
    }
    if (items.size > MAX_ITEMS)
      throw badInput(
        'id',
        `a drop can share at most ${MAX_ITEMS} items: put them into a folder, and drop that`
      )
    return { items, files, leftOut }
  }

  #folderOf(id: string): string {
    const folder = this.#open.get(id)
    if (folder !== undefined) return folder
    throw new NodeError({ code: 'not-found', message: 'this drop is not open' })
  }

  async #close(id: string): Promise<void> {
    const { staging } = this.#ports
    await this.#turns.run(id, () =>
      this.#turns.run(staging, async () => {
        if (this.#open.delete(id)) await this.#remove(this.#open.size === 0 ? staging : join(staging, id))
      })
    )
  }

  async #remove(path: string): Promise<void> {
    await this.#ports.folders.remove(path).catch(this.#ports.onError)
  }
}

function itemOf(inside: string): string {
  return inside.split('/', 1)[0] as string
}
