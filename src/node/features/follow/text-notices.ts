/**
 * Notifies the connected peers when a share's text option changes, so that those with a download of it ask
 * for its version. No catalog shows that change, and only a follower is waiting for it.
 */
import type { Clock, PeerKey } from '../../../base/ports.ts'
import type { Share } from '../../api/api.ts'
import type { Shares } from '../../files/share/shares.ts'
import type { VersionClient } from '../../files/versions/ports.ts'
import { timeLimit } from '../../timing/time-limit.ts'

const NOTICE_TIMEOUT_MS = 10_000

export interface TextNoticesPorts {
  self: PeerKey
  shares: Pick<Shares, 'list' | 'folders'>
  links: VersionClient
  connectedPeers(): PeerKey[]
  onError(error: unknown): void
  clock: Clock
}

export class TextNotices {
  readonly #ports: TextNoticesPorts
  readonly #hadText = new Map<string, boolean>()
  #stopped: AbortSignal | undefined

  constructor(ports: TextNoticesPorts) {
    this.#ports = ports
  }

  start(signal: AbortSignal): void {
    this.#stopped = signal
    for (const share of this.#ports.shares.list()) this.onShareChanged(share)
  }

  onShareChanged({ id, text }: Share): void {
    const { self, shares, connectedPeers, onError } = this.#ports
    const hadText = this.#hadText.get(id)
    this.#hadText.set(id, text === true)
    if (hadText === undefined || hadText === (text === true)) return

    const folder = { share: id, path: '' }
    const request = { author: self, folder, after: Number.MAX_SAFE_INTEGER, wait: false, once: true }
    for (const peer of connectedPeers().filter(each => shares.folders.folderFor(each, folder)))
      this.#notify(peer, request).catch(onError)
  }

  async #notify(peer: PeerKey, request: Parameters<VersionClient['request']>[1]): Promise<void> {
    if (this.#stopped === undefined) return

    using limit = timeLimit(this.#ports.clock, NOTICE_TIMEOUT_MS, this.#stopped)
    await this.#ports.links.request(peer, request, limit.signal)
  }
}
