/**
 * Copies on disk: fetched through the download queue, and served from the holdings.
 */

import type { PeerKey } from '../../base/ports.ts'
import type { ReplicatedFile } from '../../replicas/index.ts'
import type { OrderKey, ReplicaOrder } from '../../wire/replica-message.ts'
import { badContent, NodeError } from '../api/errors.ts'
import type { DownloadResult } from '../download/download-ports.ts'
import type { Downloads } from '../download/downloads.ts'
import type { Holdings } from '../holdings/holdings.ts'
import { cacheHashes } from '../share/hashing/cache-hashes.ts'
import { isSameState } from '../share/share-files.ts'
import { forEachLimit } from '../timing/for-each-limit.ts'
import { TaskLanes } from '../timing/task-lanes.ts'
import type {} from './ports.ts'
import type { ReplicaEntries } from './replica-entries.ts'
import { nameOnDisk } from './replica-name.ts'
import {
  type ReplicaReadOptions,
  readReplica,
  replicaId,
  type StoredReplica,
  type StoredReplicaPorts
} from './stored-replica.ts'

/** The named sources have this long to deliver something, ms. Otherwise every holder would fetch over the author's line. */
const PATIENCE_MS = 30_000
/** At most this part of a reservation is spent on them, or it would end before anybody else was asked. */
const PATIENCE_OF_RESERVATION = 0.1
const CONCURRENT_READS = 16

export interface ReplicaStoragePorts extends StoredReplicaPorts {
  /** See `ReplicaOptions`. */
  reserveMs: number
  downloads: Pick<Downloads, 'add' | 'watch' | 'resultOf' | 'cancelReplicas'>
  holdings: Pick<Holdings, 'hold'>
  entries: ReplicaEntries
}

interface FetchOptions {
  envelope: Uint8Array
  sources: readonly PeerKey[]
  onBytes: (bytes: number) => void
  signal: AbortSignal
}

export type ReplicaFiles = Pick<ReplicaStorage, keyof ReplicaStorage>

export class ReplicaStorage {
  readonly #ports: ReplicaStoragePorts
  readonly #copies = new Map<string, StoredReplica & { order: ReplicaOrder; held: Disposable }>()
  /** Operations on one copy run in turn, so that a slow one cannot revive a removed copy. */
  readonly #turns = new TaskLanes(1)

  constructor(ports: ReplicaStoragePorts) {
    this.#ports = ports
  }

  /**
   * Resolves when what an earlier run left is served again.
   *
   * @returns the unverified envelopes of copies on disk that are not in `known`. Nothing is deleted
   */
  async start(
    known: ReadonlyArray<Pick<ReplicatedFile, 'order' | 'envelope'>>,
    signal: AbortSignal
  ): Promise<Uint8Array[]> {
    const { disk, entries, onError } = this.#ports
    const stored = await disk.orders()
    await forEachLimit(known, CONCURRENT_READS, async ({ order, envelope }) => {
      const isSaved = Buffer.compare(stored.get(replicaId(order)) ?? new Uint8Array(), envelope) === 0
      stored.delete(replicaId(order))
      await this.#turns
        .run(replicaId(order), async () => {
          await this.#load(order, { signal })
          if (!isSaved) await disk.saveOrder(order, envelope)
        })
        .catch(error => {
          signal.throwIfAborted()
          onError(error)
        })
    })
    entries.reconcile()
    return [...stored.values()]
  }

  async stop(): Promise<void> {
    await this.#turns.idle()
  }

  /** Whether it is whole, as far as the sizes and dates of its files tell. */
  async has(key: OrderKey): Promise<boolean> {
    const copy = this.#copies.get(replicaId(key))
    let isWhole = copy?.isWhole === true
    await forEachLimit(copy?.files ?? [], CONCURRENT_READS, async ({ file }) => {
      const now = isWhole ? await this.#ports.scanner.facts(file.absolute) : undefined
      isWhole &&= now !== undefined && isSameState(file, now)
    })
    return isWhole
  }

  /** Rehashes every byte, and stops serving damaged files. @returns whether the copy is whole */
  async verify(key: OrderKey, signal: AbortSignal): Promise<boolean> {
    return await this.#turns.run(replicaId(key), async () => {
      const copy = this.#copies.get(replicaId(key))
      return copy !== undefined && (await this.#load(copy.order, { signal, rehash: true }))
    })
  }

  /**
   * Fetches whatever is not intact on disk, and serves it.
   *
   * @param options.sources - asked first; whoever else has it when these give nothing
   * @throws NodeError when it cannot be what was ordered
   */
  async fetch(order: ReplicaOrder, { envelope, sources, onBytes, signal }: FetchOptions): Promise<void> {
    const { disk, downloads, reserveMs } = this.#ports
    const patienceMs = Math.min(PATIENCE_MS, PATIENCE_OF_RESERVATION * reserveMs)
    const id = await this.#turns.run(replicaId(order), async () => {
      signal.throwIfAborted()
      await disk.saveOrder(order, envelope)
      if (await this.#load(order, { signal })) return void (await this.#endDownload(order))
      return await downloads.add({
        target: { cid: order.cid, name: nameOnDisk(order, order.name) },
        output: `${disk.pathOf(order)}/`,
        onExists: 'overwrite',
        owner: 'replica',
        sources: sources.length > 0 ? { first: [...sources], patienceMs } : undefined
      })
    })
    if (id === undefined) return onBytes(order.size)
    for await (const { size, bytesDone } of downloads.watch(id, signal)) {
      if ((size ?? bytesDone) > order.size) {
        await this.#endDownload(order)
        throw badContent(`${order.name} is larger than its author declared`)
      }
      onBytes(bytesDone)
    }
    await this.#turns.run(replicaId(order), () => this.#adopt(order, downloads.resultOf(id), signal))
  }

  /** Also what has come of it in part. */
  async remove(key: OrderKey): Promise<void> {
    const { disk, folders, entries } = this.#ports
    const id = replicaId(key)
    await this.#turns.run(replicaId(key), async () => {
      await this.#endDownload(key)
      this.#copies.get(id)?.held[Symbol.dispose]()
      this.#copies.delete(id)
      await entries.delete(key)
      await disk.remove(key)
      await folders.remove(id)
    })
  }

  /** On their disk. */
  freeBytes(): Promise<number> {
    return this.#ports.disk.freeBytes()
  }

  async #adopt(order: ReplicaOrder, result: DownloadResult | undefined, signal: AbortSignal): Promise<void> {
    if (result !== undefined && 'files' in result) {
      await this.#ports.folders.save(replicaId(order), result.nodes)
      await cacheHashes(result.files, this.#ports)
    } else if (result !== undefined)
      await cacheHashes([{ placed: result.path, manifest: result.manifest }], this.#ports)
    await this.#endDownload(order)
    if (!(await this.#load(order, { signal })))
      throw new NodeError({
        code: 'disk',
        message: `the copy of ${order.name} changed on disk while it was being downloaded`
      })
  }

  /** Serves and announces what is intact. @returns whether that is everything */
  async #load(order: ReplicaOrder, options: ReplicaReadOptions): Promise<boolean> {
    const { holdings, entries } = this.#ports
    options.signal.throwIfAborted()
    const copy = await readReplica(order, this.#ports, options)
    this.#copies.get(replicaId(order))?.held[Symbol.dispose]()
    this.#copies.set(replicaId(order), { ...copy, order, held: holdings.hold(copy, { audience: 'all' }) })
    await entries.set(order, copy)
    return copy.isWhole
  }

  async #endDownload(key: OrderKey): Promise<void> {
    await this.#ports.downloads.cancelReplicas(key.cid, this.#ports.disk.pathOf(key))
  }
}
