import { blockLength, ContentError, verifyBlock } from '../../../content/index.ts'
import type { ServedFile } from '../../../swarm/index.ts'
import type { FolderFile } from '../share/share-ports.ts'
import type { PartFiles } from './ports.ts'

/**
 * Serves a file from its final path. Each block is verified again, because the file may have been modified.
 */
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
