/**
 * Puts the hashes of downloaded files into the hash cache.
 */
import { forEachLimit } from '../../../timing/for-each-limit.ts'
import type { FolderFile, HashCache, HashedFile, ShareScanner } from '../share-ports.ts'

const BATCH_SIZE = 1_000
const CONCURRENT_STATS = 32

export type FinalizedFile = Pick<FolderFile, 'placed' | 'manifest' | 'wasThere'> & { placedAt?: number }

/**
 * Caches the hashes of files that were verified as they were written, so they are not hashed again. Skips
 * files modified since.
 */
export async function cacheHashes(
  files: readonly FinalizedFile[],
  { scanner, cache }: { scanner: Pick<ShareScanner, 'metadata'>; cache: Pick<HashCache, 'put'> }
): Promise<void> {
  for (let from = 0; from < files.length; from += BATCH_SIZE) {
    const hashed: HashedFile[] = []
    await forEachLimit(
      files.slice(from, from + BATCH_SIZE),
      CONCURRENT_STATS,
      async ({ placed, manifest, placedAt = Infinity }) => {
        const file = await scanner.metadata(placed)
        if (file?.size === manifest.size && file.mtimeNs / 1_000_000n <= placedAt)
          hashed.push({ file, root: manifest.root, digests: manifest.digests })
      }
    )
    await cache.put(hashed)
  }
}
