/**
 * Copies blocks that this node has already into a download, before any source is asked for them.
 */
import type { Bitset } from '../../../base/bitset.ts'
import type { Manifest } from '../../../content/index.ts'
import { forEachLimit } from '../../timing/for-each-limit.ts'
import type { JobPorts } from '../job-ports.ts'

const CONCURRENT_BLOCKS = 4

export interface ReusePorts extends Pick<JobPorts, 'earlier' | 'publicBlock' | 'onError'> {
  /** Writes a block if it has the right hash. */
  keep(block: number, bytes: Uint8Array<ArrayBuffer>): Promise<unknown>
}

/** One block is always left to a source, because the file's date and mode come with its blocks. */
export async function reuseBlocks(
  { manifest, target, done }: { manifest: Manifest; target: string; done: Bitset },
  { earlier, publicBlock, keep, onError }: ReusePorts,
  signal: AbortSignal
): Promise<void> {
  const missing = Array.from({ length: manifest.blocks }, (_, block) => block).filter(
    block => !done.has(block)
  )
  if (missing.length < 2) return
  const ofEarlier = await earlier.blocksOf(target)
  let reused = 0
  const reuse = async (block: number): Promise<void> => {
    signal.throwIfAborted()
    const digest = manifest.digest(block)
    const bytes = (await ofEarlier(digest)?.catch(onError)) ?? (await publicBlock?.(digest).catch(onError))
    // What was read may be shared with other readers, and writing takes its memory.
    if (bytes && ++reused < missing.length) await keep(block, new Uint8Array(bytes))
  }
  await forEachLimit(missing, CONCURRENT_BLOCKS, reuse)
}
