/**
 * Notifies connected peers that this node has restricted shares for them. Peers query those shares only after such a notice.
 */
import type { Clock, PeerKey } from '../../../base/ports.ts'
import type { Audience, Share } from '../../api/api.ts'
import type { EventLog } from '../../api/event-log.ts'
import type { AccessPolicy } from '../peers/access.ts'
import { PeerTasks } from './peer-tasks.ts'

export interface AudienceNoticesPorts {
  clock: Clock
  access: Pick<AccessPolicy, 'allows' | 'onChange'>
  events: Pick<EventLog, 'follow'>
  shares(): Share[]
  connectedPeers(): PeerKey[]
  links: {
    notify(peer: PeerKey, signal: AbortSignal): Promise<void>
    onPeer(listener: (peer: PeerKey) => void, signal: AbortSignal): void
  }
  onError(error: unknown): void
}

export class AudienceNotices {
  readonly #ports: AudienceNoticesPorts
  readonly #updates: PeerTasks
  /** The audience of each restricted share, by share id. */
  readonly #audiences = new Map<string, Audience>()

  constructor(ports: AudienceNoticesPorts) {
    this.#ports = ports
    this.#updates = new PeerTasks(
      ports.clock,
      (peer, signal) => ports.links.notify(peer, signal),
      ports.onError
    )
  }

  start(signal: AbortSignal): void {
    const { access, links, shares, connectedPeers, onError } = this.#ports
    // Notify without queueing, because a peer that has just gained access to a restricted share may search it immediately.
    const notifyIfAllowed = (peer: PeerKey): void => {
      if (this.#audiences.values().some(to => access.allows(to, peer)))
        links.notify(peer, signal).catch(onError)
    }
    for (const share of shares()) this.#onShare(share)
    links.onPeer(notifyIfAllowed, signal)
    access.onChange(() => connectedPeers().forEach(notifyIfAllowed))
    this.#watchShareEvents(signal).catch(onError)
  }

  async stop(): Promise<void> {
    await this.#updates.stop()
  }

  async #watchShareEvents(signal: AbortSignal): Promise<void> {
    for await (const { event } of this.#ports.events.follow({ signal })) {
      if (event.type === 'share:removed') this.#audiences.delete(event.id)
      if (event.type === 'share:added' || event.type === 'share:updated') this.#onShare(event.share)
    }
  }

  #onShare({ id, to, state }: Share): void {
    const { access, connectedPeers } = this.#ports
    if (to === 'all') {
      this.#audiences.delete(id)
      return
    }
    if (state === 'scanning' && String(this.#audiences.get(id)) === String(to)) return
    this.#audiences.set(id, to)
    for (const peer of connectedPeers()) if (access.allows(to, peer)) this.#updates.schedule(peer)
  }
}
