/**
 * The follower's side of a recovery: retains the folder versions that an author has lost in a restore, and
 * serves their files to that author.
 */
import { join } from 'node:path'
import {
  MAX_RETAINED_CIDS_PER_PAGE,
  type RetainedCidsPage,
  type VersionRequest,
  type VersionResponse
} from '../../../wire/follow-message.ts'
import {
  type DownloadedFileIndex,
  type DownloadedFileRow,
  isFolderRow,
  isLostByAuthor,
  type LocalCopy,
  savedPathOf
} from '../../files/downloaded-files/downloaded-file-index.ts'
import { writtenFileMetadata } from '../../files/saving/local-changes.ts'
import { type DiskPorts, inspectPath, isIntact } from '../../files/saving/on-disk.ts'
import type { SignedVersion } from '../../files/versions/version-rules.ts'
import type { LocalContentRegistry } from '../../network/local-content/local-content-registry.ts'
import type { FolderStore, LocalFile } from '../../network/local-content/ports.ts'
import { verifyFolder } from '../../network/local-content/verified-folder.ts'
import { forEachLimit } from '../../timing/for-each-limit.ts'
import type { SavedFollow, SavedVersion } from './ports.ts'

/**
 * The maximum number of retained folder versions. Beyond it, the oldest version is dropped, but its files
 * stay.
 */
export const MAX_RETAINED_VERSIONS = 8
const CONCURRENT_FILES = 32

export interface RetainedVersionsPorts extends DiskPorts {
  downloadedFiles: DownloadedFileIndex
  folders: FolderStore
  localContent: Pick<LocalContentRegistry, 'register'>
  onError: (error: unknown) => void
}

export class RetainedVersions {
  readonly #saved: SavedFollow
  readonly #ports: RetainedVersionsPorts
  readonly #copy: () => LocalCopy | undefined
  /** The content that is being served to the author, by sequence number of the folder version. */
  readonly #served = new Map<number, { cids: string[]; held: Disposable }>()
  #applying: SignedVersion | undefined

  constructor(saved: SavedFollow, ports: RetainedVersionsPorts, copy: () => LocalCopy | undefined) {
    this.#saved = saved
    this.#ports = ports
    this.#copy = copy
  }

  /** Records the folder version that is about to be applied. */
  onVersion(version: SignedVersion): void {
    this.#saved.listed = this.#indexedVersion()
    this.#applying = version
  }

  /**
   * Retains the current folder version. Must be called before applying a version that does not descend from
   * it.
   * @throws NodeError `disk`
   */
  async retainCurrentVersion(): Promise<void> {
    const { folders, downloadedFiles } = this.#ports
    const [copy, listed, { forgotten = [] }] = [this.#copy(), this.#indexedVersion(), this.#saved]
    if (copy === undefined || listed === undefined || forgotten.some(({ seq }) => seq === listed.seq)) return
    await folders.save(this.#keyOf(listed), downloadedFiles.allNodes(copy.id))
    this.#saved.forgotten = [...forgotten, listed]
    await this.#drop(this.#saved.forgotten.splice(0, forgotten.length + 1 - MAX_RETAINED_VERSIONS))
  }

  /** Returns the retained files whose content the author does not have under another name. */
  lostFiles(): DownloadedFileRow[] {
    const { downloadedFiles } = this.#ports
    const copy = this.#saved.forgotten && this.#copy()
    if (copy === undefined) return []
    const isLost = ({ written }: DownloadedFileRow): boolean =>
      written !== null &&
      !downloadedFiles.rowsWithCid(copy.id, written.cid).some(({ wanted }) => wanted?.cid === written.cid)
    return downloadedFiles.rowsWithState(copy.id, ['kept']).filter(row => isLostByAuthor(row) && isLost(row))
  }

  /**
   * Responds to the author with the oldest folder version after `after`, or with a page of that version's
   * locally available cids.
   */
  async respond(
    { after, keptPage }: VersionRequest,
    signal: AbortSignal
  ): Promise<VersionResponse | RetainedCidsPage> {
    const copy = this.#copy()
    const version = [...(this.#saved.forgotten ?? []), this.#indexedVersion()].find(
      each => each && each.seq > after
    )
    if (copy === undefined || version === undefined) return { type: 'no-newer', reason: 'unknown' }
    if (keptPage === undefined) return { type: 'newer', envelope: Buffer.from(version.envelope, 'base64') }
    const cids =
      (keptPage > 1 && this.#served.get(version.seq)?.cids) || (await this.#serve(copy, version, signal))
    const end = keptPage * MAX_RETAINED_CIDS_PER_PAGE
    return {
      type: 'kept',
      cids: cids.slice(end - MAX_RETAINED_CIDS_PER_PAGE, end),
      hasMore: end < cids.length
    }
  }

  close(): void {
    for (const seq of this.#served.keys()) this.#withdraw(seq)
  }

  async remove(): Promise<void> {
    await this.#drop(this.#saved.forgotten ?? [])
  }

  /**
   * Starts serving a folder version to the author.
   * @returns the cids of the version's folders, and of its intact files
   */
  async #serve(copy: LocalCopy, version: SavedVersion, signal: AbortSignal): Promise<string[]> {
    const { downloadedFiles, folders, localContent, onError } = this.#ports
    const isIndexed = version.seq === this.#indexedVersion()?.seq
    const nodes = isIndexed ? downloadedFiles.allNodes(copy.id) : await folders.load(this.#keyOf(version))
    const tree = await verifyFolder(version.root, nodes ?? new Map())
    const signed = new Set(tree.files.map(({ cid }) => cid))
    const files: LocalFile[] = []
    await forEachLimit(
      isIndexed ? [...downloadedFiles.rows(copy.id)] : this.lostFiles(),
      CONCURRENT_FILES,
      async row => {
        signal.throwIfAborted()
        if (isFolderRow(row) || !signed.has(row.written?.cid ?? '')) return
        const path = join(copy.root, savedPathOf(row))
        const found = await inspectPath(path, row, this.#ports, signal).catch(error => void onError(error))
        const file =
          isIntact(found, row.written) && writtenFileMetadata(path, found.content, found.stats.stamp)
        if (file) files.push({ cid: file.written.cid, file })
      }
    )
    const held = localContent.register(
      { files, folders: tree.folders },
      { audience: peer => peer === this.#saved.author }
    )
    const cids = [...tree.folders.map(({ root }) => root), ...files.map(({ cid }) => cid)]
    this.#withdraw(version.seq)
    // When the folder version now in the index is requested, stop serving the earlier ones, except those that
    // the author has lost.
    for (const seq of isIndexed ? this.#served.keys() : [])
      if (!this.#saved.forgotten?.some(each => each.seq === seq)) this.#withdraw(seq)
    this.#served.set(version.seq, { cids, held })
    return cids
  }

  /** Returns the folder version whose directory nodes are in the index. */
  #indexedVersion(): SavedVersion | undefined {
    const cid = this.#copy()?.cid
    if (this.#applying === undefined || this.#applying.root !== cid)
      return this.#saved.listed?.root === cid ? this.#saved.listed : undefined

    const { seq, root, envelope, signedPath } = this.#applying
    if (signedPath !== undefined) return undefined
    return { seq, root, envelope: Buffer.from(envelope).toString('base64') }
  }

  async #drop(versions: readonly SavedVersion[]): Promise<void> {
    for (const version of versions) {
      this.#withdraw(version.seq)
      await this.#ports.folders.remove(this.#keyOf(version)).catch(this.#ports.onError)
    }
  }

  #withdraw(seq: number): void {
    this.#served.get(seq)?.held[Symbol.dispose]()
    this.#served.delete(seq)
  }

  #keyOf({ seq }: SavedVersion): string {
    return `kept${seq}.${this.#saved.id}`
  }
}
