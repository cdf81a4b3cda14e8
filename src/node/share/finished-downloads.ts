/**
 * Shares what was downloaded from where it lies: the files that were fetched, and never what else lies there.
 */

import { basename, join, relative } from 'node:path'
import { ContentError, type Manifest } from '../../content/index.ts'
import type { Share } from '../api/api.ts'
import type { Holdings } from '../holdings/holdings.ts'
import type { FolderNodes } from '../holdings/ports.ts'
import type { FolderFile, HashCache, HashedFile, RootFacts, SavedShare, ShareScanner } from './share-ports.ts'
import { containsReal, pathInside } from './share-refusals.ts'
import type { ShareSync } from './share-sync.ts'

export type PlacedFile = Pick<FolderFile, 'placed' | 'manifest' | 'wasThere'> & { placedAt?: number }

/** With more new files, scanning the whole folder is quicker. */
const MAX_RESCANNED_PATHS = 200

type Fetched = Pick<SavedShare, 'called' | 'only' | 'cids'>

export interface FinishedPorts {
  scanner: Pick<ShareScanner, 'inspect' | 'facts'>
  cache: Pick<HashCache, 'put' | 'lastAt'>
  holdings: Pick<Holdings, 'isPublic'>
  onCacheError?: ((error: unknown) => void) | undefined
  /** Share what was downloaded. */
  reshare: boolean
  shares(): ShareSync[]
  add(root: RootFacts, fetched: Fetched): ShareSync
  remove(share: SavedShare): Promise<void>
  /** @throws NodeError `disk` */
  save(share: SavedShare): Promise<void>
}

export class FinishedDownloads {
  readonly #ports: FinishedPorts

  constructor(ports: FinishedPorts) {
    this.#ports = ports
  }

  /**
   * Earlier versions did not save what was fetched. It is what they hashed last, so that what was changed since then stays private.
   *
   * @returns whether there was something to learn
   */
  learnCids(saved: readonly SavedShare[]): boolean {
    const { cache, onCacheError } = this.#ports
    const old = saved.filter(({ kind, cids }) => kind === 'download' && cids === undefined)
    try {
      for (const share of old)
        share.cids = (share.only ?? ['']).map(path => cache.lastAt(join(share.path, path)) ?? null)
    } catch (error) {
      // Like files that it does not know, they are what they are hashed to next.
      onCacheError?.(error)
    }
    return old.length > 0
  }

  /** @throws ContentError `vanished` or `changed` */
  async add(path: string, manifest: Manifest, target: string): Promise<Share | undefined> {
    const { scanner, cache, reshare } = this.#ports
    const root = await scanner.inspect(path)
    const file = typeof root === 'string' ? undefined : await scanner.facts(root.real)
    if (typeof root === 'string' || file == null) throw new ContentError({ code: 'vanished', name: path })
    if (file.size !== manifest.size) throw new ContentError({ code: 'changed', name: path })
    cache.put([{ file, root: manifest.root, digests: manifest.digests }])
    const around = this.#shareWith(root.real)
    if (around == null)
      return reshare
        ? await this.#begin(root, { ...calledAs(target, path), cids: [manifest.root] })
        : undefined
    around.finished?.add(new Map([[inNfc(around.real, root.real), manifest.root]]))
    return await this.#changed(around, root.real)
  }

  /** @param files - `placed`: where each lies, which is elsewhere than its name says when that was taken */
  async addFolder(
    path: string,
    files: readonly PlacedFile[],
    target: string,
    nodes?: FolderNodes
  ): Promise<Share | undefined> {
    const { scanner, holdings } = this.#ports
    const root = await scanner.inspect(path)
    if (typeof root === 'string') throw new ContentError({ code: 'vanished', name: path })
    const fetched = files
      .filter(({ wasThere, manifest }) => !wasThere || holdings.isPublic(manifest.root))
      // The path of the folder may contain symlinks.
      .map(file => ({ ...file, placed: join(root.real, relative(path, file.placed)) }))
    // After an update, most of the files are shared already.
    const earlier = this.#ports
      .shares()
      .find(({ real, finished }) => real === root.real && finished !== undefined)
    const paths = fetched.map(({ placed }) => inNfc(root.real, placed))
    const news = fetched.filter(
      ({ manifest }, i) => earlier?.entries.has(paths[i] as string, manifest.root) !== true
    )
    await cacheHashes(news, this.#ports)
    const share =
      this.#shareWith(root.real) ?? (await this.#shareFolder(root, fetched, calledAs(target, path)))
    if (share === undefined) return undefined
    const [cid] = nodes?.keys() ?? []
    if (nodes !== undefined && cid !== undefined)
      await share.entries.fetched.add(inNfc(share.real, root.real), cid, nodes)
    share.entries.announceFolders()
    if (share !== earlier || news.length > MAX_RESCANNED_PATHS) return await this.#changed(share, root.real)
    const gone = new Set(share.saved.only)
      .difference(new Set(paths))
      .values()
      .map(inside => join(root.real, inside))
    return await this.#changed(share, ...news.map(({ placed }) => placed), ...gone.take(MAX_RESCANNED_PATHS))
  }

  /** The download share that offers these files, new or extended. */
  async #shareFolder(
    root: RootFacts,
    files: readonly PlacedFile[],
    called: Fetched
  ): Promise<ShareSync | undefined> {
    const { reshare, shares, add, remove } = this.#ports
    const inside = shares().filter(({ real }) => containsReal(root.real, real))
    // A share in there, or nothing to share: the folder stays as it is.
    if (!reshare || files.length === 0 || inside.some(({ saved }) => saved.kind === 'share')) return undefined
    const fetched = new Map(files.map(({ placed, manifest }) => [inNfc(root.real, placed), manifest.root]))
    const earlier = inside.find(({ real }) => real === root.real)
    for (const other of inside) {
      const comesWithIt = filesOf(other).every(file => fetched.has(inNfc(root.real, file)))
      if (other !== earlier && comesWithIt) await remove(other.saved)
    }
    earlier?.finished?.add(fetched)
    return earlier ?? add(root, { ...called, only: [...fetched.keys()], cids: [...fetched.values()] })
  }

  async #begin(root: RootFacts, fetched: Fetched): Promise<Share> {
    const sync = this.#ports.add(root, fetched)
    await this.#ports.save(sync.saved)
    sync.changed()
    return sync.view()
  }

  async #changed(share: ShareSync, ...reals: string[]): Promise<Share> {
    if (share.saved.kind === 'download') await this.#ports.save(share.saved)
    share.changed(reals.map(real => pathInside(share.real, real)))
    return share.view()
  }

  /** The share that offers what lies at a path. A folder that was fetched offers only what was. */
  #shareWith(real: string): ShareSync | undefined {
    return this.#ports
      .shares()
      .find(share => containsReal(share.real, real) && share.finished?.has(inNfc(share.real, real)) !== false)
  }
}

/** Saves hashing files that were verified as they were written. A file that was modified since then is left out. */
export async function cacheHashes(
  files: readonly PlacedFile[],
  { scanner, cache }: { scanner: Pick<ShareScanner, 'facts'>; cache: Pick<HashCache, 'put'> }
): Promise<void> {
  const hashed: HashedFile[] = []
  for (const { placed, manifest, placedAt = Infinity } of files) {
    const file = await scanner.facts(placed)
    if (file?.size === manifest.size && file.mtimeNs / 1_000_000n <= placedAt)
      hashed.push({ file, root: manifest.root, digests: manifest.digests })
  }
  cache.put(hashed)
}

/** A number behind the name keeps it apart from its neighbours here, and says nothing to others. */
function calledAs(target: string, path: string): Pick<SavedShare, 'called'> {
  const called = basename(target).normalize('NFC')
  return called === basename(path).normalize('NFC') ? {} : { called }
}

/** Absolute paths of what a download is shared for. */
function filesOf({ real, saved }: ShareSync): string[] {
  return saved.only?.map(path => join(real, path)) ?? [real]
}

function inNfc(folder: string, path: string): string {
  return pathInside(folder, path).normalize('NFC')
}
