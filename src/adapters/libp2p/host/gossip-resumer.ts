/**
 * Moves gossip to a peer's remaining connection when another one closes, as after the peer's power cut.
 * Gossipsub opens one stream per peer, when a connection is identified, and does not replace a stream that
 * ends. Identifying the peer again makes it do so.
 */
import type { Connection } from '@libp2p/interface'
import { directConnection } from '../connected.ts'
import { HostService } from '../host-service.ts'
import type { Host } from './host.ts'

const IDENTIFY_TIMEOUT_MS = 30_000

interface GossipResumerOptions {
  host: Host
  onDebug(error: unknown, what: string): void
}

export class GossipResumer extends HostService<GossipResumerOptions> {
  start(): void {
    this.listen(this.options.host, 'connection:close', this.#onClose)
  }

  readonly #onClose = ({ detail: { remotePeer } }: CustomEvent<Connection>): void => {
    const { host, onDebug } = this.options
    const remaining = directConnection(host, remotePeer.toString())
    if (remaining === undefined || remaining.limits != null) return

    const signal = AbortSignal.any([this.stopped, AbortSignal.timeout(IDENTIFY_TIMEOUT_MS)])
    host.services.identify
      .identify(remaining, { signal })
      .catch(error => onDebug(error, `resuming gossip with ${remotePeer}`))
  }
}
