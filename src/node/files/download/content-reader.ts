/**
 * Random-access reads of content, from local files or from a running download. Every byte is verified.
 *
 * Blocks that are already on disk are verified again, which costs a hash for each read but detects disk
 * damage.
 */

import type { PeerKey } from '../../../base/ports.ts'
import { type Manifest, ManifestVerifier, verifyBlock } from '../../../content/index.ts'
import type { BlockSource, ServedFile } from '../../../swarm/index.ts'
import { BLOCK_BYTES } from '../../../wire/limits.ts'
import type { Content, ContentRequest } from '../../api/api.ts'
import { conflictError, notAFileError } from '../../api/errors.ts'
import type { DownloadTarget } from './download-record.ts'

/** Supplies the blocks of one file, whether it is local or still downloading. */
export interface BlockReader {
  readonly name: string
  readonly manifest: Manifest
  /** Returns a block without verifying it, and waits if the block has not arrived yet. */
  read(block: number, signal: AbortSignal): Promise<Uint8Array>
  close(): void
}

export type ReadOptions = Pick<ContentRequest, 'timeoutMs' | 'ahead'> & { signal: AbortSignal }

export interface ContentPorts {
  /** The files and folders that this node shares. */
  own: BlockSource
  self: PeerKey
  mimeOf(name: string, size?: number): string
  /** Called before each block is read. */
  onRead?(): void
  /** Opens a reader on the download of a cid, and starts the download if there is none. */
  download(target: DownloadTarget, options: ReadOptions): Promise<BlockReader>
}

/**
 * Opens the content that a cid or a link identifies.
 *
 * @throws NodeError `no-source`, `busy`, `bad-content`, `disk`, or `bad-input` for a folder
 */
export async function openContent(
  { target, timeoutMs, ahead, local }: Omit<ContentRequest, 'target'> & { target: DownloadTarget },
  ports: ContentPorts,
  signal: AbortSignal
): Promise<Content> {
  const { cid } = target
  const own = await openLocalContent(cid, ports, signal)
  if (own === undefined && local) throw conflictError('the file has changed or was deleted')

  return own ?? contentOf(await ports.download(target, { timeoutMs, ahead, signal }), cid, ports, signal)
}

/**
 * Opens local content. Returns undefined if this node does not have it.
 *
 * @throws NodeError `bad-input` for a folder
 */
export async function openLocalContent(
  cid: string,
  ports: Omit<ContentPorts, 'download'>,
  signal: AbortSignal
): Promise<Content | undefined> {
  const reader = await ownReader(cid, ports)
  return reader && contentOf(reader, cid, ports, signal)
}

/** Wraps a block reader as `Content` that yields only verified bytes. */
export function contentOf(
  reader: BlockReader,
  cid: string,
  { mimeOf, onRead }: Pick<ContentPorts, 'mimeOf' | 'onRead'>,
  signal: AbortSignal
): Content {
  const { manifest, name } = reader
  return {
    cid,
    name,
    size: manifest.size,
    mime: mimeOf(name, manifest.size),
    read: ({ start = 0, end = manifest.size } = {}) =>
      bytesOf(reader, start, Math.min(end, manifest.size), signal, onRead),
    close: () => reader.close()
  }
}

/** Returns the manifest of a file that this node serves. */
export async function manifestOfServedFile(file: ServedFile): Promise<Manifest> {
  const verifier = new ManifestVerifier(file.root)
  if (!verifier.done) for (const node of await file.innerNodes()) verifier.add(node)
  return verifier.manifest(file.size)
}

async function ownReader(
  cid: string,
  { own, self }: Omit<ContentPorts, 'download'>
): Promise<BlockReader | undefined> {
  const file = await own.find(cid, self)
  if (file === undefined) return undefined
  if (file.blocks === 0) throw notAFileError(cid)

  const manifest = await manifestOfServedFile(file)
  return { name: file.name, manifest, read: block => file.read(block), close: () => {} }
}

async function* bytesOf(
  reader: BlockReader,
  start: number,
  end: number,
  signal: AbortSignal,
  onRead?: () => void
): AsyncGenerator<Uint8Array> {
  const { manifest } = reader
  for (let block = Math.floor(start / BLOCK_BYTES); block * BLOCK_BYTES < end; block++) {
    onRead?.()
    const bytes = await reader.read(block, signal)
    if (!verifyBlock(manifest, block, bytes)) {
      throw conflictError(`${reader.name} changed while it was being read`)
    }

    const from = Math.max(0, start - block * BLOCK_BYTES)
    const to = Math.min(bytes.byteLength, end - block * BLOCK_BYTES)
    yield bytes.subarray(from, to)
  }
}
