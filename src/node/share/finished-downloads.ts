/**
 * Shares what was downloaded from where it lies: the files that were fetched, and never what else lies there.
 */

import { basename, dirname, join, relative } from 'node:path'
import { ContentError, type Manifest } from '../../content/index.ts'
import type { Share } from '../api/api.ts'
import type { Holdings } from '../holdings/holdings.ts'
import type { FolderNodes } from '../holdings/ports.ts'
import { newRow, type PlacedIndex, type Row } from '../placed/placed-index.ts'
import { forEachLimit } from '../timing/for-each-limit.ts'
import { TaskLanes } from '../timing/task-lanes.ts'
import { isFetched } from './finished-files.ts'
import type { FolderFile, HashCache, HashedFile, RootFacts, SavedShare, ShareScanner } from './share-ports.ts'
import { containsReal, pathInside } from './share-refusals.ts'
import type { ShareSync } from './share-sync.ts'

const CACHED_AT_ONCE = 1_000
const CONCURRENT_STATS = 32

/** What resharing needs besides the result. */
export interface Reshared {
  copy: string
  /** The requested path, under the author's name. */
  target: string
  /** Absolute paths that no longer hold a file of this version. */
  withdrawn: string[]
  /** The directory nodes, unless the names on disk are known to give the folder's cid. */
  nodes: FolderNodes | undefined
  /** Earlier versions at this path are no longer served. */
  isUpdate: boolean
}

export type PlacedFile = Pick<FolderFile, 'placed' | 'manifest' | 'wasThere'> & { placedAt?: number }

/** With more new files, scanning the whole folder is quicker. */
const MAX_RESCANNED_PATHS = 200

type Called = Pick<SavedShare, 'called'>

/** How a download relates to the index. Without `copy`, the files are recorded here. */
export type Download = Partial<Reshared>

export interface FinishedPorts {
  scanner: Pick<ShareScanner, 'inspect' | 'facts'>
  cache: Pick<HashCache, 'put' | 'lastAt'>
  holdings: Pick<Holdings, 'isPublic'>
  placed: PlacedIndex
  onCacheError?: ((error: unknown) => void) | undefined
  /** Share what was downloaded. */
  reshare: boolean
  shares(): ShareSync[]
  add(root: RootFacts, fetched: Pick<SavedShare, 'called' | 'only' | 'cids'>): ShareSync
  remove(share: SavedShare): Promise<void>
  /** @throws NodeError `disk` */
  save(share: SavedShare): Promise<void>
}

export class FinishedDownloads {
  readonly #turns = new TaskLanes(1)
  readonly #ports: FinishedPorts

  constructor(ports: FinishedPorts) {
    this.#ports = ports
  }

  /**
   * Moves the lists that released versions kept in a share into the index. With the empty lists that remain, those versions offer nothing.
   *
   * @throws NodeError `disk`
   */
  migrate(saved: readonly SavedShare[]): void {
    const old = saved.filter(({ kind, cids }) => kind === 'download' && cids?.length !== 0)
    for (const share of old) {
      const { id, path, only, cids } = share
      const files = (only ?? [basename(path)]).map((inside, i) => {
        // Version 0.1.0 did not save what was fetched. It is what was hashed last, so that later edits stay private.
        const cid = cids === undefined ? this.#lastHashed(only ? join(path, inside) : path) : cids[i]
        return { path: inside, cid: cid ?? '', size: 0 }
      })
      this.#record(id, only ? path : dirname(path), files)
      Object.assign(share, { cids: [], only: only && [] })
    }
  }

  /** @throws ContentError `vanished` or `changed` */
  async add(path: string, manifest: Manifest, { target = path, copy }: Download): Promise<Share | undefined> {
    const { scanner, cache, reshare, add } = this.#ports
    const root = await scanner.inspect(path)
    const file = typeof root === 'string' ? undefined : await scanner.facts(root.real)
    if (typeof root === 'string' || file == null) throw new ContentError({ code: 'vanished', name: path })
    if (file.size !== manifest.size) throw new ContentError({ code: 'changed', name: path })
    cache.put([{ file, root: manifest.root, digests: manifest.digests }])
    const around = this.#shareWith(root.real)
    const share = around ?? (reshare ? add(root, { ...calledAs(target, path), cids: [] }) : undefined)
    if (share === undefined) return undefined
    this.#offer(share, dirname(root.real), copy, [{ placed: root.real, manifest }])
    if (around === undefined) await this.#ports.save(share.saved)
    share.changed(around && [pathInside(share.real, root.real)])
    return share.view()
  }

  /** @param files - those that are new or changed. `placed` is elsewhere than the name says when that was taken */
  addFolder(path: string, files: readonly PlacedFile[], download: Download): Promise<Share | undefined> {
    // An update that overtook the first download would find none of its hashes, and hash every file again.
    return this.#turns.run(path, () => this.#addFolder(path, files, download))
  }

  async #addFolder(
    path: string,
    files: readonly PlacedFile[],
    download: Download
  ): Promise<Share | undefined> {
    const { scanner, holdings } = this.#ports
    const { target = path, copy, nodes, withdrawn = [], isUpdate = false } = download
    const root = await scanner.inspect(path)
    if (typeof root === 'string') throw new ContentError({ code: 'vanished', name: path })
    // The path of the folder may contain symlinks.
    const real = (placed: string): string => join(root.real, relative(path, placed))
    const fetched = files
      .filter(({ wasThere, manifest }) => !wasThere || holdings.isPublic(manifest.root))
      .map(file => ({ ...file, placed: real(file.placed) }))
    await cacheHashes(fetched, this.#ports)
    const earlier = this.#shareWith(root.real) ?? this.#ports.shares().find(each => each.real === root.real)
    const isKnown =
      copy !== undefined &&
      earlier !== undefined &&
      this.#ports.placed.copy(copy)?.share?.id === earlier.saved.id
    const share = earlier ?? this.#newShare(root, calledAs(target, path), copy, fetched)
    if (share === undefined) return undefined
    this.#offer(share, root.real, copy, fetched)
    if (!isKnown) await this.#absorb(share)
    const inside = inNfc(share.real, root.real)
    const [cid] = nodes?.keys() ?? []
    if (isUpdate) share.entries.fetched.forgetAt(inside)
    if (nodes !== undefined && cid !== undefined) await share.entries.fetched.add(inside, cid, nodes)
    if (earlier === undefined) await this.#ports.save(share.saved)
    const paths = [...fetched.map(({ placed }) => placed), ...withdrawn.map(real)]
    const isFew =
      (isKnown || (isUpdate && share.finished === undefined)) && paths.length <= MAX_RESCANNED_PATHS
    share.changed((isFew ? paths : [root.real]).map(each => pathInside(share.real, each)))
    if (nodes !== undefined) share.entries.announceFolders()
    return share.view()
  }

  /** Undefined if there is a share in the folder, or nothing to share. */
  #newShare(
    root: RootFacts,
    called: Called,
    copy: string | undefined,
    files: readonly PlacedFile[]
  ): ShareSync | undefined {
    const { reshare, shares, placed, add } = this.#ports
    if (
      !reshare ||
      shares().some(({ real, saved }) => saved.kind === 'share' && containsReal(root.real, real))
    )
      return undefined
    const hasFiles =
      files.length > 0 || (copy !== undefined && Iterator.from(placed.rows(copy)).some(isFetched))
    return hasFiles ? add(root, { ...called, only: [], cids: [] }) : undefined
  }

  /** Ends the reshares inside a folder whose files it offers too. */
  async #absorb(share: ShareSync): Promise<void> {
    const { finished, real } = share
    const isOffered = (path: string): boolean => finished?.has(inNfc(real, path)) === true
    for (const other of finished === undefined ? [] : this.#ports.shares())
      if (
        other !== share &&
        other.finished &&
        containsReal(real, other.real) &&
        Iterator.from(other.finished.paths()).every(isOffered)
      )
        await this.#ports.remove(other.saved)
  }

  /** A share of the user's offers whatever is in it, and needs no record. @param real - the root of `copy` */
  #offer({ saved }: ShareSync, real: string, copy: string | undefined, files: readonly PlacedFile[]): void {
    const { placed } = this.#ports
    if (saved.kind !== 'download') return
    const known = copy === undefined ? undefined : placed.copy(copy)
    if (known === undefined) {
      const rows = files.map(({ placed, manifest: { root: cid, size } }) => ({
        path: inNfc(real, placed),
        cid,
        size
      }))
      this.#record(saved.id, real, rows)
    } else if (known.share?.id !== saved.id || known.share.real !== real)
      placed.write(known.id, { copy: { share: { id: saved.id, real } }, isDurable: true })
  }

  #record(
    share: string,
    real: string,
    files: ReadonlyArray<{ path: string; cid: string; size: number }>
  ): void {
    const { placed } = this.#ports
    const id = `${share} ${real}`
    if (placed.copy(id) === undefined)
      placed.create({ id, target: '', root: real, isFolder: true, share: { id: share, real } })
    const rows = files.map(
      ({ path, cid, size }): Row => ({
        ...newRow(path, path),
        wanted: { cid, size },
        written: { cid, size, stamp: null, digests: null },
        origin: cid === 'changed' ? 'changed' : 'public'
      })
    )
    placed.write(id, { rows, isDurable: true })
  }

  #lastHashed(path: string): string | undefined {
    try {
      return this.#ports.cache.lastAt(path)
    } catch (error) {
      // Like a file that it does not know, it is what it is hashed to next.
      this.#ports.onCacheError?.(error)
      return undefined
    }
  }

  /** The share that offers what is at a path. A folder that was fetched offers only what was. */
  #shareWith(real: string): ShareSync | undefined {
    return this.#ports
      .shares()
      .find(
        share =>
          containsReal(share.real, real) &&
          ((share.real === real && share.saved.only === undefined) ||
            share.finished?.has(inNfc(share.real, real)) !== false)
      )
  }
}

/** Saves hashing files that were verified as they were written. A file that was modified since then is left out. */
export async function cacheHashes(
  files: readonly PlacedFile[],
  { scanner, cache }: { scanner: Pick<ShareScanner, 'facts'>; cache: Pick<HashCache, 'put'> }
): Promise<void> {
  for (let from = 0; from < files.length; from += CACHED_AT_ONCE) {
    const hashed: HashedFile[] = []
    await forEachLimit(
      files.slice(from, from + CACHED_AT_ONCE),
      CONCURRENT_STATS,
      async ({ placed, manifest, placedAt = Infinity }) => {
        const file = await scanner.facts(placed)
        if (file?.size === manifest.size && file.mtimeNs / 1_000_000n <= placedAt)
          hashed.push({ file, root: manifest.root, digests: manifest.digests })
      }
    )
    cache.put(hashed)
  }
}

/** A number behind the name keeps it apart from its neighbours here, and says nothing to others. */
function calledAs(target: string, path: string): Pick<SavedShare, 'called'> {
  const called = basename(target).normalize('NFC')
  return called === basename(path).normalize('NFC') ? {} : { called }
}

function inNfc(folder: string, path: string): string {
  return pathInside(folder, path).normalize('NFC')
}
