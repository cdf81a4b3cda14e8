/**
 * Inbox receipts: the creator of an inbox reports to each member which files it has stored, and the member
 * compares them with its own files.
 */

import { hash } from 'node:crypto'
import type { Clock, PeerKey } from '../../../base/ports.ts'
import { INBOX_RECEIPT_HASH_BYTES } from '../../../wire/follow-message.ts'
import { MAX_ACKNOWLEDGED_FILES } from '../../../wire/limits.ts'
import type { Follow } from '../../api/api.ts'
import type { InboxSubmission } from '../../api/group-folder-shapes.ts'
import { type DownloadedFileIndex, isFolderRow } from '../../files/downloaded-files/downloaded-file-index.ts'
import { isWithdrawn } from '../../files/saving/withdrawn-files.ts'
import type { VersionClient } from '../../files/versions/ports.ts'
import { DelayedTask } from '../../timing/delayed-task.ts'
import { timeLimit } from '../../timing/time-limit.ts'
import type { Follows } from '../follow/follows.ts'
import type { GroupFolderPorts, SavedGroupFolder } from './folder-ports.ts'

const BATCH_MS = 500
const SEND_MS = 20_000
const RETRY_MS = 5_000

export interface SubmissionShare {
  author: PeerKey
  share: string
}

export interface ReceiptPorts {
  clock: Clock
  follows: Pick<Follows, 'memberFollows'>
  downloadedFiles: Pick<DownloadedFileIndex, 'copies' | 'rows'>
  links: VersionClient
  isConnected(peer: PeerKey): boolean
  /**
   * Returns the members' shares in the inboxes that this device lost by restoring an older backup, until it
   * rejoins them.
   */
  sharesOfLostInboxes(): Promise<SubmissionShare[]>
  onError(error: unknown): void
}

export class InboxReceipts {
  readonly #ports: ReceiptPorts
  /**
   * The tasks that send receipts, one per member's subfolder, so that a slow member does not delay the
   * others.
   */
  readonly #tasks = new Map<string, DelayedTask>()
  readonly #stopping = new AbortController()

  constructor(ports: ReceiptPorts) {
    this.#ports = ports
  }

  async stop(): Promise<void> {
    this.#stopping.abort()
    await Promise.all(this.#tasks.values().map(task => task.cancel()))
  }

  /**
   * Schedules a receipt for the files stored from a member's subfolder. Also called whenever that member
   * confirms that its folder version is current, so a lost receipt is resent.
   */
  onFollowUpdated({ id, groupFolder, obstacle }: Follow): void {
    if (groupFolder !== undefined && obstacle !== 'author-unreachable')
      this.#schedule(id, () => this.#send(id))
  }

  /**
   * Withdraws the delivery receipts of inboxes that this device lost by restoring a backup. Call it when the
   * group folders change, and for each peer that connects.
   */
  async withdrawStaleReceipts(peer?: PeerKey): Promise<void> {
    for (const each of await this.#ports.sharesOfLostInboxes())
      if (peer === undefined || peer === each.author) this.#scheduleWithdrawal(each, BATCH_MS)
  }

  #scheduleWithdrawal(handIn: SubmissionShare, delayMs: number): void {
    this.#schedule(`${handIn.author} ${handIn.share}`, () => this.#withdraw(handIn), delayMs)
  }

  #schedule(key: string, send: () => Promise<void>, delayMs: number = BATCH_MS): void {
    if (this.#stopping.signal.aborted) return
    const task = this.#tasks.get(key) ?? new DelayedTask(this.#ports.clock, send, this.#ports.onError)
    this.#tasks.set(key, task)
    task.scheduleWithin(delayMs)
  }

  async #send(id: string): Promise<void> {
    const { follows, downloadedFiles } = this.#ports
    const follow = follows.memberFollows().find(each => each.id === id)
    if (!follow?.restricted) return void this.#tasks.delete(id)
    const copy = downloadedFiles.copies({ target: follow.path }).find(each => each.follow?.id === id)
    const hashes = Iterator.from(copy ? downloadedFiles.rows(copy.id) : [])
      .filter(row => !isFolderRow(row) && row.state !== 'pending' && row.state !== 'waiting')
      // Withdrawn files must not use up the receipt.
      .filter(row => !isWithdrawn(row))
      .flatMap(({ source, written }) => (written ? [hashOf(source, written.cid)] : []))
    await this.#sendReceipt(follow, [...hashes.take(MAX_ACKNOWLEDGED_FILES)])
  }

  async #withdraw(handIn: SubmissionShare): Promise<void> {
    // The inbox may have been joined meanwhile.
    const isFollowed = this.#ports.follows.memberFollows().some(({ share }) => share === handIn.share)
    if (isFollowed) return

    try {
      await this.#sendReceipt(handIn, [])
    } catch (error) {
      // Nothing else repeats the withdrawal until the member connects again.
      if (this.#ports.isConnected(handIn.author)) this.#scheduleWithdrawal(handIn, RETRY_MS)
      throw error
    }
  }

  async #sendReceipt({ author, share }: SubmissionShare, hashes: readonly string[]): Promise<void> {
    const stored = Buffer.from(hashes.join(''), 'hex')
    using limit = timeLimit(this.#ports.clock, SEND_MS, this.#stopping.signal)
    await this.#ports.links.request(
      author,
      { author, folder: { share, path: '' }, after: Number.MAX_SAFE_INTEGER, wait: false, stored },
      limit.signal
    )
  }
}

/**
 * Returns the delivery state of each file in this device's subfolder: withheld files first, then waiting,
 * then received.
 */
export async function submissionsOf(
  { share: id, receipt = '' }: SavedGroupFolder,
  own: string,
  { shares, files }: Pick<GroupFolderPorts, 'shares' | 'files'>
): Promise<InboxSubmission[]> {
  const errors =
    shares
      .list()
      .find(share => share.id === id)
      ?.errors.filter(({ path }) => path !== '') ?? []
  const withheld = new Set(errors.map(({ path }) => path))
  const known = (shares.content.filesAt(own) ?? []).filter(({ path }) => !withheld.has(path))
  const stored = new Set(receipt.match(new RegExp(`.{${2 * INBOX_RECEIPT_HASH_BYTES}}`, 'g')))
  // Checks the files on disk, because one may have been edited since the share was last scanned.
  const onDisk = await files.lstatAll(known.map(({ file }) => file.absolute))
  const shared = known.map(({ path, file, cid }, i): InboxSubmission => {
    const stats = onDisk[i]
    // A missing file keeps the state of its last scanned version.
    const isSame =
      !stats || (stats.size === file.size && Math.abs(stats.mtimeMs - Number(file.mtimeNs) / 1e6) <= 1)
    return { path, state: isSame && cid && stored.has(hashOf(path, cid)) ? 'received' : 'waiting' }
  })
  const rank = ({ state }: InboxSubmission): number => Number(state === 'received')
  return [
    ...errors.map((error): InboxSubmission => ({ ...error, state: 'withheld' })),
    ...shared.sort((a, b) => rank(a) - rank(b) || a.path.localeCompare(b.path))
  ]
}

function hashOf(path: string, cid: string): string {
  return hash('sha256', `${cid}/${path.normalize()}`).slice(0, 2 * INBOX_RECEIPT_HASH_BYTES)
}
