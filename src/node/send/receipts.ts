/**
 * Reports the progress and the outcome of downloads to their senders, whether or not a caller still waits for them.
 */
import type { DeliveryReceipt } from '../../wire/send-message.ts'
import type { Download } from '../api/api.ts'
import type { Downloads } from '../download/downloads.ts'
import { isBanned } from '../download/sources/source-state.ts'
import { FilesChanged, senderStopped } from './errors.ts'
import type { SenderLink } from './sender-link.ts'
import type { LinkLease } from './sender-links.ts'

export interface ReceiptsPorts {
  downloads: Pick<Downloads, 'watch' | 'cancel' | 'endSend'>
  onError(error: unknown): void
}

export class Receipts {
  readonly #ports: ReceiptsPorts
  /** By code and download id. */
  readonly #following = new Map<string, Promise<void>>()

  constructor(ports: ReceiptsPorts) {
    this.#ports = ports
  }

  /** Call after the links have ended. */
  async stop(): Promise<void> {
    await Promise.all(this.#following.values())
  }

  /** @param isSpool - the download only buffers the file for a reader, so its end proves nothing */
  follow(id: string, { code, renew }: LinkLease, isSpool = false): void {
    const key = `${code} ${id}`
    if (this.#following.has(key)) return
    const following = this.#report(id, renew, isSpool).catch(this.#ports.onError)
    this.#following.set(
      key,
      following.finally(() => this.#following.delete(key))
    )
  }

  /** Of a finished download. Until the sender has its receipt, the code is kept, so that a restart sends it again. */
  async settle(id: string, { link, code }: LinkLease): Promise<void> {
    if (link.isSettled) await this.#ports.downloads.endSend(id, code, senderStopped())
  }

  async #report(id: string, renew: LinkLease['renew'], isSpool: boolean): Promise<void> {
    const { downloads } = this.#ports
    using lease = renew()
    const { link } = lease
    try {
      for await (const event of downloads.watch(id, link.failed))
        link.report(receiptOf(isSpool ? { ...event, state: 'downloading' } : event, link))
    } catch (error) {
      // That version of the content no longer exists.
      if (error instanceof FilesChanged) await downloads.cancel(id)
      else if (link.isOver) await downloads.endSend(id, lease.code, senderStopped())
      else link.reportFailure(error)
      throw error
    }
    if (isSpool) return
    await link.acknowledged(link.failed)
    await this.settle(id, lease)
  }
}

export function receiptOf(
  { state, bytesDone: bytes, skipped, filtered, sources }: Download,
  { peer }: SenderLink
): DeliveryReceipt {
  if (state === 'done') {
    const all = skipped === undefined && filtered !== true
    return { bytes, all, outcome: all ? 'saved' : 'partial' }
  }
  const isCorrupt = sources.some(source => source.peerId === peer && isBanned(source))
  return { bytes, all: false, ...(isCorrupt && { outcome: 'corrupt' }) }
}
