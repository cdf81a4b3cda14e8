/**
 * Keeps the heap of a node with many neighbours or files near its live size. On a machine with plenty of memory, V8 otherwise
 * lets garbage grow to five times that.
 */
import { setFlagsFromString } from 'node:v8'
import type { NodeApi } from '../node/api/api.ts'

/** V8 reads these flags at each collection, so they apply to a running process. */
const HUB_FLAGS = ['--semi-space-growth-factor=1', '--optimize-for-size']
/** Only a public node has more. The flags raise CPU time by up to a third. */
const HUB_NEIGHBOURS = 32
const HUB_GROWTH_PERCENT = 20
/** From so many shared files on, the heap grows by this percentage between two collections. */
const GROWTH_BY_FILES = [
  { files: 800_000, percent: 10 },
  { files: 30_000, percent: 30 }
]

/** The flags hold for the whole process, so the library leaves them to its host. Ends when `signal` aborts. */
export async function limitHeapGrowth(node: NodeApi, signal: AbortSignal): Promise<void> {
  const filesByShare = new Map<string, number>()
  let files = 0
  let neighbours = 0
  let growth = Infinity
  const limit = (percent = Infinity): void => {
    if (percent >= growth) return
    growth = percent
    setFlagsFromString(`--heap-growing-percent=${percent}`)
  }
  for await (const { event } of node.events({ signal, sinceId: 0 })) {
    if (event.type === 'share:updated') {
      files += event.share.files - (filesByShare.get(event.share.id) ?? 0)
      filesByShare.set(event.share.id, event.share.files)
      limit(GROWTH_BY_FILES.find(step => files >= step.files)?.percent)
    } else if (event.type === 'share:removed') {
      files -= filesByShare.get(event.id) ?? 0
      filesByShare.delete(event.id)
    }
    if (event.type === 'neighbour:left') neighbours--
    if (event.type !== 'neighbour:joined' || ++neighbours !== HUB_NEIGHBOURS + 1) continue
    for (const flag of HUB_FLAGS) setFlagsFromString(flag)
    limit(HUB_GROWTH_PERCENT)
  }
}
