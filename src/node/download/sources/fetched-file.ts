/**
 * A file that is being fetched, for those who read it meanwhile: a download of its own, or one file of a folder.
 */

import { blockLength, ContentError, type Manifest, verifyBlock } from '../../../content/index.ts'
import type { ReaderId, ServedFile } from '../../../swarm/index.ts'
import type { FolderFile } from '../../share/share-ports.ts'
import type { PartFiles } from '../download-ports.ts'

export interface FetchedFile {
  readonly cid: string
  readonly name: string
  /** What is verified of it; undefined while nothing is known. */
  served(): ServedFile | undefined
  /** Where it is, once it is there. `manifest`: when it is at hand. */
  placed(): { path: string; manifest?: Manifest } | undefined
  /** Somebody reads from `block` on, until `endReading`: it is fetched before all else. */
  readAt(reader: ReaderId, block: number): void
  endReading(reader: ReaderId): void
}

/** Serves it from there; each block is verified once more, because anybody can have changed it. */
export function servedFrom(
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
