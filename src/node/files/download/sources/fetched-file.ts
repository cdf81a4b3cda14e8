/**
 * Gives readers access to a file while it is being downloaded, either on its own or as part of a folder.
 */

import { blockLength, ContentError, type Manifest, verifyBlock } from '../../../../content/index.ts'
import type { ReaderId, ServedFile } from '../../../../swarm/index.ts'
import type { FolderFile } from '../../share/share-ports.ts'
import type { PartFiles } from '../download-ports.ts'

export interface FetchedFile {
  readonly cid: string
  readonly name: string
  /** Returns the verified part of the file, or undefined if nothing can be served yet. */
  servedFile(): ServedFile | undefined
  /** Returns the file's final path once it has been finalized, with its manifest if available. */
  finalizedFile(): { path: string; manifest?: Manifest } | undefined
  /** Prioritises the blocks from `block` onwards for a reader, until `endReading` is called. */
  setReadPosition(reader: ReaderId, block: number): void
  endReading(reader: ReaderId): void
}

/** Serves a file from its final path. Each block is verified again, because the file may have been modified. */
export function serveFinalizedFile(
  name: string,
  { placed, manifest }: Pick<FolderFile, 'placed' | 'manifest'>,
  files: Pick<PartFiles, 'readBlock'>
): ServedFile {
  return {
    root: manifest.root,
    name,
    size: manifest.size,
    blocks: manifest.blocks,
    has: block => block >= 0 && block < manifest.blocks,
    innerNodes: async () => manifest.innerNodes,
    async read(block, into) {
      const length = blockLength(manifest, block)
      const bytes = await files.readBlock(
        placed,
        block,
        into?.subarray(0, length) ?? Buffer.allocUnsafeSlow(length)
      )
      if (!verifyBlock(manifest, block, bytes)) throw new ContentError({ code: 'changed', name })
      return bytes
    }
  }
}
