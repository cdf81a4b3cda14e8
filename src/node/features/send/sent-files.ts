/** Hashes and serves the files of one outgoing transfer, and detects changes made to them after the user selected them. */
import { basename } from 'node:path'
import type { Clock, PeerKey } from '../../../base/ports.ts'
import { buildManifest, ContentError } from '../../../content/index.ts'
import type { FileAttributes } from '../../../wire/file-message.ts'
import type { SentItem } from '../../../wire/send-message.ts'
import type { HashProgress } from '../../api/api.ts'
import { openLocalContent } from '../../files/download/content-reader.ts'
import { FolderTree } from '../../files/share/entries/folder-tree.ts'
import { HashMeter } from '../../files/share/hashing/hash-meter.ts'
import { isSameFileVersion } from '../../files/share/share-files.ts'
import type { FileHasher, HashCache, HashedFile, InventoryItem } from '../../files/share/share-ports.ts'
import type { LocalContentRegistry } from '../../network/local-content/local-content-registry.ts'
import { forEachLimit } from '../../timing/for-each-limit.ts'
import { runInSlices } from '../../timing/run-in-slices.ts'
import { FilesChangedError } from './errors.ts'
import { emptyFolders, type SendSelection } from './selection.ts'
import type { SendScanner, WebSendItem } from './send-ports.ts'

/** The number of files that are submitted to the hasher concurrently, which is enough to fill its batches. */
const CONCURRENT_HASHES = 256
const CONCURRENT_STATS = 32
/** Smaller files are hashed about as quickly as they are looked up, so they bypass the cache. */
const MIN_CACHED_BYTES = 1024 * 1024

type SelectedFile = Extract<InventoryItem, { kind: 'file' }>

export interface SentFilesPorts {
  clock: Clock
  self: PeerKey
  scanner: SendScanner
  hasher: FileHasher & { readonly isPaused: boolean }
  cache: Pick<HashCache, 'digests' | 'put'>
  holdings: Pick<LocalContentRegistry, 'register' | 'find'>
  /** Logs an error that does not end the send. */
  onError(error: unknown): void
}

export class SentFiles {
  readonly selection: SendSelection
  /** The total size of the files, in bytes. */
  readonly size: number
  readonly hasPrivate: boolean
  readonly #ports: SentFilesPorts
  readonly #ended: AbortController
  readonly #files: SelectedFile[]
  readonly #hashed = new Map<SelectedFile, HashedFile>()
  readonly #meter: HashMeter
  #hashedBytes = 0
  #checking: Promise<void> | undefined
  #rehashing: Promise<void> | undefined

  /** @param ended - the files are served until it aborts; a change aborts it with `FilesChangedError` */
  constructor(selection: SendSelection, ports: SentFilesPorts, ended: AbortController) {
    this.selection = selection
    this.#ports = ports
    this.#meter = new HashMeter(() => ports.clock.timers.uptime())
    this.#ended = ended
    this.#files = selection.items.filter(item => item.kind === 'file')
    this.hasPrivate = selection.items.some(isPrivate)
    this.size = this.#files.reduce((sum, { file }) => sum + file.size, 0)
  }

  /** Whether the user has paused all hashing. */
  get isPaused(): boolean {
    return this.#ports.hasher.isPaused
  }

  get hashProgress(): HashProgress {
    const total = { files: this.#files.length, bytes: this.size }
    return this.#meter.progress(total, { files: this.#hashed.size, bytes: this.#hashedBytes })
  }

  /** Hashes the files and serves them to `audience`. @throws FilesChangedError; NodeError `disk` */
  async serve(audience: (requester: PeerKey) => boolean): Promise<SentItem> {
    const { name, root, items } = this.selection
    const { signal } = this.#ended
    const tree = new FolderTree()
    await forEachLimit(this.#files, CONCURRENT_HASHES, async selected => {
      const hashed = this.#cachedHashOf(selected) ?? (await this.#hash(selected))
      this.#hashed.set(selected, hashed)
      this.#hashedBytes += selected.file.size
      tree.set(selected.path, { cid: hashed.root, size: selected.file.size })
    })
    for (const path of emptyFolders(items)) tree.addFolder(path)
    await runInSlices(tree.build())
    signal.throwIfAborted()

    const cidOf = (item: InventoryItem): string =>
      (item.kind === 'file' ? this.#hashed.get(item)?.root : tree.cidAt(item.path)) as string
    const cid = root === '' ? (tree.cid as string) : cidOf(items[0] as InventoryItem)
    const traits = traitsByCid(items, cidOf)
    const files = [...this.#hashed.values()].map(({ root, ...hashed }) => ({
      ...hashed,
      cid: root,
      traits: traits.get(root)
    }))
    const folders = [...new Set([cid, ...traits.keys()])]
      .flatMap(each => tree.find(each) ?? [])
      .map(folder => ({ ...folder, private: traits.get(folder.root)?.private }))
    const onStale = (): void => void this.checkUnchanged().catch(this.#ports.onError)
    const held = this.#ports.holdings.register({ files, folders }, { audience, onStale, isSend: true })
    signal.addEventListener('abort', () => held[Symbol.dispose]())
    return { cid, name, size: this.size }
  }

  /** Compares each file's size, date and inode with their values when the file was selected. @throws FilesChangedError */
  checkUnchanged(): Promise<void> {
    this.#checking ??= this.#checkEach(async ({ file }) => {
      const now = await this.#ports.scanner.metadata(file.absolute)
      return now !== undefined && isSameFileVersion(now, file)
    }).finally(() => {
      this.#checking = undefined
    })
    return this.#checking
  }

  /**
   * Rehashes the files to detect changes that preserved size and date. Runs only once, because a receiver can trigger it.
   *
   * @throws FilesChangedError
   */
  rehash(): Promise<void> {
    this.#rehashing ??= this.#checkEach(
      async selected => (await this.#hash(selected)).root === this.#hashed.get(selected)?.root
    )
    return this.#rehashing
  }

  /** Returns the items for a browser: all files, and the folders that are empty or private. Call it after `serve`. */
  webItems(): WebSendItem[] {
    const { items } = this.selection
    const empty = new Set(emptyFolders(items))
    return items.flatMap((item): WebSendItem | [] => {
      const { path, mode, modified } = item
      if (item.kind === 'folder') return empty.has(path) || isPrivate(item) ? { path, mode, modified } : []
      const { root: cid, file } = this.#hashed.get(item) as HashedFile
      const read = (range?: { start?: number; end?: number }): AsyncIterable<Uint8Array> =>
        this.#read(path, cid, range)
      return { path, mode, modified, content: { cid, name: basename(path), size: file.size, read } }
    })
  }

  async *#read(
    path: string,
    cid: string,
    range?: { start?: number; end?: number }
  ): AsyncGenerator<Uint8Array> {
    const { holdings, self, onError } = this.#ports
    try {
      const content = await openLocalContent(
        cid,
        { own: holdings, self, mimeOf: () => '' },
        this.#ended.signal
      )
      if (content !== undefined) return yield* content.read(range)
    } catch (error) {
      onError(error)
    }
    throw this.#abortAsChanged([path])
  }

  async #checkEach(isUnchanged: (selected: SelectedFile) => Promise<boolean>): Promise<void> {
    const changed: string[] = []
    await forEachLimit(this.#files, CONCURRENT_STATS, async selected => {
      this.#ended.signal.throwIfAborted()
      if (!(await isUnchanged(selected))) changed.push(selected.path)
    })
    if (changed.length > 0) throw this.#abortAsChanged(changed.sort())
  }

  #abortAsChanged(paths: readonly string[]): FilesChangedError {
    const error = new FilesChangedError(paths)
    this.#ended.abort(error)
    return error
  }

  #cachedHashOf({ file }: SelectedFile): HashedFile | undefined {
    const digests = this.#withCache(file.size, cache => cache.digests(file))
    return digests && { file, digests, root: buildManifest(digests, file.size).root }
  }

  async #hash({ path, file }: SelectedFile): Promise<HashedFile> {
    try {
      const onProgress = (bytes: number): void => this.#meter.add(bytes)
      const digests = await this.#ports.hasher.hash(file, { signal: this.#ended.signal, onProgress })
      this.#meter.finishFile(file.size)
      const hashed = { file, digests, root: buildManifest(digests, file.size).root }
      this.#withCache(file.size, cache => cache.put([hashed]))
      return hashed
    } catch (error) {
      throw error instanceof ContentError ? this.#abortAsChanged([path]) : error
    }
  }

  /**
   * Uses the hash cache for a file that is large enough. A cache error, e.g. on a full disk, is only logged, because it only
   * costs time.
   */
  #withCache<T>(sizeBytes: number, use: (cache: SentFilesPorts['cache']) => T): T | undefined {
    try {
      return sizeBytes < MIN_CACHED_BYTES ? undefined : use(this.#ports.cache)
    } catch (error) {
      this.#ports.onError(error)
      return undefined
    }
  }
}

/** Whether other users of the machine lack permission to read the item. */
function isPrivate({ mode }: InventoryItem): boolean {
  return (mode & 0o004) === 0
}

/**
 * Returns the file traits for each cid. Content is requested by cid, so identical items share their traits: one private item
 * makes all of them private.
 */
function traitsByCid(
  items: readonly InventoryItem[],
  cidOf: (item: InventoryItem) => string
): Map<string, FileAttributes> {
  const traits = new Map<string, FileAttributes>()
  for (const item of items) {
    const cid = cidOf(item)
    traits.set(cid, {
      ...(item.modified >= 0 && { modified: item.modified }),
      ...((item.mode & 0o111) !== 0 && { executable: true }),
      ...(isPrivate(item) && { private: true }),
      ...traits.get(cid)
    })
  }
  return traits
}
