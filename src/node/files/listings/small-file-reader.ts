/**
 * Reads many single-block files of a listing at once, from this node or from the peer that lists them. It
 * starts no download and stores nothing.
 */

import { cidText, sha256 } from '../../../content/index.ts'
import type { BlockSource, ServedFile } from '../../../swarm/index.ts'
import { BLOCK_BYTES } from '../../../wire/limits.ts'
import type { AskOptions } from '../../api/api.ts'
import type { SelectedFile } from '../../api/listing-shapes.ts'
import { forEachLimit } from '../../timing/for-each-limit.ts'
import { groupSmallFiles } from '../download/jobs/small-files.ts'
import { publicOnlyClient } from '../download/sources/usable-content.ts'
import { type DownloadedFiles, parseLocalTarget } from './downloaded-files.ts'
import type { LocalCopySearch } from './local-copy-search.ts'
import { type SparseReadPorts, spendBudget } from './sparse-reads.ts'

/** The requests in flight to a peer. Their round trips overlap, and each holds at least one block. */
const CONCURRENT_REQUESTS = 8

export interface SmallFileReaderPorts extends Omit<SparseReadPorts, 'finder'> {
  self: string
  localContent: BlockSource & { findPublic(cid: string): Promise<ServedFile | undefined> }
  downloaded: Pick<DownloadedFiles, 'readSingleBlocks'>
  copies: Pick<LocalCopySearch, 'findIntact'>
  /** Returns the peer that a listing's place names. Undefined for a place on this node. */
  peerAt(place: string): string | undefined
}

/** Passes on the bytes that a source has for a file, and returns whether they are the listed content. */
type Offer = (file: SelectedFile, bytes: Uint8Array | undefined) => boolean

export class SmallFileReader {
  readonly #ports: SmallFileReaderPorts

  constructor(ports: SmallFileReaderPorts) {
    this.#ports = ports
  }

  /** See `NodeApi.readSmallFiles`. */
  async readSmallFiles(
    place: string,
    files: readonly SelectedFile[],
    options: AskOptions
  ): Promise<Array<Uint8Array | undefined>> {
    const verified = new Map<SelectedFile, Uint8Array>()
    const offer: Offer = (file, bytes) => {
      const isListedContent = bytes?.length === file.size && cidText('raw', sha256(bytes)) === file.cid
      if (isListedContent) verified.set(file, bytes)
      return isListedContent
    }
    const missing = (): SelectedFile[] =>
      files.filter(file => file.size <= BLOCK_BYTES && !verified.has(file))

    try {
      const local = parseLocalTarget(place)
      const isDownload = local !== undefined && !local.isGroupFolder
      if (isDownload) await this.#readDownloaded(local.id, missing(), offer, options)
      else await this.#readShared(missing(), offer, options)

      if (!isDownload && !options.publicOnly) await this.#readUnshared(missing(), offer, options)

      const peer = this.#ports.peerAt(place)
      if (peer !== undefined) await this.#fetch(peer, missing(), offer, options)
    } catch (error) {
      options.signal.throwIfAborted()
      this.#ports.onError(error)
    }

    return files.map(file => verified.get(file))
  }

  /** Reads by path, so that another copy of the listed content cannot hide an edit. */
  async #readDownloaded(
    id: string,
    files: readonly SelectedFile[],
    offer: Offer,
    { publicOnly = false }: AskOptions
  ): Promise<void> {
    const paths = files.map(({ target }) => parseLocalTarget(target)?.path ?? '')
    const contents = await this.#ports.downloaded.readSingleBlocks(id, paths, publicOnly)
    for (const [i, file] of files.entries()) offer(file, contents.get(paths[i] as string))
  }

  async #readShared(files: readonly SelectedFile[], offer: Offer, { publicOnly }: AskOptions): Promise<void> {
    const { localContent, self, onError } = this.#ports
    const read = async (file: SelectedFile): Promise<void> => {
      const served = await (publicOnly
        ? localContent.findPublic(file.cid)
        : localContent.find(file.cid, self))
      if (served?.blocks === 1 && served.size === file.size) offer(file, await served.read(0))
    }

    await Promise.all(files.map(file => read(file).catch(onError)))
  }

  /** Reads from the user's downloads that no share serves. */
  async #readUnshared(files: readonly SelectedFile[], offer: Offer, { signal }: AskOptions): Promise<void> {
    if (files.length === 0) return

    const saved = await this.#ports.copies.findIntact(files.map(({ cid }) => cid))
    await forEachLimit(files, CONCURRENT_REQUESTS, async file => {
      const reader = saved.get(file.cid)?.open()
      if (reader?.manifest.size !== file.size) return

      // The copy releases the rest of the block's buffer.
      offer(file, new Uint8Array(await reader.read(0, signal)))
    })
  }

  /** @throws if the peer fails, or sends other content than it has listed */
  async #fetch(
    peer: string,
    files: readonly SelectedFile[],
    offer: Offer,
    { signal, publicOnly }: AskOptions
  ): Promise<void> {
    const { client, isBlocked } = this.#ports
    const wanted = files.filter(({ cid }) => !isBlocked(cid))
    if (wanted.length === 0) return

    const session = await (publicOnly ? publicOnlyClient(client) : client).open(peer, { signal })
    try {
      await forEachLimit(groupSmallFiles(wanted), CONCURRENT_REQUESTS, async group => {
        const bytes = group.reduce((sum, { size }) => sum + size, 0)
        await spendBudget(bytes, this.#ports, signal)

        const roots = group.map(({ cid }) => cid)
        const responses = await session.singleBlockFiles(roots, bytes, { signal })
        for (const [i, file] of group.entries()) {
          const response = responses[i]
          if (response?.kind === 'block' && !offer(file, response.bytes))
            throw new Error(`${peer} sent other content than it lists for ${file.cid}`)
        }
      })
    } finally {
      await session.close()
    }
  }
}
