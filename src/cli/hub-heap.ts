/**
 * Keeps the heap of a node with many neighbours or files near its live size. On a machine with plenty of memory, V8 otherwise lets the
 * garbage of thousands of short streams grow to five times that.
 */
import { getHeapStatistics, setFlagsFromString } from 'node:v8'
import type { NodeApi } from '../node/api/api.ts'

/** V8 reads them at each collection, so they apply to a running process. */
const USUAL_GROWTH_FLAG = '--heap-growing-percent=100'
const LARGE_GROWTH_FLAG = '--heap-growing-percent=50'
const FLAGS = ['--semi-space-growth-factor=1', '--heap-growing-percent=20', '--optimize-for-size']
const LARGE_HEAP_BYTES = 96 * 2 ** 20
/** More than the downloaders of a crowd have, whose CPU time the flags would raise by a third. */
const HUB_NEIGHBOURS = 32
const CHECK_MS = 1_000

/** The flags hold for the whole process, so the library leaves them to its host. Ends when `signal` aborts. */
export async function limitHeapOfHub(node: NodeApi, signal: AbortSignal): Promise<void> {
  // A limit of four times the live size, which is V8's own choice, would still apply after the heap has become large.
  setFlagsFromString(USUAL_GROWTH_FLAG)
  using _large = setInterval(() => {
    if (getHeapStatistics().used_heap_size > LARGE_HEAP_BYTES) setFlagsFromString(LARGE_GROWTH_FLAG)
  }, CHECK_MS).unref()
  let neighbours = 0
  for await (const { event } of node.events({ signal, sinceId: 0 })) {
    if (event.type === 'neighbour:left') neighbours--
    if (event.type !== 'neighbour:joined' || ++neighbours <= HUB_NEIGHBOURS) continue
    for (const flag of FLAGS) setFlagsFromString(flag)
    return
  }
}
