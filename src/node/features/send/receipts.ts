/**
 * Reports the progress and the outcome of downloads to their senders, whether or not a caller still waits for
 * them.
 */
import type { DeliveryReceipt } from '../../../wire/send-message.ts'
import type { Download } from '../../api/api.ts'
import type { Downloads } from '../../files/download/downloads.ts'
import { isBanned } from '../../files/source-state.ts'
import { FilesChangedError, senderStoppedError } from './errors.ts'
import type { SenderLink } from './sender-link.ts'
import type { LinkLease } from './sender-links.ts'

export interface ReceiptsPorts {
  downloads: Pick<Downloads, 'watch' | 'cancel' | 'onSendEnded' | 'setLostCids'>
  onError(error: unknown): void
}

export class Receipts {
  readonly #ports: ReceiptsPorts
  /** The running reporting tasks, keyed by code and download id. */
  readonly #reporting = new Map<string, Promise<void>>()

  constructor(ports: ReceiptsPorts) {
    this.#ports = ports
  }

  /** Waits for the reporting tasks. Call it after the connections to the senders have ended. */
  async stop(): Promise<void> {
    await Promise.all(this.#reporting.values())
  }

  /**
   * Starts reporting a download to its sender.
   *
   * @param isSpool - whether the download only buffers the file for a reader, so that its completion does not
   * prove delivery
   */
  track(id: string, { code, renew }: LinkLease, isSpool = false): void {
    const key = `${code} ${id}`
    if (this.#reporting.has(key)) return
    const reporting = this.#report(id, renew, isSpool).catch(this.#ports.onError)
    this.#reporting.set(
      key,
      reporting.finally(() => this.#reporting.delete(key))
    )
  }

  /**
   * Marks a finished download's transfer as ended once the sender needs no further delivery receipt. Until
   * then the download keeps its transfer code, so that this node can resend the receipt after restarting.
   */
  async endSendIfNoReceiptDue(id: string, { link, code }: LinkLease): Promise<void> {
    if (link.isAcknowledgedOrEnded) await this.#ports.downloads.onSendEnded(id, code, senderStoppedError())
  }

  async #report(id: string, renew: LinkLease['renew'], isSpool: boolean): Promise<void> {
    const { downloads } = this.#ports
    using lease = renew()
    const { link } = lease
    let isFolder = false
    downloads.setLostCids(id, link.lostCids)

    try {
      for await (const event of downloads.watch(id, link.failureSignal)) {
        isFolder = event.isFolder === true
        link.report(receiptOf(isSpool ? { ...event, state: 'downloading' } : event, link))
      }
    } catch (error) {
      // A folder keeps its part files for the next code, whereas a single file's version no longer exists.
      if (error instanceof FilesChangedError && !isFolder) await downloads.cancel(id)
      else if (error instanceof FilesChangedError) await downloads.onSendEnded(id, lease.code, error)
      else if (link.hasEnded) await downloads.onSendEnded(id, lease.code, senderStoppedError())
      else link.reportFailure(error)
      throw error
    }
    if (isSpool) return
    await link.waitForAcknowledgement(link.failureSignal)
    await this.endSendIfNoReceiptDue(id, lease)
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
