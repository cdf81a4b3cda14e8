/**
 * Keeps the heap of a node with many neighbours or files near its live size. On a machine with plenty of memory, V8 otherwise lets the
 * garbage of thousands of short streams grow to five times that.
 */
import { getHeapStatistics, setFlagsFromString } from 'node:v8'
import type { NodeApi } from '../node/api/api.ts'

/**
 * V8 reads these flags at each collection, so they apply to a running process. Setting one invalidates V8's code cache, which doubles
 * the cost of starting a thread, so each is set only when it is needed.
 */
const GROWTH_FLAG = '--heap-growing-percent='
const USUAL_GROWTH = 100
const LARGE_GROWTH = 50
const FLAGS = ['--semi-space-growth-factor=1', '--heap-growing-percent=20', '--optimize-for-size']
const GROWN_HEAP_BYTES = 64 * 2 ** 20
const LARGE_HEAP_BYTES = 96 * 2 ** 20
/** More than the downloaders of a crowd have, whose CPU time the flags would raise by a third. */
const HUB_NEIGHBOURS = 32
const CHECK_MS = 1_000

/** The flags hold for the whole process, so the library leaves them to its host. Ends when `signal` aborts. */
export async function limitHeapOfHub(node: NodeApi, signal: AbortSignal): Promise<void> {
  let isLarge = false
  let isBusy = false
  using _growth = setInterval(() => {
    const used = getHeapStatistics().used_heap_size
    isLarge ||= used > LARGE_HEAP_BYTES
    isBusy ||= used > GROWN_HEAP_BYTES
    if (isBusy) setFlagsFromString(`${GROWTH_FLAG}${isLarge ? LARGE_GROWTH : USUAL_GROWTH}`)
  }, CHECK_MS).unref()
  let neighbours = 0
  for await (const { event } of node.events({ signal, sinceId: 0 })) {
    // Left to itself, V8 would run a full collection every few seconds of a download.
    isBusy ||= event.type === 'download:updated' && event.download.bytesDone > 0
    if (event.type === 'neighbour:left') neighbours--
    if (event.type !== 'neighbour:joined' || ++neighbours <= HUB_NEIGHBOURS) continue
    for (const flag of FLAGS) setFlagsFromString(flag)
    return
  }
}
