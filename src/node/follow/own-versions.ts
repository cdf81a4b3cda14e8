/**
 * Signs versions of this node's shared folders, and answers requests for them.
 */

import { hash } from 'node:crypto'
import type { Clock, PeerKey } from '../../base/ports.ts'
import { setMostRecent } from '../../base/set-most-recent.ts'
import type { HeadSeal } from '../../catalog/index.ts'
import {
  decodeVersion,
  encodeVersion,
  type FolderVersion,
  type HistoryPoint,
  type VersionRequest,
  type VersionResponse
} from '../../wire/follow-message.ts'
import {
  DEFAULT_UNREADABLE_PATHS,
  MAX_ENVELOPE_BYTES,
  MAX_FOLLOWED_PATH_BYTES,
  MAX_UNREADABLE_PATHS
} from '../../wire/limits.ts'
import { hasFault } from '../api/errors.ts'
import { collapseMarks, pathHash } from '../placed/marks.ts'
import type { SharedFolder, SharedFolders } from '../share/shared-folders.ts'
import { ChangeSignal } from '../timing/change-signal.ts'
import { TaskLanes } from '../timing/task-lanes.ts'
import { timeLimit } from '../timing/time-limit.ts'
import { continuesHistory, historyPointOf } from './history.ts'
import type { OwnHistory } from './own-history.ts'
import type { SignedVersion } from './version-rules.ts'

/** The longest that a request is held, and so the age of "up to date as of" while the author is online. */
export const LONG_POLL_MS = 30_000
/** A forgotten version is signed again with a higher number. */
const MAX_SIGNED = 4_096

export interface OwnVersionPorts {
  self: PeerKey
  shares: Pick<SharedFolders, 'folderFor' | 'findFolder'>
  seal: HeadSeal
  /** The last sequence number, of all folders together. `save` is durable. */
  seqStore: { load(): Promise<number>; save(seq: number): Promise<void> }
  history: Pick<OwnHistory, 'record' | 'of' | 'rewrite'>
  /** A version of a folder that this node follows, and may forward. */
  forwarded(request: VersionRequest): SignedVersion | undefined
  /** A peer in its audience has asked for a folder. */
  onAsked?(folder: SharedFolder): void
  /** The share has no version for now. */
  isDelayed?(share: string): boolean
  safeName(name: string): string
  onError?(error: unknown): void
  clock: Clock
}

type Signed = Pick<SignedVersion, 'seq' | 'root' | 'envelope' | 'unreadable'>

export class OwnVersions {
  /** Notify it when a share or an audience has changed. */
  readonly changes = new ChangeSignal()
  readonly #ports: OwnVersionPorts
  readonly #signed = new Map<string, Signed & { state: string }>()
  readonly #signing = new TaskLanes<'all'>(1)
  #seq: number | undefined

  constructor(ports: OwnVersionPorts) {
    this.#ports = ports
  }

  async answer(request: VersionRequest, asker: PeerKey, signal: AbortSignal): Promise<VersionResponse> {
    try {
      return await this.#hold(request, asker, signal)
    } catch (error) {
      if (!hasFault(error, 'disk')) throw error
      this.#ports.onError?.(error)
      return { type: 'no-newer', reason: 'unavailable' }
    }
  }

  /** Whether a version that this node has signed is missing from its history. */
  async hasForgotten(version: FolderVersion): Promise<boolean> {
    const { runs } = await this.#signing.run('all', () => this.#ports.history.of(version.share))
    return !continuesHistory({ history: runs }, historyPointOf(version))
  }

  /** Followers treat the next version of the share as a restore. @throws NodeError `disk` */
  forget(share: string): Promise<void> {
    return this.#rewrite(share, () => [])
  }

  /** All files of a forgotten version are back, so followers may apply deletions again. @throws NodeError `disk` */
  remember(version: FolderVersion): Promise<void> {
    return this.#rewrite(version.share, runs => [...runs, ...(version.history ?? [historyPointOf(version)])])
  }

  #rewrite(share: string, change: (runs: HistoryPoint[]) => HistoryPoint[]): Promise<void> {
    return this.#signing.run('all', async () => {
      await this.#ports.history.rewrite(share, change)
      for (const key of this.#signed.keys()) if (key.startsWith(`${share}/`)) this.#signed.delete(key)
    })
  }

  async #hold(request: VersionRequest, asker: PeerKey, signal: AbortSignal): Promise<VersionResponse> {
    using hold = timeLimit(this.#ports.clock, LONG_POLL_MS, signal)
    for (;;) {
      const seen = this.changes.count
      const answer = await this.#answerNow(request, asker)
      if (answer.type === 'newer' || !request.wait || hold.signal.aborted) return answer
      // A share is unavailable during every change, and the new version follows.
      if (answer.reason === 'unknown' || answer.reason === 'ambiguous') return answer
      await this.changes.after(seen, hold.signal)
    }
  }

  async #answerNow(request: VersionRequest, asker: PeerKey): Promise<VersionResponse> {
    const { self, shares, forwarded } = this.#ports
    // One at a time, so that the order of the numbers is the order in which the folder was read.
    const version = await this.#signing.run('all', async () => {
      const { author, folder } = request
      const id = 'share' in folder ? folder : author === self ? shares.findFolder(asker, folder) : 'unknown'
      const own = author === self && typeof id !== 'string' ? shares.folderFor(asker, id) : undefined
      if (own !== undefined) this.#ports.onAsked?.(own)
      if (author === self && typeof id !== 'string' && this.#ports.isDelayed?.(id.share)) return 'unavailable'
      if (own !== undefined)
        return (
          (await this.#versionOf(own, shares.folderFor(asker, { ...own, path: '' }), request.held)) ??
          'unavailable'
        )
      return forwarded(request) ?? (typeof id === 'string' ? id : 'unknown')
    })
    // Version 0.2.0, which states no limit, does not know this reason.
    if (version === 'ambiguous' && request.maxUnreadable === undefined)
      return { type: 'no-newer', reason: 'unknown' }
    if (typeof version === 'string') return { type: 'no-newer', reason: version }
    if (version.unreadable.length > (request.maxUnreadable ?? DEFAULT_UNREADABLE_PATHS))
      return { type: 'no-newer', reason: 'unavailable' }
    return version.seq > request.after
      ? { type: 'newer', envelope: version.envelope }
      : { type: 'no-newer', reason: 'current', root: version.root }
  }

  async #versionOf(
    { root, unreadable: paths, ...folder }: SharedFolder,
    whole: SharedFolder | undefined,
    held: Uint8Array | undefined
  ): Promise<Signed | undefined> {
    const { seqStore, safeName, clock } = this.#ports
    const marks = root === undefined ? undefined : collapseMarks(paths, MAX_UNREADABLE_PATHS)?.sort()
    if (root === undefined || marks === undefined) return undefined
    if (Buffer.byteLength(folder.path) > MAX_FOLLOWED_PATH_BYTES) return undefined
    const key = `${folder.share}/${folder.path}`
    const state = hash('sha256', JSON.stringify([root, folder.restricted, marks]))
    const known = this.#signed.get(key)
    const isHeld = held !== undefined && known !== undefined && Buffer.compare(held, known.envelope) === 0
    const shown = isHeld ? 0 : await this.#ownSeqIn(held)
    if (known?.state === state && known.seq > shown) return known
    const unreadable = [...new Set(marks.map(path => pathHash(path.split('/'), safeName)))].sort()
    const issuedAt = Math.max(0, Math.floor(clock.now()))
    // The clock keeps the numbers rising if the stored one is lost, and the stored one if the clock is set back.
    const seq = Math.max((this.#seq ?? (await seqStore.load())) + 1, issuedAt, shown + 1)
    this.#seq = seq
    const content = whole?.root && hash('sha256', JSON.stringify([whole.root, whole.unreadable]))
    // Before the number: a first history takes the stored one for that of an earlier release.
    const history = await this.#ports.history.record(folder.share, content, seq)
    await seqStore.save(seq)
    const envelope = await this.#seal({ ...folder, root, unreadable, seq, issuedAt, history })
    setMostRecent(this.#signed, key, { seq, root, envelope, unreadable, state }, MAX_SIGNED)
    return { seq, root, envelope, unreadable }
  }

  /** Drops the oldest runs if version 0.2.0 would refuse the envelope only because of them. */
  async #seal(version: FolderVersion & { history: HistoryPoint[] }): Promise<Uint8Array> {
    const { history, unreadable } = version
    const envelope = await this.#ports.seal.seal(encodeVersion(version))
    const fits = envelope.length <= MAX_ENVELOPE_BYTES || unreadable.length > DEFAULT_UNREADABLE_PATHS
    return fits || history.length === 1
      ? envelope
      : await this.#seal({ ...version, history: history.slice(0, -1) })
  }

  /** 0 unless this node has signed it. A follower's bare `after` could exhaust the numbers. */
  async #ownSeqIn(envelope: Uint8Array | undefined): Promise<number> {
    const opened = envelope && (await this.#ports.seal.open(envelope))
    return opened?.signer === this.#ports.self ? decodeVersion(opened.payload).seq : 0
  }
}
