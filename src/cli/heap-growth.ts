/**
 * Keeps the heap of the program near its live size.
 */

import { setFlagsFromString } from 'node:v8'
import { limitHeapGrowth } from '../adapters/os/heap.ts'
import type { NodeApi } from '../node/api/api.ts'

/** V8 reads these flags at each collection, so they apply to a running process. */
const HUB_FLAGS = ['--semi-space-growth-factor=1', '--optimize-for-size']
/** Only a public node has more. The flags raise CPU time by up to a third. */
const HUB_NEIGHBOURS = 32
const HUB_GROWTH_PERCENT = 20
/** A lower limit costs a download a tenth more CPU time. */
const GROWTH_PERCENT = 80
/** A share with so many files gets the lower limit while it is scanned. */
const LARGE_SHARE_FILES = 2_000

/** The flags hold for the whole process, so the library leaves them to its host. Ends when `signal` aborts. */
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
  // The limit with which the command was started would override that of each worker thread.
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
