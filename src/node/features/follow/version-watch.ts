/**
 * Learns the newest version of one followed folder: from its author, or from other followers while the author
 * is offline.
 */
import { backoffMs } from '../../../base/backoff.ts'
import type { Clock, PeerKey } from '../../../base/ports.ts'
import type { HeadSigner } from '../../../catalog/index.ts'
import { decodeVersion, type VersionRequest } from '../../../wire/follow-message.ts'
import { MAX_ENVELOPE_BYTES, MAX_UNREADABLE_PATHS } from '../../../wire/limits.ts'
import type { Follow } from '../../api/api.ts'
import type { ChangeSignal } from '../../timing/change-signal.ts'
import { forEachLimit } from '../../timing/for-each-limit.ts'
import { timeLimit } from '../../timing/time-limit.ts'
import { sleep } from '../../timing/timers.ts'
import { LONG_POLL_MS } from './folder-version-server.ts'
import type { SavedFollow, VersionClient } from './ports.ts'
import { type SignedVersion, validateVersion } from './version-rules.ts'

const REQUEST_TIMEOUT_MS = 20_000
/**
 * The minimum interval between requests. It also applies after a success, so that a peer that responds
 * immediately cannot keep this node busy.
 */
const MIN_INTERVAL_MS = 200
const MAX_BACKOFF_MS = 30_000
const MAX_UNAVAILABLE_BACKOFF_MS = 4_000
const MAX_OTHER_PEERS = 32
const CONCURRENT_REQUESTS = 8
const OBSTACLES = {
  current: null,
  unknown: 'not-shared',
  ambiguous: 'not-shared',
  unavailable: 'unavailable'
} as const

export interface WatchPorts {
  links: VersionClient
  signer: Pick<HeadSigner, 'open'>
  neighbours(): PeerKey[]
  /**
   * Returns the reason, if any, why folder versions signed by this peer must not be applied, even if another
   * peer forwards them.
   */
  exclusionReasonOf(peer: PeerKey): 'blocked' | 'removed' | undefined
  /** Notified for each new connection or neighbour, and when an exclusion may have changed. */
  peerChanges: ChangeSignal
  /** Called when a peer has sent a folder version with an invalid signature, or for another folder. */
  onForgedVersion(peer: PeerKey): void
  onError(error: unknown): void
  clock: Clock
}

export class VersionWatch {
  latest: SignedVersion | undefined
  /** When `latest` was last known to be the newest. */
  confirmedAt: number | null = null
  /** The peer that delivered `latest` since this node started. */
  source: PeerKey | undefined
  obstacle: Follow['obstacle'] = null
  readonly #saved: SavedFollow
  readonly #ports: WatchPorts
  /**
   * Whether the author has reported a current root that differs from `latest.root`, so it may have lost its
   * sequence counter.
   */
  #isAuthorBehind = false
  #kept = 0
  /** Aborts a long poll that reported an outdated number of retained files (`kept`). */
  #outdated = new AbortController()

  constructor(saved: SavedFollow, ports: WatchPorts) {
    this.#saved = saved
    this.#ports = ports
  }

  get authorExclusionReason(): ReturnType<WatchPorts['exclusionReasonOf']> {
    return this.#ports.exclusionReasonOf(this.#saved.author)
  }

  /** Reports to the author how many of its lost files this node has. */
  reportRetainedFiles(files: number): void {
    if (files === this.#kept) return
    this.#kept = files
    this.#outdated.abort()
    this.#outdated = new AbortController()
  }

  async load(): Promise<void> {
    const { version } = this.#saved
    if (version !== undefined) this.latest = await this.#openEnvelope(Buffer.from(version, 'base64'))
  }

  /**
   * Polls for folder versions, and calls `onChange` after every round, until `signal` aborts. Never rejects.
   */
  async run(onChange: () => void, signal: AbortSignal): Promise<void> {
    const { peerChanges, onError } = this.#ports
    let isCurrent = false
    for (let failures = 0; !signal.aborted; ) {
      const seen = peerChanges.count
      if (this.authorExclusionReason !== undefined) {
        isCurrent = false
        onChange()
        await peerChanges.waitForChange(seen, signal)
        continue
      }
      // The author also keeps a long poll open until the first folder version exists, e.g. while its folder
      // is empty.
      const mayWait: boolean = isCurrent || (this.obstacle === 'unavailable' && this.latest === undefined)
      const requestSignal = AbortSignal.any([signal, this.#outdated.signal])
      this.obstacle = await this.#requestVersion(this.#saved.author, mayWait, requestSignal).catch(error => {
        onError(error)
        return requestSignal.aborted ? this.obstacle : ('author-unreachable' as const)
      })
      isCurrent = this.obstacle === null
      failures = isCurrent ? 0 : failures + 1
      if (this.obstacle === 'author-unreachable') await this.#queryOtherPeers(onChange, signal)
      if (signal.aborted) return
      onChange()
      await sleep(this.#ports.clock, MIN_INTERVAL_MS * (isCurrent ? 1 : 5), { signal }).catch(onError)
      const longest = this.obstacle === 'unavailable' ? MAX_UNAVAILABLE_BACKOFF_MS : MAX_BACKOFF_MS
      using pause = timeLimit(this.#ports.clock, backoffMs(failures, MIN_INTERVAL_MS, longest), signal)
      if (!isCurrent) await peerChanges.waitForChange(seen, pause.signal)
    }
  }

  async #queryOtherPeers(onChange: () => void, signal: AbortSignal): Promise<void> {
    const { neighbours, onError } = this.#ports
    const { author, peers, restricted } = this.#saved
    if (restricted || signal.aborted) return
    const others = [...new Set([...neighbours(), ...peers])].filter(peer => peer !== author)
    await forEachLimit(others.slice(-MAX_OTHER_PEERS), CONCURRENT_REQUESTS, peer =>
      this.#requestVersion(peer, false, signal).then(onChange, onError)
    )
  }

  async #requestVersion(peer: PeerKey, wait: boolean, signal: AbortSignal): Promise<Follow['obstacle']> {
    const { links, clock, onForgedVersion } = this.#ports
    const saved = this.#saved
    const { author, cid, name } = saved
    const folder =
      this.latest === undefined
        ? (saved.folder ?? { cid, name })
        : { share: this.latest.share, path: this.latest.path }
    // An author that was downgraded to version 0.2.0 would reject a large envelope as malformed.
    const maySendEnvelope = this.#isAuthorBehind || (this.latest?.envelope.length ?? 0) <= MAX_ENVELOPE_BYTES
    const held = peer === author && maySendEnvelope ? this.latest?.envelope : undefined
    if (peer === author) this.#isAuthorBehind = false
    const request: VersionRequest = {
      author,
      folder,
      after: this.latest?.seq ?? 0,
      wait,
      held,
      ...(peer === author && this.#kept > 0 && { kept: this.#kept }),
      maxUnreadable: MAX_UNREADABLE_PATHS
    }
    using limit = timeLimit(clock, REQUEST_TIMEOUT_MS + (wait ? LONG_POLL_MS : 0), signal)
    const response = await links.request(peer, request, limit.signal)
    if (response.type === 'unsupported') return 'unsupported'
    if (response.type === 'kept') throw new Error(`${peer} sent a list that was not requested`)
    if (response.type === 'no-newer') {
      if (response.reason !== 'current' || peer !== author) return OBSTACLES[response.reason]
      // p2pnode 0.2.0 sends no root cid.
      this.#isAuthorBehind = response.root !== undefined && response.root !== this.latest?.root
      if (this.#isAuthorBehind) return 'unavailable'
      this.confirmedAt = clock.now()
      return null
    }
    const version = await this.#openEnvelope(response.envelope)
    const verdict = version && validateVersion({ ...saved, latest: this.latest }, version, peer)
    if (verdict === undefined || verdict === 'foreign') onForgedVersion(peer)
    if (version === undefined || verdict !== 'newer')
      throw new Error(`${peer} sent a version that is ${verdict ?? 'forged'}`)
    this.latest = version
    this.source = peer
    this.confirmedAt = peer === version.signer ? clock.now() : Math.min(clock.now(), version.issuedAt)
    if (version.signer !== saved.author)
      Object.assign(saved, { author: version.signer, nickname: undefined, peers: [peer] })
    saved.restricted = version.restricted
    saved.version = Buffer.from(version.envelope).toString('base64')
    return null
  }

  async #openEnvelope(envelope: Uint8Array): Promise<SignedVersion | undefined> {
    const opened = await this.#ports.signer.open(envelope)
    try {
      return opened && { ...decodeVersion(opened.payload), signer: opened.signer, envelope }
    } catch (error) {
      this.#ports.onError(error)
      return undefined
    }
  }
}
