/**
 * Keeps the heap of the program near its live size.
 */

import { setFlagsFromString } from 'node:v8'
import { limitHeapGrowth } from '../adapters/os/heap.ts'
import type { NodeApi } from '../node/api/api.ts'

/** V8 reads these flags at each collection, so they apply to a running process. */
const HUB_FLAGS = ['--semi-space-growth-factor=1', '--optimize-for-size']
/**
 * A node with more neighbours than this is a hub, which only a public node becomes. `HUB_FLAGS` raise CPU
 * time by up to a third.
 */
const HUB_NEIGHBOURS = 32
const HUB_GROWTH_PERCENT = 20
/** The default heap growth limit. A lower one costs a download 10% more CPU time. */
const GROWTH_PERCENT = 80
/** Heap growth is limited more tightly while a share with at least this many files is being scanned. */
const LARGE_SHARE_FILES = 2_000

/**
 * Tunes the V8 heap flags until `signal` aborts. The flags are process-wide, so the library leaves them to
 * its host program.
 */
export async function tuneHeap(node: NodeApi, signal: AbortSignal): Promise<void> {
  const whileScanning = new Map<string, Disposable>()
  const onShare = (id: string, isScanning: boolean): void => {
    if (isScanning === whileScanning.has(id)) return
    whileScanning.get(id)?.[Symbol.dispose]()
    if (isScanning) whileScanning.set(id, limitHeapGrowth())
    else whileScanning.delete(id)
  }
  let neighbours = 0
  limitHeapGrowth(GROWTH_PERCENT)
  // Clears the semi-space limit from the command line, which would override each worker thread's own limit.
  setFlagsFromString('--max-semi-space-size=0')
  for await (const { event } of node.events({ signal, sinceId: 0 })) {
    if (event.type === 'share:updated') {
      const { id, state, files, reshared } = event.share
      onShare(id, state === 'scanning' && !reshared && files >= LARGE_SHARE_FILES)
    } else if (event.type === 'share:removed') onShare(event.id, false)
    if (event.type === 'neighbour:left') neighbours--
    if (event.type !== 'neighbour:joined' || ++neighbours !== HUB_NEIGHBOURS + 1) continue
    for (const flag of HUB_FLAGS) setFlagsFromString(flag)
    limitHeapGrowth(HUB_GROWTH_PERCENT)
  }
}
