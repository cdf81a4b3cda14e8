/**
 * Keeps the heap of a node with many neighbours near its live size. On a machine with plenty of memory, V8 otherwise lets the
 * garbage of thousands of short streams grow to five times that.
 */
import { setFlagsFromString } from 'node:v8'
import type { NodeApi } from '../node/api/api.ts'

/** V8 reads these flags at each collection, so they apply to a running process. */
const FLAGS = ['--semi-space-growth-factor=1', '--heap-growing-percent=20', '--optimize-for-size']
/** Only a public node has more. The flags raise CPU time by up to a third. */
const HUB_NEIGHBOURS = 32

/** The flags hold for the whole process, so the library leaves them to its host. Ends when `signal` aborts. */
export async function limitHeapOfHub(node: NodeApi, signal: AbortSignal): Promise<void> {
  let neighbours = 0
  for await (const { event } of node.events({ signal, sinceId: 0 })) {
    if (event.type === 'neighbour:left') neighbours--
    if (event.type !== 'neighbour:joined' || ++neighbours <= HUB_NEIGHBOURS) continue
    for (const flag of FLAGS) setFlagsFromString(flag)
    return
  }
}
