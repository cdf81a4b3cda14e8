/**
 * Copies on disk: fetched like any download, and shared from a folder of their own, but neither is listed as this node's own.
 */
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import type { PeerKey } from '../../base/ports.ts'
import type { Manifest } from '../../content/index.ts'
import type { BlockSource } from '../../swarm/index.ts'
import type { Entry } from '../../wire/entry.ts'
import type { Order, OrderKey } from '../../wire/replica-message.ts'
import { NodeError } from '../api/errors.ts'
import type { BlockClient, FindProviders, PartFiles } from '../download/download-ports.ts'
import type { Downloads } from '../download/downloads.ts'
import type { FolderFile } from '../share/share-ports.ts'
import type { Shares } from '../share/shares.ts'
import { firstBlock } from './first-block.ts'
import type { CopyFiles } from './ports.ts'
import { announced, nameOnDisk } from './replica-name.ts'

/** Pauses until something that is shared is served, ms, and how many of them. */
const SERVED_LOOK_MS = 50
const SERVED_LOOKS = 40
/** After a failure, ms. */
const RETRY_MS = 2_000
/** The sources that were named have so long to give something, ms; then whoever has it is asked. */
const PATIENCE_MS = 30_000
/** At most this part of a reservation is spent on them, or it would end before anybody else was asked. */
const PATIENCE_OF_RESERVATION = 0.1

export interface CopyFilesPorts {
  self: PeerKey
  client: BlockClient
  /** `<data>/replicas/files`. */
  folder: string
  /** See `ReplicaOptions`. */
  reserveMs: number
  downloads: Downloads
  shares: Shares
  served: BlockSource & { stop(): Promise<void> }
  disk: Pick<PartFiles, 'diskOf' | 'safeName'>
  removeFolder(path: string): Promise<void>
  /** Deletes what lies in a folder of folders, but for these, each as `a/b`. */
  removeAllBut(folder: string, kept: ReadonlySet<string>): Promise<void>
  /** What the shares have remembered is closed last. */
  close(): void
}

interface Fetch {
  sources: readonly PeerKey[]
  /** When something came last. */
  movedAt: number
}

export class SharedCopies implements CopyFiles, BlockSource {
  readonly #ports: CopyFilesPorts
  readonly #patienceMs: number
  readonly #fetches = new Map<string, Fetch>()
  /** Finished files that are being put among the shares, by path. */
  readonly #sharing = new Map<string, Promise<unknown>>()

  constructor(ports: CopyFilesPorts) {
    this.#ports = ports
    this.#patienceMs = Math.min(PATIENCE_MS, PATIENCE_OF_RESERVATION * ports.reserveMs)
  }

  async start(keys: readonly OrderKey[], signal: AbortSignal): Promise<void> {
    const { shares, downloads, folder, removeAllBut } = this.#ports
    // Before anything is served: a crash may have come between the end of a copy and that of its file.
    await removeAllBut(folder, new Set(keys.map(({ cid, author }) => join(cid, author))))
    await shares.start(signal)
    await downloads.start(signal)
    await shares.scan(undefined, { signal })
    // A hundred are served at a time, a turn of the loop after the other.
    for (const entry of shares.entries()) await this.#untilServed(entry.cid, signal)
  }

  async stop(): Promise<void> {
    const { shares, downloads, served, close } = this.#ports
    await downloads.stop()
    await Promise.allSettled(this.#sharing.values())
    await shares.stop()
    await served.stop()
    close()
  }

  async find(root: string, asker: PeerKey): ReturnType<BlockSource['find']> {
    const { downloads, served } = this.#ports
    return (await served.find(root, asker)) ?? (await downloads.find(root, asker))
  }

  /** As others are told of them. */
  announced(): Entry[] {
    return this.#ports.shares.announced().map(announced)
  }

  /** Whole copies of files, by cid, and folders. */
  async has({ cid }: Pick<OrderKey, 'cid'>): Promise<boolean> {
    const { served, self } = this.#ports
    return (await served.find(cid, self)) !== undefined
  }

  async fetch(order: Order, { sources, onBytes, signal }: Parameters<CopyFiles['fetch']>[1]): Promise<void> {
    const { client, downloads } = this.#ports
    const output = this.#pathOf(order)
    const fetch: Fetch = { sources, movedAt: performance.now() }
    this.#fetches.set(order.cid, fetch)
    let bytes = 0
    try {
      const [peer] = sources
      if (peer !== undefined)
        await firstBlock(client, { peer, cid: order.cid, withinMs: this.#patienceMs }, signal)
      while (!(await this.has(order))) {
        signal.throwIfAborted()
        try {
          const request = { target: order.cid, output, onExists: 'overwrite' as const }
          for await (const { id, size, bytesDone, type } of downloads.get(request, { signal })) {
            if ((size ?? bytesDone) > order.size) {
              await downloads.cancel(id)
              const message = `${order.name} is larger than its author said`
              throw new NodeError({ code: 'bad-content', message })
            }
            if (bytesDone > bytes) fetch.movedAt = performance.now()
            bytes = bytesDone
            onBytes(bytes)
            if (type !== 'done') continue
            await this.#sharing.get(output)
            // It came in an earlier run that ended before it was shared.
            if (!(await this.#untilServed(order.cid, signal))) await downloads.cancel(id)
          }
        } catch (error) {
          if (error instanceof NodeError && error.fault.code === 'bad-content') throw error
          signal.throwIfAborted()
          await wait(RETRY_MS, undefined, { signal })
        }
      }
    } finally {
      this.#fetches.delete(order.cid)
    }
  }

  async remove(key: OrderKey): Promise<void> {
    const { downloads, shares, removeFolder, folder } = this.#ports
    const place = join(folder, key.cid, key.author)
    for (const { id, cid, path } of downloads.list())
      if (cid === key.cid && path.startsWith(place)) await downloads.cancel(id)
    for (const { id, path } of shares.list())
      if (path.includes(join(key.cid, key.author))) await shares.unshare(id)
    await removeFolder(place)
  }

  async freeBytes(): Promise<number> {
    return (await this.#ports.disk.diskOf(this.#ports.folder)).freeBytes
  }

  /** Shares what a download has finished. For `Downloads`. */
  onFinished(path: string, manifest: Manifest, target: string): void {
    this.#share(target, this.#ports.shares.addFinished(path, manifest, target))
  }

  onFolderFinished(path: string, files: readonly FolderFile[], target: string): void {
    this.#share(target, this.#ports.shares.addFinishedFolder(path, files, target))
  }

  /**
   * Sources of a copy: those that the author named. Others are not asked while these give something, or everybody would fetch it
   * from the author's line.
   */
  finder(all: FindProviders): FindProviders {
    const isWaiting = (fetch: Fetch | undefined): boolean =>
      fetch !== undefined && fetch.sources.length > 0 && performance.now() - fetch.movedAt < this.#patienceMs
    return {
      known: async cid => {
        const fetch = this.#fetches.get(cid)
        return isWaiting(fetch) ? (fetch as Fetch).sources : await all.known(cid)
      },
      find: async function* (this: SharedCopies, cid: string, signal: AbortSignal, name?: string) {
        if (!isWaiting(this.#fetches.get(cid))) yield* all.find(cid, signal, name)
      }.bind(this)
    }
  }

  /** Whether it is served within a moment. */
  async #untilServed(cid: string, signal: AbortSignal): Promise<boolean> {
    for (let i = 0; i < SERVED_LOOKS && !signal.aborted; i++) {
      if (await this.has({ cid })) return true
      await wait(SERVED_LOOK_MS, undefined, { signal })
    }
    return false
  }

  #share(target: string, sharing: Promise<unknown>): void {
    // Whoever waits for it finds it missing, and fetches it again.
    const done = sharing.catch(() => undefined).finally(() => this.#sharing.delete(target))
    this.#sharing.set(target, done)
  }

  #pathOf(order: Order): string {
    const { folder, disk } = this.#ports
    return join(folder, order.cid, order.author, disk.safeName(nameOnDisk(order, order.name)))
  }
}
