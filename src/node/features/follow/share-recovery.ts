/**
 * Fetches the files of one share that its followers have kept, and this node has lost. Nothing is
 * overwritten.
 */

import { join } from 'node:path'
import type { PeerKey } from '../../../base/ports.ts'
import type { FolderVersion } from '../../../wire/follow-message.ts'
import type { Share } from '../../api/api.ts'
import type { DownloadRecord } from '../../files/download/download-record.ts'
import type { Downloads } from '../../files/download/downloads.ts'
import type { PartFiles } from '../../files/saving/ports.ts'
import { forEachLimit } from '../../timing/for-each-limit.ts'
import { disposableTimer, KEEP_ALIVE } from '../../timing/timers.ts'
import { type FollowerVersionPorts, fetchFollowerVersions } from './follower-versions.ts'
import { type FollowerVersion, planRecovery, type RecoveryStep } from './recovery-plan.ts'

const CONCURRENT_PEERS = 8
/**
 * A recovery attempt fails after a stall of this length, because the followers may have restarted or changed
 * their files, and must be queried again.
 */
const STALLED_MS = 10_000
const STALL_CHECK_MS = 500

export interface ShareRecoveryPorts extends FollowerVersionPorts {
  downloads: Pick<Downloads, 'add' | 'watch' | 'stalledMs' | 'recoveryRecords' | 'cancel'>
  files: Pick<PartFiles, 'stat' | 'removeAllInFolder'>
  onError(error: unknown): void
}

/** A peer that may follow a folder of the share. */
export interface PossibleFollower {
  peer: PeerKey
  path: string
}

/** One attempt to recover a share. */
export class ShareRecovery {
  /** The peers that have reported which folder versions they have. */
  readonly responders = new Set<PeerKey>()
  /** The versions of the entire share whose files have all been recovered. */
  readonly complete: FolderVersion[] = []
  hasVersions = false
  /** Whether some files of a folder version were not available. */
  isPartial = false
  isPaused = false
  /** Whether the user has cancelled the recovery's download. */
  isCancelled = false
  readonly #ports: ShareRecoveryPorts

  constructor(ports: ShareRecoveryPorts) {
    this.#ports = ports
  }

  /**
   * Queries the followers, and downloads the lost files. Rejects if a download stalls or fails; the next
   * attempt resumes it.
   */
  async run(share: Share, followers: readonly PossibleFollower[], signal: AbortSignal): Promise<void> {
    const available: FollowerVersion[] = []
    await forEachLimit(followers, CONCURRENT_PEERS, async ({ peer, path }) => {
      try {
        available.push(...(await fetchFollowerVersions(peer, { share: share.id, path }, this.#ports, signal)))
        this.responders.add(peer)
      } catch (error) {
        signal.throwIfAborted()
        this.#ports.onError(error)
      }
    })
    this.hasVersions = available.length > 0
    for (const step of planRecovery(available)) if (!this.isCancelled) await this.#fetch(share, step, signal)
  }

  async #fetch(
    { id: share, name, path, to }: Share,
    { version, peers, cids }: RecoveryStep,
    signal: AbortSignal
  ): Promise<void> {
    const { downloads } = this.#ports
    const target = join(path, version.path)
    await cancelRecoveries(
      share,
      path,
      this.#ports,
      record => record.cid === version.root && record.target === target
    )
    const id = await downloads.add({
      target: { cid: version.root, name, restricted: true },
      destination: { name, target },
      sources: { first: peers, patienceMs: 0 },
      selection: cids,
      // The restore may have reverted the share to a wider audience than these files had.
      recovery: { share, isPrivate: version.restricted && to === 'all' }
    })
    const stall = new AbortController()
    using _check = disposableTimer(
      this.#ports.clock.timers.every(
        STALL_CHECK_MS,
        () => {
          if (downloads.stalledMs(id) >= STALLED_MS)
            stall.abort(new Error(`the recovery of ${name} has stalled`))
        },
        KEEP_ALIVE
      )
    )
    try {
      for await (const { state } of downloads.watch(id, AbortSignal.any([signal, stall.signal])))
        this.isPaused = state === 'paused'
      const isComplete = downloads.recoveryRecords().some(record => record.id === id && !record.filtered)
      this.isPartial ||= !isComplete
      if (isComplete && version.path === '' && version.unreadable.length === 0) this.complete.push(version)
    } catch (error) {
      this.isCancelled = !downloads.recoveryRecords().some(record => record.id === id)
      if (!this.isCancelled) throw error
    }
  }
}

/**
 * Removes the recovery downloads of a share.
 * @param folder - the current path of the share, with which the part files have moved
 */
export async function cancelRecoveries(
  share: string,
  folder: string,
  { downloads, files }: ShareRecoveryPorts,
  resumes: (record: DownloadRecord) => boolean = () => false
): Promise<void> {
  for (const record of downloads.recoveryRecords()) {
    const { id, state, recovery } = record
    if (recovery?.share !== share || (state !== 'done' && resumes(record))) continue
    await downloads.cancel(id)
    if (state !== 'done') await files.removeAllInFolder({ id, folder })
  }
}
