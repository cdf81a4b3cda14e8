/**
 * What a node does before it leaves for good: others get copies of what would go with it, the rarest first.
 */
import { setTimeout as wait } from 'node:timers/promises'
import type { PeerKey } from '../../base/ports.ts'
import type { EntryStore } from '../../catalog/index.ts'
import { copiesElsewhere, type KeptFile } from '../../replicas/index.ts'
import type { BlockSource } from '../../swarm/index.ts'
import type { HandOverEvent, HandOverRequest } from '../api/api.ts'
import { FOLDER_MIME } from '../share/entries/share-entries.ts'
import type { Shares } from '../share/shares.ts'
import { forEachLimit } from '../timing/for-each-limit.ts'
import type { Replicas } from './replicas.ts'

const LOOK_MS = 500
const MAX_NAMED = 10
/** They are saved together: one by one, each would write the whole list again. */
const ORDERS_AT_ONCE = 1_000

export interface HandOverPorts {
  self: PeerKey
  replicas: Pick<Replicas, 'order' | 'ordered' | 'setLeaving' | 'place'>
  shares: Pick<Shares, 'announced'>
  store: Pick<EntryStore, 'byCid'>
  /** What this node has itself. */
  own: BlockSource
}

/**
 * @param request.allShares - also each file of which this node is the only one known to have it
 * @param options.signal - ends it; what was handed over stays there
 * @returns with the last event: `missing` is what nobody has room for, or what there was no time for
 */
export async function* handOver(
  ports: HandOverPorts,
  { allShares = false, withinMs = Number.POSITIVE_INFINITY }: HandOverRequest,
  { signal }: { signal: AbortSignal }
): AsyncGenerator<HandOverEvent> {
  const { replicas } = ports
  const deadline = performance.now() + withinMs
  const isLate = (): boolean => performance.now() >= deadline
  if (allShares) await orderAll(ports, signal)
  const files = await present(ports, replicas.setLeaving(true))
  const progress = new HandOverProgress(files)
  try {
    for (;;) {
      const left = progress.left
      if (left.length === 0 || isLate()) return yield { type: 'done', ...progress.view() }
      yield { type: 'progress', ...progress.view() }
      let isMoving = false
      for (const file of left) {
        if (isLate()) break
        await replicas.place(file, signal)
        isMoving ||= file.holders.some(({ hasAll, awayMs }) => !hasAll && awayMs === 0)
      }
      // Nobody else has room.
      if (!isMoving && progress.left.length > 0) return yield { type: 'done', ...progress.view() }
      await wait(LOOK_MS, undefined, { signal })
    }
  } finally {
    replicas.setLeaving(false)
  }
}

async function orderAll(
  { self, replicas, shares, store }: HandOverPorts,
  signal: AbortSignal
): Promise<void> {
  const files = new Map(shares.announced().map(entry => [entry.cid, entry]))
  await forEachLimit([...files.values()], ORDERS_AT_ONCE, async ({ cid, name, size, mime }) => {
    signal.throwIfAborted()
    const isElsewhere = store.byCid(cid).some(({ provider }) => provider !== self)
    if (mime !== FOLDER_MIME && !isElsewhere && replicas.ordered(cid) === undefined)
      await replicas.order({ cid, name, size, copies: 1 })
  })
}

/** What has changed since it was put cannot be given to anybody. */
async function present({ own, self }: HandOverPorts, files: readonly KeptFile[]): Promise<KeptFile[]> {
  const present: KeptFile[] = []
  for (const file of files) if ((await own.find(file.order.cid, self)) !== undefined) present.push(file)
  return present
}

class HandOverProgress {
  readonly #files: readonly KeptFile[]
  readonly #begun = performance.now()
  readonly #bytesLeftFirst: number

  constructor(files: readonly KeptFile[]) {
    this.#files = files
    this.#bytesLeftFirst = this.#bytesLeft
  }

  /** The rarest first: time may run out. */
  get left(): KeptFile[] {
    return this.#files
      .filter(file => copiesElsewhere(file) < file.order.copies)
      .sort((a, b) => copiesElsewhere(a) - copiesElsewhere(b))
  }

  get #bytesLeft(): number {
    return this.left.reduce((sum, { order, holders }) => {
      const arrived = holders.reduce((all, { bytes }) => all + Math.min(order.size, bytes), 0)
      return sum + Math.max(0, order.size * order.copies - arrived)
    }, 0)
  }

  view(): Omit<HandOverEvent, 'type'> {
    const bytes = this.#files.reduce((sum, { order }) => sum + order.size * order.copies, 0)
    const left = this.#bytesLeft
    const moved = this.#bytesLeftFirst - left
    const elapsedS = (performance.now() - this.#begun) / 1_000
    const missing = this.#files.filter(file => copiesElsewhere(file) === 0)
    return {
      files: this.#files.length,
      filesDone: this.#files.length - this.left.length,
      bytes,
      bytesDone: bytes - left,
      etaS: moved > 0 ? Math.round((elapsedS * left) / moved) : null,
      missing: missing.slice(0, MAX_NAMED).map(({ order }) => order.name)
    }
  }
}
